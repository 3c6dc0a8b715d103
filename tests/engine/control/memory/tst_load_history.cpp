#include "engine/common/base/split_mix.h"
#include "engine/common/wire/codec.h"
#include "engine/control/memory/load_memory.h"
#include "engine/control/scaling/capacity_keeper.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr Minute kWeek = 7 * kMinutesPerDay;
constexpr Minute kToday = 2900 * kWeek;

struct HistoryRig {
    void measure(Minute first, Minute count, Ppm load, const std::vector<BusyRange>& busy = {})
    {
        history.advance(first);
        for (Minute minute = first; minute < first + count; ++minute)
            history.record(minute, {MinuteOrigin::kMeasured, {load}, busy});
        history.advance(first + count);
    }
    Minute seed(Minute first, std::size_t count, Ppm load, MinuteOrigin origin)
    {
        return history.seed({first, std::vector<MinuteLoad>(count, {load})}, origin);
    }
    Ppm at(Minute minute) const
    {
        const LoadSeries& series = history.series();
        return series.minutes.at(static_cast<std::size_t>(minute - series.first)).load;
    }
    void commit()
    {
        Effects effects;
        blobs.flush(effects);
        for (const WriteBlob& write : all<WriteBlob>(effects)) {
            const ControlEntry entry{state.index + 1, 1, 0, BlobWritten{write.key, write.value}};
            const Status status = check(state, entry.change);
            if (status.ok()) foreshard::apply(state, entry);
            blobs.written(write.ticket.number, status, events);
        }
    }

    ControlState state;
    BlobStore blobs{state};
    LoadHistory history{blobs};
    Effects events;
};

// Derived from FORMAT.md.
Bytes hourOfVersion1()
{
    const char* const hex =
        "01"
        "0b963a00f80a64c801"
        "000e7d"
        "01812019"
        "00"
        "0203"
        "070000000000"
        "0132";
    return QByteArray::fromHex(hex).toStdString() + Bytes(56, '\0');
}

}  // namespace

class LoadHistoryTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void hour_ofVersion1_keepsItsBytes()
    {
        StoredHour hour;
        hour[0] = {MinuteOrigin::kMeasured,
                   {1'230'000, 0, 700, 50, 100},
                   {{{7, 8}, 500'000}, {{2048, 4096}, 100'000}}};
        hour[2] = {MinuteOrigin::kImport, {1'210'000}};
        hour[3] = {
            MinuteOrigin::kMeasured, {1'210'000, 0, 700, 50, 100}, {{{2048, 4096}, 200'000}}};
        QVERIFY(decodeHour(hourOfVersion1()) == hour);
        QVERIFY(encodeHour(hour) == hourOfVersion1());
    }

    void hour_truncatedOrOfAnotherVersion_isRefused()
    {
        const Bytes bytes = hourOfVersion1();
        for (std::size_t size = 0; size < bytes.size(); ++size)
            QVERIFY(!decodeHour(bytes.substr(0, size)));
        QVERIFY(!decodeHour("\2" + bytes.substr(1)));
    }

    void hour_noisyWithEightHotKeys_isSmallAndAccurate()
    {
        SplitMix64 random(1);
        const auto noisy = [&random](std::uint64_t mean) {
            return static_cast<Ppm>(mean / 2 + random.below(mean));
        };
        StoredHour hour;
        for (StoredMinute& minute : hour) {
            minute = {MinuteOrigin::kMeasured,
                      {noisy(20'000'000), noisy(9000), noisy(500'000), 80, 99}};
            for (std::uint32_t key = 0; key < StoredMinute::kBusyMax; ++key)
                minute.busy.push_back({{key * 9000, key * 9000 + 1}, noisy(50'000)});
        }
        const Bytes bytes = encodeHour(hour);
        qInfo("five weeks take %zu bytes", bytes.size() * LoadHistory::kHoursMax);
        QVERIFY(bytes.size() * LoadHistory::kHoursMax < 1'300'000);
        const StoredHour decoded = decodeHour(bytes).value();
        for (std::size_t i = 0; i < hour.size(); ++i)
            QVERIFY(std::abs(decoded[i].means.load - hour[i].means.load)
                    <= hour[i].means.load / 200);
    }

    void history_beyondFiveWeeks_expiresAndSurvivesASnapshot()
    {
        HistoryRig rig;
        rig.history.advance(kToday);
        QCOMPARE(rig.seed(kToday - 6 * kWeek, 7 * kWeek, 5, MinuteOrigin::kImport), 5 * kWeek);
        rig.commit();
        const std::uint64_t revision = rig.history.revision();
        rig.measure(kToday, 200, 7);
        rig.commit();
        QCOMPARE(rig.history.revision(), revision);
        QCOMPARE(rig.history.series().first, kToday + 200 - 5 * kWeek);
        QCOMPARE(rig.state.blobs.size(), LoadHistory::kHoursMax);

        ControlState state;
        takeHead(state, decodeControlSnapshot(encodeControlSnapshot(headOf(rig.state))).value());
        BlobStore blobs(state);
        LoadHistory restored(blobs);
        restored.advance(kToday + 200);
        QVERIFY(restored.series() == rig.history.series());
        QVERIFY(restored.storedEnd() == kToday + 200);
    }

    void history_afterAWrongClock_isBack()
    {
        for (const Minute jump : {500 * kWeek, -500 * kWeek, Minute{-30}}) {
            HistoryRig rig;
            rig.measure(kToday - 60, 60, 5);
            rig.seed(kToday - 5 * kWeek, 5 * kWeek, 5, MinuteOrigin::kImport);
            const LoadSeries before = rig.history.series();
            const std::uint64_t revision = rig.history.revision();
            rig.measure(kToday + jump, 20, 9);
            QCOMPARE(rig.history.series().end(), kToday + jump + 20);
            rig.history.advance(kToday);
            QVERIFY(rig.history.series() == before);
            QVERIFY(rig.history.revision() != revision);
        }
    }

    void seed_ofALowerPrecedence_overwritesNothing()
    {
        HistoryRig rig;
        rig.measure(kToday - 10, 10, 1);
        QCOMPARE(rig.seed(kToday - 20, 20, 2, MinuteOrigin::kImport), 10);
        QCOMPARE(rig.seed(kToday - 20, 20, 3, MinuteOrigin::kImport), 10);
        QCOMPARE(rig.seed(kToday - 30, 30, 4, MinuteOrigin::kBackfill), 10);
        QCOMPARE(rig.at(kToday - 5), 1);
        QCOMPARE(rig.at(kToday - 15), 3);
        QCOMPARE(rig.at(kToday - 25), 4);
        QCOMPARE(rig.seed(INT64_MAX, 5, 4, MinuteOrigin::kImport), 0);
        QCOMPARE(rig.seed(INT64_MIN, 5, 4, MinuteOrigin::kImport), 0);
    }

    void seasonalShift_keepsWeekdayAndTime()
    {
        QCOMPARE(seasonalShift(kToday - 500, kToday - 100, kToday), 0);
        QCOMPARE(seasonalShift(kToday - kWeek, kToday + kWeek, kToday), 0);
        const Minute end = kToday - 50 * kWeek - 100;
        QCOMPARE(seasonalShift(end - kWeek, end, kToday), 50 * kWeek);
        QCOMPARE(seasonalShift(end - 3 * kWeek, end, kToday), 51 * kWeek);
        QCOMPARE(seasonalShift(kToday + 10, kToday + 100, kToday), -kWeek);
    }

    void usualProfile_followsHotSlotsIntoAnyShard()
    {
        HistoryRig rig;
        rig.measure(kToday - kMinutesPerDay, 1, 1000, {{{70, 71}, 400'000}, {{71, 72}, 400'000}});
        rig.measure(kToday - 60, 2, 1000, {{{2048, 4096}, 600'000}});
        const SlotProfile daily = rig.history.usualProfile(kToday);
        QVERIFY(std::abs(daily.shareOf({{0, kSlotCount / 2}}) - 0.9) < 1e-6);
        QCOMPARE(daily.upperHalf({{0, kSlotCount / 2}}).at(0).first, 71U);
        QVERIFY(std::abs(rig.history.usualProfile(kToday + 1).shareOf({{2048, 3072}}) - 0.3)
                < 1e-6);
        QVERIFY(rig.history.usualProfile(kToday + 2).empty());
    }

    void recorder_averagesMinutesAndLeavesGaps()
    {
        HistoryRig rig;
        const std::int64_t start = startOfMinute(kToday);
        MinuteRecorder recorder(rig.history, start, 5000);
        for (std::int64_t second = 1; second <= 180; ++second)
            if (second < 70 || second > 130)
                recorder.add(start + second * 1000, {second <= 30 ? 100 : 300}, {});
        QCOMPARE(rig.at(kToday), 200);
        QCOMPARE(rig.at(kToday + 1), MinuteLoad::kMissing);
        QCOMPARE(rig.at(kToday + 2), 300);
    }

    void clock_compressed_runsThroughAFailoverAndPausesForARestart()
    {
        HistoryRig rig;
        const auto minuteAt = [&rig](WallMillis wall, std::optional<Minute> end) {
            const CapacityClock clock({600, startOfMinute(kToday)}, wall, end, rig.blobs);
            return minuteOfTime(clock.at(wall));
        };
        QCOMPARE(minuteAt(1000, std::nullopt), kToday);
        QCOMPARE(minuteAt(11'000, kToday + 90), kToday + 100);
        QCOMPARE(minuteAt(kDayMs, kToday + 150), kToday + 150);
        QCOMPARE(CapacityClock({}, 5, kToday, rig.blobs).at(77), 77);
    }

    void clock_paused_standsStillThroughAFailover_untilItIsResumed()
    {
        HistoryRig rig;
        const CapacityClockSetting setting{600, startOfMinute(kToday), true};
        QCOMPARE(CapacityClock(setting, 1000, {}, rig.blobs).at(5000), setting.startMs);
        CapacityClock second(setting, 9000, {}, rig.blobs);
        QCOMPARE(second.at(10'000), setting.startMs);
        second.setPaused(false, 10'000, rig.blobs);
        const CapacityClock third(setting, 10'500, kToday + 5, rig.blobs);
        QCOMPARE(minuteOfTime(third.at(11'000)), kToday + 10);
    }

    void rate_ofInputTooSparseForLoad_isStored()
    {
        HistoryRig rig;
        rig.history.advance(kToday);
        const LoadSeries sparse{kToday - 2, {{.load = 0, .recordsPerSecond = 1.0F / 60}, {0}}};
        rig.history.seed(sparse, MinuteOrigin::kBackfill);
        LoadHistory reopened(rig.blobs);
        reopened.advance(kToday);
        QVERIFY(reopened.series() == sparse);
    }

    void capacityCommand_isAcceptedOnlyIfItWasStored()
    {
        const ControlState state;
        LoadArchive archive(state, {});
        CapacityKeeper keeper(archive, {});
        const PoolStatus pool;
        const CapacityKeeper::Observed observed{.pool = pool, .counts = {}};
        for (const Status& outcome : {Status(Error{Errc::kIo, "no leader"}), Status()}) {
            Effects effects;
            keeper.tick({}, observed, false, effects);
            keeper.take("ctl", {.body = AutoscaleCommand{.maxNodes = 3}}, effects);
            archive.blobs().written(archive.blobs().flush(effects), outcome, effects);
            QCOMPARE(all<WriteBlob>(effects).size(), 1U);
            keeper.tick({}, observed, false, effects);
            QCOMPARE(sent<CommandReply>(effects).at(0).ok, outcome.ok());
        }
    }

    void blob_tooLarge_isReportedAndNotFatal()
    {
        HistoryRig rig;
        rig.blobs.put("key", Bytes(BlobWritten::kValueBytesMax + 1, 'x'));
        rig.commit();
        QVERIFY(says(rig.events, "exceeds the limits") && !fails(rig.events));
        QVERIFY(rig.state.blobs.empty());
    }
};

QTEST_GUILESS_MAIN(LoadHistoryTest)
#include "tst_load_history.moc"
