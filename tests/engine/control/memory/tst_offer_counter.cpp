#include "engine/dataflow/edge/offer_counter.h"

#include <QtTest>

using namespace foreshard;

namespace {

// A file with rows of 50 bytes.
struct GrowingFile {
    // In each tick, `appended` rows arrive and at most `readable` are read. Returns the mean offer.
    double run(int ticks, std::uint64_t appended, std::uint64_t readable)
    {
        const std::uint64_t before = offer.records;
        for (int i = 0; i < ticks; ++i) {
            now = now + 100ms;
            end += appended;
            const std::uint64_t rows = std::min(readable, end - position);
            position += rows;
            const SourceSight sight{{{"file", position * 50, end * 50}}, "bytes", ""};
            if (readable > 0) counter.noteRead(now, {rows, position < end, {}, &sight});
            offer = counter.report(now, false);
        }
        return static_cast<double>(offer.records - before) / ticks;
    }

    OfferCounter counter;
    SourceOffer offer;
    Instant now;
    std::uint64_t position = 0;
    std::uint64_t end = 0;
};

EventCounts countsOf(const std::vector<Minute>& minutes)
{
    RecordColumns rows;
    rows.raw.resize(minutes.size());
    for (std::size_t row = 0; row < minutes.size(); ++row)
        rows.eventTimes.set(row, minutes[row] * 60'000);
    EventCounter counter;
    counter.add(rows, rows.size());
    return counter.take();
}

}  // namespace

class OfferCounterTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void offer_underBackpressure_includesLagAndNotCatchingUp()
    {
        GrowingFile file;
        file.run(20, 1000, 2000);
        QVERIFY(!file.offer.backfilling);
        QVERIFY(std::abs(file.run(100, 5000, 2000) - 5000) < 1);
        QCOMPARE(file.offer.waiting, 300'000U);
        QVERIFY(std::abs(file.run(100, 1000, 9000) - 1000) < 1);
        QCOMPARE(file.offer.waiting, 0U);
    }

    void offer_whileNothingIsRead_continuesAndIsCorrected()
    {
        GrowingFile file;
        file.run(200, 1000, 2000);
        const double blocked = file.run(50, 500, 0);
        QVERIFY(std::abs(blocked - 1000) < 5);
        QVERIFY(std::abs(blocked + file.run(50, 2000, 9000) - 2500) < 5);
    }

    void restAfterAnEmptyRead_isNoBacklog()
    {
        GrowingFile file;
        file.run(50, 100'000, 200'000);
        file.run(1, 0, 200'000);
        QCOMPARE(file.run(4, 0, 0), 0);
        QCOMPARE(file.offer.waiting, 0U);
        file.run(20, 0, 0);
        QVERIFY(file.offer.waiting > 0);
    }

    void backfill_isKnownWorkAndNotOffered()
    {
        GrowingFile file;
        file.end = 1'000'000;
        QVERIFY(file.run(50, 0, 10'000) < 1);
        QVERIFY(file.offer.backfilling);
        QCOMPARE(file.offer.waiting, 500'000U);
        file.run(70, 0, 10'000);
        QVERIFY(!file.offer.backfilling);
    }

    void backfill_ofAGrowingSource_measuresTheGrowth()
    {
        GrowingFile file;
        file.end = 1'000'000;
        file.run(20, 300, 10'000);
        QVERIFY(!file.offer.backfilling);
        QVERIFY(std::abs(file.run(50, 300, 10'000) - 300) < 1);
    }

    void backfill_ofASaturatedPipe_lastsTenMinutesAtMost()
    {
        OfferCounter counter;
        for (Nanos time = 100ms; time < 11min; time += 100ms) {
            counter.noteRead(Instant{} + time, {1000, false, {}, nullptr, true, 65'000});
            const bool backfilling = counter.report(Instant{} + time, false).backfilling;
            if (time > 1s) QCOMPARE(backfilling, time <= 10min);
        }
    }

    void eventTimes_ordered_areCountedExactly()
    {
        std::vector<Minute> minutes;
        Minute minute = 6000;
        for (const std::size_t count : {500U, 3001U, 0U, 777U, 9000U, 500U})
            minutes.insert(minutes.end(), count, minute++);
        minutes.push_back(9'000'000);  // a stray time
        const EventCounts counts = countsOf(minutes);
        QCOMPARE(counts.first, 6001);
        QCOMPARE(counts.records, (std::vector<std::uint32_t>{3001, 0, 777, 9000}));
    }

    void eventTimes_ofASmallSparseInput_areCountedExactly()
    {
        std::vector<Minute> minutes(20'000);
        for (std::size_t row = 0; row < minutes.size(); ++row)
            minutes[row] = 60'000 - static_cast<Minute>(row);
        QCOMPARE(countsOf(minutes).records, std::vector<std::uint32_t>(19'998, 1));
    }

    void eventTimes_disordered_areSampled()
    {
        std::vector<Minute> minutes(690'000);
        for (std::size_t row = 0; row < minutes.size(); ++row)
            minutes[row] = 6000 + static_cast<Minute>(row % 23);
        const EventCounts counts = countsOf(minutes);
        QCOMPARE(counts.records.size(), 21U);
        for (const std::uint32_t records : counts.records)
            QVERIFY(records > 25'500 && records < 34'500);
    }
};

QTEST_GUILESS_MAIN(OfferCounterTest)
#include "tst_offer_counter.moc"
