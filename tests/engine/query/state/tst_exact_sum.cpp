// Sums without rounding, whatever the order and however they are grouped.
#include "engine/common/base/split_mix.h"
#include "engine/query/state/exact_sum.h"

#include <QtTest>

#include <cmath>
#include <limits>
#include <vector>

using namespace foreshard;

namespace {

// Values of up to `spread` powers of two, some of them the negative of an earlier one.
std::vector<double> drawn(SplitMix64& random, int spread)
{
    std::vector<double> values;
    const std::uint64_t count = 1 + random.below(40);
    for (std::uint64_t i = 0; i < count; ++i) {
        const auto power = static_cast<int>(random.below(static_cast<std::uint64_t>(spread) + 1));
        const auto mantissa = static_cast<double>(static_cast<std::int64_t>(random.next()));
        values.push_back(std::ldexp(mantissa, power - spread / 2 - 63));
        if (random.chance(200)) values.push_back(-values[random.below(values.size())]);
    }
    return values;
}

ExactSum sumOf(const std::vector<double>& values, std::size_t from, std::size_t to)
{
    ExactSum sum;
    for (std::size_t i = from; i < to; ++i)
        sum.add(values[i]);
    return sum;
}

}  // namespace

class ExactSumTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    // What Python's math.fsum makes of the same values.
    void sum_isTheNearestDouble_data()
    {
        QTest::addColumn<QList<double>>("values");
        QTest::addColumn<double>("sum");
        QTest::newRow("none") << QList<double>{} << 0.;
        QTest::newRow("tenths") << QList<double>{.1, .1, .1, .1, .1, .1, .1, .1, .1, .1} << 1.;
        QTest::newRow("three scales")
            << QList<double>{1e100, 1., -1e100, 1e-100, 1e50, -1., -1e50} << 1e-100;
        QTest::newRow("tie, even below")
            << QList<double>{9007199254740992., 1.} << 9007199254740992.;
        QTest::newRow("tie, even above")
            << QList<double>{9007199254740994., 1.} << 9007199254740996.;
        QTest::newRow("a little over a tie")
            << QList<double>{9007199254740992., 1., 1e-300} << 9007199254740994.;
        QTest::newRow("least") << QList<double>{5e-324, 5e-324, 1e300, -1e300} << 1e-323;
        QTest::newRow("overflow that passes")
            << QList<double>{1.7e308, 1.7e308, -1.7e308} << 1.7e308;
        QTest::newRow("overflow") << QList<double>{1.7e308, 1.7e308} << HUGE_VAL;
        QTest::newRow("the other way") << QList<double>{-1.7e308, -1.7e308} << -HUGE_VAL;
    }
    void sum_isTheNearestDouble()
    {
        QFETCH(const QList<double>, values);
        QFETCH(const double, sum);
        ExactSum exact;
        for (const double value : values)
            exact.add(value);
        QVERIFY(exact.value() == sum);
    }

    void order_groups_andCheckpoints_changeNothing()
    {
        SplitMix64 random(1);
        int wide = 0;
        for (int round = 0; round < 5000; ++round) {
            std::vector<double> values = drawn(random, round % 3 == 0 ? 1900 : 90);
            const ExactSum whole = sumOf(values, 0, values.size());
            for (std::size_t i = values.size(); i > 1; --i)
                std::swap(values[i - 1], values[random.below(i)]);
            const std::size_t cut = random.below(values.size() + 1);
            ExactSum first = sumOf(values, 0, cut);
            const ExactSum second = sumOf(values, cut, values.size());
            const auto loaded = ExactSum::unpack(second.value(), second.packRest());
            QVERIFY(loaded.ok() && *loaded == second);
            first.add(*loaded);
            QVERIFY(first == whole);
            QCOMPARE(first.packRest(), whole.packRest());
            wide += whole.packRest().size() > sizeof(double) ? 1 : 0;
        }
        QVERIFY(wide > 100);
    }

    void noNumber_staysOne()
    {
        const double infinite = std::numeric_limits<double>::infinity();
        ExactSum sum(infinite);
        sum.add(-5);
        QCOMPARE(sum.value(), infinite);
        sum.add(-infinite);
        sum.add(ExactSum(1));
        QVERIFY(std::isnan(sum.value()));
        QVERIFY(ExactSum::unpack(sum.value(), sum.packRest()).ok());
    }

    void damagedRest_isRefused()
    {
        ExactSum sum(1e100);
        sum.add(1);
        sum.add(1e-100);
        const Bytes rest = sum.packRest();
        QCOMPARE(rest.size(), ExactSum::kWideBytes);
        QVERIFY(ExactSum::unpack(sum.value(), rest).ok());
        QVERIFY(!ExactSum::unpack(1, rest).ok());
        QVERIFY(!ExactSum::unpack(sum.value(), BytesView(rest).substr(8)).ok());
        QVERIFY(!ExactSum::unpack(1, Bytes(8, '\0')).ok());
        QVERIFY(!ExactSum::unpack(1, Bytes(ExactSum::kWideBytes, '\0')).ok());
    }
};

QTEST_GUILESS_MAIN(ExactSumTest)
#include "tst_exact_sum.moc"
