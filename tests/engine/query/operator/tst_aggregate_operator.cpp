#include "engine/common/base/result.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/job/aggregates.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/operator/distinct_sketch.h"
#include "engine/query/operator/quantile_sketch.h"
#include "tests/support/keyed_rows.h"

#include <QtTest>

#include <cmath>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <vector>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr double kNone = std::numeric_limits<double>::quiet_NaN();
const std::string kEvery =
    "count,sum(x),avg(x),min(x),max(x),stddev(x),quantile(x,0.9),sum(y),first(t),last(t),"
    "distinct(t)";

struct Row {
    Row(double theX = 0, double theY = 0, std::optional<Bytes> theText = {})
        : x(theX), y(theY), text(std::move(theText))
    {
    }
    double x;
    double y;
    std::optional<Bytes> text;
};

void apply(KeyedState& state, const Row& row, Offset offset)
{
    Bytes more;
    packValue(more, row.y);
    packValue(more, row.text ? std::optional<BytesView>(*row.text) : std::nullopt);
    RecordView record = recordOf("k", row.x, offset);
    record.moreValues = more;
    state.apply(record, nullptr);
}

// The cells of the only key, as csv has them.
std::vector<std::string> resultOf(const KeyedOperator& keyed,
                                  const std::vector<const KeyedState*>& shards)
{
    std::vector<Cell> cells;
    const MergedKeys merged(keyed, shards);
    keyed.result(merged.rows().at(0).state, cells);
    std::vector<std::string> text;
    for (const Cell& cell : cells)
        text.push_back(csvCell(cell));
    return text;
}

std::vector<std::string> resultOf(const std::string& list, const std::vector<Row>& rows)
{
    const auto keyed = operatorFor(list);
    KeyedState state(*keyed);
    for (std::size_t i = 0; i < rows.size(); ++i)
        apply(state, rows[i], i);
    return resultOf(*keyed, {&state});
}

std::vector<Row> randomRows(std::uint64_t seed)
{
    SplitMix64 random(seed);
    std::vector<Row> rows(1 + random.below(400));
    const double scale = std::ldexp(1, static_cast<int>(random.below(80)) - 40);
    for (Row& row : rows) {
        if (random.chance(900))
            row.x = (static_cast<double>(random.below(2000)) - 700) * scale;
        else
            row.x = kNone;
        row.y = random.chance(50) ? 1e300 : static_cast<double>(random.next()) / 3;
        if (random.chance(800)) row.text = "t" + std::to_string(random.below(500));
    }
    return rows;
}

}  // namespace

class AggregateOperatorTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void list_isUnderstood_orTheWrongPartIsNamed_data()
    {
        QTest::addColumn<QString>("list");
        QTest::addColumn<QString>("said");  // empty: it is understood
        const auto row = [](const char* list, const char* said) {
            QTest::newRow(list) << list << said;
        };
        row("count", "");
        row(" count , sum( a ),quantile(\"b,(c)\" , 0.5) ", "");
        row("sum(a b)", "");
        row("", "a function is missing");
        row("count,,sum(a)", "a function is missing");
        row("median(a)", "unknown function");
        row("sum", "it needs a field");
        row("sum()", "it needs a field");
        row("sum(a", "the closing parenthesis is missing");
        row("sum(a,b)", "text after the field");
        row("count(a), COUNT(*) FILTER (WHERE a > 1) AS b", "");
        row("count(DISTINCT a)", "distinct(F)");
        row("sum(a) FILTER (a > 1)", "its filter is incomplete");
        row("quantile(a)", "a number from 0 to 1");
        row("quantile(a,1.5)", "a number from 0 to 1");
        row("quantile(a,x)", "a number from 0 to 1");
        row("sum(a),sum(a)", "appears twice");
        row("sum(a\nb)", "a line break");
    }
    void list_isUnderstood_orTheWrongPartIsNamed()
    {
        QFETCH(const QString, list);
        QFETCH(const QString, said);
        const Result<AggregateList> parsed = parseAggregates(list.toStdString());
        QCOMPARE(parsed.ok(), said.isEmpty());
        if (!parsed.ok())
            QVERIFY2(parsed.error().message.find(said.toStdString()) != std::string::npos,
                     parsed.error().message.c_str());
    }

    void fields_areReadOnce_numbersApartFromTexts()
    {
        const AggregateList list =
            parseAggregates("sum(a),max(\"b,c\"),avg(a),last(a),distinct(d)").value();
        QVERIFY(list.numbers == (std::vector<std::string>{"a", "b,c"}));
        QVERIFY(list.texts == (std::vector<std::string>{"a", "d"}));
        QCOMPARE(list.calls[1].name, std::string("max(\"b,c\")"));
        QCOMPARE(list.calls[1].field, std::size_t{1});
    }

    void functions_areWhatAPlainComputationSays()
    {
        for (std::uint64_t seed = 1; seed <= 200; ++seed) {
            const std::vector<Row> rows = randomRows(seed);
            const std::vector<std::string> got = resultOf(kEvery, rows);
            std::vector<double> x;
            std::vector<Bytes> texts;
            for (const Row& row : rows) {
                if (!std::isnan(row.x)) x.push_back(row.x);
                if (row.text) texts.push_back(*row.text);
            }
            std::sort(x.begin(), x.end());
            QCOMPARE(got[0], std::to_string(rows.size()));
            if (x.size() < 2 || texts.empty()) continue;
            // Multiples of one power of two: plain sums are exact.
            const double sum = std::accumulate(x.begin(), x.end(), 0.0);
            const double mean = sum / static_cast<double>(x.size());
            QCOMPARE(got[1], plainDecimal(sum));
            QCOMPARE(got[2], plainDecimal(mean));
            QCOMPARE(got[3], plainDecimal(x.front()));
            QCOMPARE(got[4], plainDecimal(x.back()));
            long double squares = 0;
            for (const double value : x)
                squares += (static_cast<long double>(value) - mean) * (value - mean);
            const auto deviation =
                static_cast<double>(std::sqrt(squares / static_cast<long double>(x.size() - 1)));
            QVERIFY(std::abs(std::stod(got[5]) - deviation) <= 1e-13 * deviation);
            const auto rank = static_cast<std::size_t>(std::ceil(0.9 * double(x.size())));
            const double quantile = x[rank - 1];
            const double off = std::abs(quantile) - std::abs(std::stod(got[6]));
            QVERIFY(off >= 0 && off <= std::abs(quantile) * QuantileSketch::kRelativeError);
            QCOMPARE(got[8], texts.front());
            QCOMPARE(got[9], texts.back());
            const std::set<Bytes> different(texts.begin(), texts.end());
            const double error = std::stod(got[10]) / double(different.size()) - 1;
            QVERIFY(different.size() <= DistinctSketch::kExactMax ? error == 0
                                                                  : std::abs(error) < 0.08);
        }
    }

    void results_areTheSame_howeverTheRecordsAreSharedOut()
    {
        const auto keyed = operatorFor(kEvery);
        for (std::uint64_t seed = 1; seed <= 100; ++seed) {
            const std::vector<Row> rows = randomRows(seed);
            KeyedState whole(*keyed);
            KeyedState parts[3] = {KeyedState(*keyed), KeyedState(*keyed), KeyedState(*keyed)};
            SplitMix64 random(seed);
            for (std::size_t i = 0; i < rows.size(); ++i) {
                apply(whole, rows[i], i);
                KeyedState& part = parts[random.below(3)];
                apply(part, rows[i], i);
                if (!random.chance(50)) continue;
                // A restore in between changes nothing.
                KeyedState restored(*keyed);
                QVERIFY(restored.load(part.packFull()).ok());
                QCOMPARE(restored.packFull(), part.packFull());
            }
            const auto wanted = resultOf(*keyed, {&whole});
            QVERIFY(resultOf(*keyed, {&parts[0], &parts[1], &parts[2]}) == wanted);
            QVERIFY(resultOf(*keyed, {&parts[2], &parts[0], &parts[1]}) == wanted);
        }
    }

    void sum_ofSmallBesideLarge_keepsTheSmall_data()
    {
        QTest::addColumn<QList<double>>("values");
        QTest::addColumn<QString>("sum");
        QTest::newRow("beyond 2^53") << QList<double>{9007199254740992, 1, 1} << "9007199254740994";
        QTest::newRow("a large one comes and goes") << QList<double>{1e16, 1, -1e16} << "1";
        QTest::newRow("the other way round") << QList<double>{1, 1e100, 1, -1e100} << "2";
        QTest::newRow("tenths") << QList<double>(10, 0.1) << "1";
        QTest::newRow("too large") << QList<double>{1e308, 1e308, 1} << "inf";
        QTest::newRow("nothing but minus zero") << QList<double>{-0.} << "0";
    }
    void sum_ofSmallBesideLarge_keepsTheSmall()
    {
        QFETCH(const QList<double>, values);
        QFETCH(const QString, sum);
        std::vector<Row> rows;
        for (const double value : values)
            rows.push_back({value, 0, {}});
        QCOMPARE(resultOf("sum(x)", rows)[0], sum.toStdString());
        QCOMPARE(resultOf("avg(x),sum(x),stddev(x)", rows)[1], sum.toStdString());
    }

    void deviation_farFromZero_losesNoDigits()
    {
        for (const double base : {0.0, 1e9, 1e15}) {
            const std::vector<Row> rows{{base + 4}, {base + 7}, {base + 13}, {base + 16}};
            QCOMPARE(resultOf("stddev(x)", rows)[0], plainDecimal(std::sqrt(30.0)));
        }
        QCOMPARE(resultOf("stddev(x)", {{0.1}, {0.1}, {0.1}})[0], std::string("0"));
        QCOMPARE(resultOf("stddev(x)", {{0.1}})[0], std::string());
    }

    void emptyFields_countForNothing()
    {
        const std::vector<Row> none{{kNone, kNone, {}}, {kNone, kNone, {}}};
        const std::vector<std::string> wanted{"2", "", "", "", "", "", "", "", "", "", "0"};
        QVERIFY(resultOf(kEvery, none) == wanted);
        const std::vector<Row> some{{kNone, 0, {}}, {-3, 0, "a"}, {kNone, 0, {}}, {5, 0, ""}};
        const std::vector<std::string> got = resultOf(kEvery, some);
        QCOMPARE(got[2], std::string("1"));
        QCOMPARE(got[3], std::string("-3"));
        QCOMPARE(got[9], std::string());  // the last text is empty, and there
        QCOMPARE(got[10], std::string("2"));
    }

    void distinct_ofMany_isWithinItsBound()
    {
        for (const int values : {256, 257, 1000, 5000, 20'000, 100'000}) {
            std::vector<Row> rows;
            for (int i = 0; i < values; ++i)
                rows.push_back({0, 0, std::to_string(i)});
            rows.push_back(rows.front());
            const double error =
                std::stod(resultOf("sum(x),sum(y),distinct(t)", rows)[2]) / values - 1;
            QVERIFY2(std::abs(error) < (values <= 256 ? 1e-9 : 0.05),
                     std::to_string(error).c_str());
        }
    }

    void quantile_ofWholeNumbers_isExact_andOfHugeSpans_stillNear()
    {
        QCOMPARE(resultOf("quantile(x,0)", {{3}, {1}, {2}})[0], std::string("1"));
        QCOMPARE(resultOf("quantile(x,0.5)", {{3}, {1}, {2}})[0], std::string("2"));
        QCOMPARE(resultOf("quantile(x,1)", {{-3}, {-1}, {0}})[0], std::string("0"));
        std::vector<Row> rows;
        for (int i = -30'000; i <= 30'000; ++i)
            rows.push_back({std::copysign(std::exp2(std::abs(i) / 60.0 - 250), i)});
        const double high = std::stod(resultOf("quantile(x,0.9)", rows)[0]);
        const double wanted = std::exp2(24'000 / 60.0 - 250);
        QVERIFY2(high <= wanted && high > wanted * 0.7, std::to_string(high / wanted).c_str());
        const double low = std::stod(resultOf("quantile(x,0.1)", rows)[0]);
        QVERIFY(low >= -wanted && low < -wanted * 0.7);
    }
};

QTEST_GUILESS_MAIN(AggregateOperatorTest)
#include "tst_aggregate_operator.moc"
