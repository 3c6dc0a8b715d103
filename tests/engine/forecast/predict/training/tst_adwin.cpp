#include "engine/common/base/split_mix.h"
#include "engine/forecast/predict/training/adwin.h"

#include <QtTest>

using namespace foreshard;

class AdwinTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void streamWithoutChange_isHardlyEverCut()
    {
        constexpr int kStreams = 200;
        constexpr int kLooks = 100;
        SplitMix64 random(1);
        int cuts = 0;
        for (int stream = 0; stream < kStreams; ++stream) {
            Adwin window;
            for (int i = 0; i < kLooks * 32; ++i)
                cuts += window.push(random.unit()) ? 1 : 0;
        }
        // At most delta of all looks, says the paper.
        QVERIFY2(cuts <= 0.002 * kStreams * kLooks, qPrintable(QString::number(cuts)));
    }

    void streamThatChanges_isCutWhereItDid_data()
    {
        QTest::addColumn<double>("after");
        QTest::addColumn<int>("patience");
        QTest::newRow("much") << 0.8 << 64;
        QTest::newRow("less") << 0.5 << 128;
        QTest::newRow("little") << 0.4 << 512;
    }

    void streamThatChanges_isCutWhereItDid()
    {
        QFETCH(const double, after);
        QFETCH(const int, patience);
        SplitMix64 random(2);
        Adwin window;
        const auto near = [&random](double mean) { return mean + 0.2 * (random.unit() - 0.5); };
        for (int i = 0; i < 960; ++i)
            QVERIFY(!window.push(near(0.3)));
        QCOMPARE(window.length(), std::size_t{960});
        int seen = 1;
        std::optional<Adwin::Change> change;
        while (!(change = window.push(near(after))) && seen < patience)
            ++seen;
        QVERIFY2(change, "the change was not seen");
        QVERIFY(std::abs(change->before - 0.3) < 0.05 && change->after > change->before);
        QVERIFY(change->length <= static_cast<std::size_t>(seen) + 32);
        // What is left is of the new kind, but for a part of a bucket.
        for (int i = 0; i < 320; ++i)
            window.push(near(after));
        QVERIFY(std::abs(window.mean() - after) < 0.05);
    }

    void window_ofAMillionNumbers_isExact()
    {
        Adwin window;
        for (int i = 0; i < 1'000'000; ++i)
            window.push(i % 2);
        QCOMPARE(window.length(), std::size_t{1'000'000});
        QCOMPARE(window.mean(), 0.5);
    }
};

QTEST_GUILESS_MAIN(AdwinTest)
#include "tst_adwin.moc"
