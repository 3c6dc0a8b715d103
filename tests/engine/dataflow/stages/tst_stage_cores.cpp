// The pure parts of the edge that connect the stages of a pipeline.
#include "engine/common/model/stage_slots.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/dataflow/edge/shuffle/shuffle_pace.h"
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/dataflow/edge/stages/lookup_retry.h"
#include "engine/dataflow/edge/stages/stage_framer.h"
#include "engine/dataflow/edge/stages/watermark_core.h"
#include "engine/query/pipeline/row_classes.h"
#include "engine/query/pipeline/stage_frame.h"

#include <QObject>
#include <QTest>

using namespace foreshard;

namespace {

using Verdict = ExchangeCore::Verdict;
using Shards = std::vector<ShardId>;

// Two shards of the first stage, and the one of the second.
constexpr ShardId kLeft{1};
constexpr ShardId kRight{2};
constexpr ShardId kLast{3};
constexpr Epoch kEpoch{5};

RouteTable twoStages()
{
    RouteTable routes;
    const SlotRange first = slotsOfStage(1, 2);
    for (const SlotRange range : {slotsOfStage(0, 2), SlotRange{first.first, first.first + 1},
                                  SlotRange{first.first + 1, first.last}, slotsOfStage(2, 2)}) {
        ShardAssignment& owner = routes.shards.emplace_back();
        owner.shard.value = static_cast<std::uint32_t>(routes.shards.size() - 1);
        owner.slots = {range};
        owner.epoch = kEpoch;
        owner.stage = stageOfSlot(range.first, 2);
    }
    return routes;
}

OutputBatch outputsOf(FrameNo n, FrameNo previous, NodeId node = {}, Epoch epoch = kEpoch)
{
    return {{kLeft, epoch}, node, 0, n, previous, 0, 1, {}, {}};
}

// The source feeds the first stage with a delay of 10 ms. Every shard has answered its first frame.
struct Chain {
    explicit Chain(sql::Clock secondClock = sql::Clock::kEvent)
    {
        plan.stages.resize(2);
        plan.stages[0].inputs = {{.fromSource = true, .delayMs = 10}};
        plan.stages[1].inputs = {{.clock = secondClock}};
        plan.stages[1].output = 0;
        core.assign(twoStages(), {});
        for (const ShardId shard : core.waiting()) {
            core.sent(shard, {1});
            applied(shard, 1);
        }
        core.advance({110});
    }
    void applied(ShardId shard, FrameNo n, std::int64_t wakeMs = kNeverMs, FrameNo outputN = 0)
    {
        core.heard({{shard, kEpoch}, {}, n, wakeMs, outputN});
    }
    std::int64_t secondAt(std::int64_t streamMs)
    {
        core.advance({streamMs});
        return core.watermarkMs(1);
    }

    sql::Plan plan;
    WatermarkCore core{plan, {std::vector<EdgeStageReport>(2)}};
};

// Rows of one text column for the shard kLeft, which alternate between two inputs.
struct Framed {
    Framed(std::uint64_t rows, BytesView text, std::uint64_t frameBytes,
           const std::vector<RecordCost>& costs = {})
    {
        stage.inputs.assign(2, {.columns = {{"text", {sql::TypeKind::kText}}}});
        std::vector<sql::RowBatch> inputs(2, sql::RowBatch(stage.inputs[0].columns));
        for (std::uint64_t origin = 0; origin < rows; ++origin) {
            inputs[origin % 2].columns[0].texts.push_back(text);
            inputs[origin % 2].endRow(false, origin, kSourceSlots);
        }
        Routing routing{std::make_shared<Sharder>(), std::make_shared<CostTable>(costs),
                        frameBytes};
        routing.compress = true;
        FS_CHECK(routing.sharder->assign(twoStages().shards, RoutingMode::kKeyed).ok());
        const RecordColumns records;
        addStageFrames({}, inputs, &records, routing, cut);
    }

    sql::Stage stage;
    CutBlock cut;
};

QByteArray hexOfBytes(BytesView bytes)
{
    return QByteArray(bytes.data(), std::ssize(bytes)).toHex();
}

}  // namespace

class StageCoresTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rows_arePricedByInputAndSize_beforeANodeHasSeenThem()
    {
        const std::vector<RecordCost> costs = {{kOtherRecords, 1, 10},
                                               {sql::RowClass{1, 0, false, 100}.id(), 1000, 10},
                                               {sql::RowClass{1, 1, false, 100}.id(), 3000, 10}};
        const auto loadWith = [&costs](std::size_t textBytes) {
            return Framed(200, Bytes(textBytes, 'x'), 1U << 20U, costs).cut.loads.at(0);
        };
        QCOMPARE(loadWith(100).nanos, 400'000.0);
        QCOMPARE(loadWith(100).records[2], 200U);
        QCOMPARE(loadWith(5).nanos, 400'000.0);
        QCOMPARE(loadWith(5).records[0], 200U);
        QVERIFY(loadWith(1000).nanos > 3e6 && loadWith(1000).nanos < 5e6);
        QCOMPARE(loadWith(1000).records[3], 200U);
    }

    void pace_admitsWhatTheReaderAppliesInFourSeconds()
    {
        constexpr std::uint64_t kMin = ShufflePace::kAllowanceMin;
        sql::Plan plan = Chain().plan;
        plan.stages[0].shuffle.emplace();
        ShufflePace pace;
        pace.assign(twoStages());
        QCOMPARE(pace.grant(plan, 0).bytes, kMin);
        pace.sent(kLast, 1, 10 * kMin, {});
        pace.sent(kLast, 2, 10 * kMin, {});
        QVERIFY(!pace.grant(plan, 0).isOpen);
        pace.applied(kLast, 1, Instant{} + 8s);
        QCOMPARE(pace.grant(plan, 0).bytes, 5 * kMin);
        QVERIFY(!pace.grant(plan, 0).isOpen);
        pace.applied(kLast, 2, Instant{} + 10s);
        QVERIFY(pace.grant(plan, 0).isOpen);
        QCOMPARE(pace.grant(plan, 0).frameBytes, 2 * kMin);

        pace.sent(kLast, 3, 100 * kMin, {});
        QVERIFY(!pace.grant(plan, 0).isOpen);
        plan.stages[1].inputs.push_back({.fromSource = true});
        QVERIFY(pace.grant(plan, 0).isOpen);
    }

    void outputs_areAcceptedOnceAndInOrder_andConfirmedOnlyWhenDurable()
    {
        ExchangeCore core(Chain().plan);
        core.assign(twoStages(), {});
        QCOMPARE(*core.judge(outputsOf(7, 3)), Verdict::kIgnore);
        QCOMPARE(*core.judge(outputsOf(3, 0)), Verdict::kAccept);
        core.accept({kLeft, 3, 1, "abc"});
        QCOMPARE(*core.judge(outputsOf(3, 0)), Verdict::kIgnore);
        QCOMPARE(*core.judge(outputsOf(7, 3)), Verdict::kAccept);
        core.accept({kLeft, 7, 1, "de"});
        QCOMPARE(core.take(0, 1).back().n, FrameNo{3});
        QCOMPARE(core.queue(0).bytes, std::uint64_t{2});
        QVERIFY(!core.confirmation(kLeft));
        core.durable(kLeft, 3);
        QCOMPARE(*core.judge(outputsOf(3, 0)), Verdict::kConfirm);
        QCOMPARE(core.confirmation(kLeft)->n, FrameNo{3});
    }

    void outputs_afterARestart_mustMatchTheStoredProgress()
    {
        ExchangeCore core(Chain().plan);
        core.assign(twoStages(), {{kLeft, {9, 7}}});
        QCOMPARE(*core.judge(outputsOf(7, 3)), Verdict::kConfirm);
        QCOMPARE(*core.judge(outputsOf(8, 7)), Verdict::kAccept);
        QCOMPARE(core.judge(outputsOf(8, 3)).error().code, Errc::kCorrupt);
        OutputBatch afterALoss = outputsOf(9, 8);
        afterALoss.floor = 8;
        QCOMPARE(core.judge(afterALoss).error().code, Errc::kCorrupt);
    }

    void outputs_ofAFormerOwnerOrAnEndedShard_areIgnored()
    {
        ExchangeCore core(Chain().plan);
        RouteTable routes = twoStages();
        routes.shards[1].slots.clear();
        core.assign(routes, {});
        QCOMPARE(*core.judge(outputsOf(1, 0, NodeId{1}, Epoch{4})), Verdict::kIgnore);
        QCOMPARE(*core.judge(outputsOf(1, 0, NodeId{0}, Epoch{4})), Verdict::kAccept);
        routes.shards.erase(routes.shards.begin() + 1);
        QCOMPARE(core.assign(routes, {}), Shards{kLeft});
        QCOMPARE(*core.judge(outputsOf(1, 0)), Verdict::kIgnore);
    }

    void outputs_forTheSink_areIgnored()
    {
        ExchangeCore core(Chain().plan);
        core.assign(twoStages(), {});
        OutputBatch misdirected = outputsOf(1, 0);
        misdirected.shard = kLast;
        QCOMPARE(*core.judge(misdirected), Verdict::kIgnore);
    }

    void watermark_passesIdleShardsWithoutAFrame_andNeverFalls()
    {
        Chain chain;
        QCOMPARE(chain.secondAt(510), 500);
        QCOMPARE(chain.secondAt(310), 500);
        QVERIFY(chain.core.waiting().empty() && chain.core.settled());
    }

    void watermark_waitsUntilRowsAreAppliedAndTheirOutputsAppended()
    {
        Chain chain;
        chain.core.sent(kLeft, {2, 1, 64, Instant{77}});
        QCOMPARE(chain.secondAt(510), 100);
        chain.applied(kLeft, 2, kNeverMs, 2);
        QCOMPARE(chain.secondAt(510), 100);
        QVERIFY(!chain.core.settled());
        QCOMPARE(chain.core.dueAt(kLeft, 2)->nanos, 77);
        chain.core.appended(kLeft, 2);
        QCOMPARE(chain.secondAt(510), 500);
    }

    void watermark_staysBeforeAFiredTimer_untilItsOutputsAreAppended()
    {
        Chain chain;
        chain.core.sent(kLeft, {2, 1});
        chain.applied(kLeft, 2, 200);
        QVERIFY(chain.core.waiting().empty());
        QCOMPARE(chain.secondAt(510), 199);
        QCOMPARE(chain.core.waiting(), Shards{kLeft});
        chain.core.sent(kLeft, {3});
        QVERIFY(chain.core.waiting().empty());
        chain.applied(kLeft, 3, kNeverMs, 3);
        QCOMPARE(chain.secondAt(510), 199);
        chain.core.appended(kLeft, 3);
        QCOMPARE(chain.secondAt(510), 500);
    }

    void watermark_afterAMerge_waitsForTheSurvivorsFirstNewFrame()
    {
        Chain chain;
        chain.core.sent(kLeft, {2, 1});
        RouteTable routes = twoStages();
        routes.shards[1].slotsSince = Epoch{6};
        routes.shards[2].slots.clear();
        chain.core.assign(routes, {});
        chain.applied(kLeft, 2);
        QCOMPARE(chain.secondAt(510), 100);
        QCOMPARE(chain.core.waiting(), Shards{kLeft});
        chain.core.sent(kLeft, {3});
        chain.applied(kLeft, 3, 300);
        QCOMPARE(chain.secondAt(510), 299);
    }

    void watermark_afterARestart_staysUntilEveryShardHasAnswered()
    {
        const Chain chain;
        WatermarkCore core(chain.plan, {{{400}, {250}}});
        core.assign(twoStages(), {{kLeft, {9, 7}}});
        core.heard({{kLeft, kEpoch}, {}, 9, kNeverMs, 7});
        core.advance({510});
        QCOMPARE(core.watermarkMs(1), 250);
        QCOMPARE(core.waiting(), (Shards{kLeft, kRight, kLast}));
    }

    void arrivalWindows_closeAtTheEnd_onlyAfterTheEarlierStages()
    {
        Chain chain(sql::Clock::kArrival);
        chain.core.sent(kLeft, {2, 1});
        chain.core.advance({110, 1000, 9000});
        QCOMPARE(chain.core.watermarkMs(1), 1000);
        chain.applied(kLeft, 2);
        chain.core.advance({110, 1000, 9000});
        QCOMPARE(chain.core.watermarkMs(1), 9000);
    }

    void shard_whoseAppliedWasLost_isAskedAgain()
    {
        Chain chain;
        chain.core.sent(kLeft, {2, 1});
        chain.core.sent(kRight, {2, 1});
        chain.core.probeSilent([](ShardId shard) { return FrameNo{shard == kRight ? 2U : 1U}; });
        QCOMPARE(chain.core.waiting(), Shards{kRight});
    }

    void backpressure_comesOnlyFromLaterStages()
    {
        Chain chain;
        chain.core.sent(kLeft, {2, 1, 700});
        chain.core.sent(kRight, {2, 1, 50});
        chain.core.sent(kLast, {2, 1, 30});
        chain.applied(kRight, 2, kNoTime);
        chain.core.advance({});
        QCOMPARE(chain.core.backlogOf(0), std::uint64_t{700});
        QCOMPARE(chain.core.backlogAfter(0), std::uint64_t{30});
        QVERIFY(chain.core.overflowsFrom(0) && !chain.core.overflowsFrom(1));
        QCOMPARE(chain.core.waiting(), Shards{kRight});
    }

    void lookup_isReportedFromItsSecondFailure_andRetriedAfterAPause()
    {
        LookupRetry retry;
        const Error error{Errc::kUnavailable, "down"};
        QVERIFY(retry.failed(error, {}) && retry.problem().empty());
        QVERIFY(!retry.failed(error, {}) && retry.problem() == "down");
        QVERIFY(retry.failed(error, Instant{} + LookupRetry::kPause));
        retry.succeeded();
        QVERIFY(retry.problem().empty());
    }

    void progress_keepsItsBytes_andRefusesOthers()
    {
        StageProgress loading{{{}}};
        loading.rounds.awaitTables(SourceSet().set(29).set(30).set(255));
        QCOMPARE(decodeProgress(encodeProgress(loading), 1)->rounds.loadingTables,
                 loading.rounds.loadingTables);
        Bytes bytes = encodeProgress({{{3, 2, "x"}}, {{kRight, {300, 7}}}, 9});
        QCOMPARE(hexOfBytes(bytes), "0109000000000000000103000000000000000201780102ac0207");
        QCOMPARE(encodeProgress(*decodeProgress(bytes, 1)), bytes);
        QVERIFY(!decodeProgress(bytes, 2).ok());
        for (std::size_t size = 1; size < bytes.size(); ++size)
            QVERIFY(!decodeProgress(bytes.substr(0, size), 1).ok());
        loading.rounds.hasFailures = true;
        QVERIFY(decodeProgress(encodeProgress(loading), 1)->rounds.hasFailures);
        bytes[0] = 5;
        QCOMPARE(decodeProgress(bytes, 1).error().code, Errc::kUnsupported);
    }

    void frame_keepsItsBytes_andRefusesATruncatedCopy()
    {
        const Framed framed(1, "ab", 1024);
        const BytesView payload = framed.cut.frames.at(0).unsealed.records();
        QCOMPARE(hexOfBytes(payload),
                 "46535354473300ff0100000001000000000000000100000001000000000000000000000000ff"
                 "000080000000000000ff0800020000000000000061620000000000000000000000c0"
                 "00000000000000c0");
        sql::StageFrame frame;
        for (std::size_t size = 0; size + 8 <= payload.size(); ++size)
            QVERIFY(!sql::decodeStageFrame(payload.substr(0, size), framed.stage, frame).ok());
    }

    void frames_stayWithinBothLimits_inTheOrderOfTheSource()
    {
        constexpr std::uint64_t kRows = sql::kStageFrameRowsMax + 1;
        for (const std::uint64_t frameBytes : {1U << 20U, 1U << 10U}) {
            const Framed framed(kRows, "text", frameBytes);
            std::uint64_t next = 0;
            sql::StageFrame frame;
            for (const BoxFrame& one : framed.cut.frames) {
                const BytesView payload = one.unsealed.records();
                QVERIFY(one.frame.header.shard == kLeft && payload.size() <= 16 * frameBytes);
                QVERIFY(sql::decodeStageFrame(payload, framed.stage, frame).ok());
                QCOMPARE(frame.inputs[next % 2].origins.front(), next);
                next += stageRowsOf(payload);
                QCOMPARE(frame.inputs[(next - 1) % 2].origins.back(), next - 1);
            }
            QCOMPARE(next, kRows);
        }
    }

    void compressedFrame_keepsItsTimesCursorAndProgress_andHasNoRecords()
    {
        Framed framed(100, ',' + Bytes(199, 'a'), 1U << 20U);
        UnsealedFrame& unsealed = framed.cut.frames.at(0).unsealed;
        unsealed.setWatermark(11);
        unsealed.setStreamTimeFloor(22);
        FrameHeader header;
        header.sourceAfter = {.cursor = "cursor", .stageProgress = "progress!"};
        const Bytes plain = unsealed.seal(header);
        const Bytes compressed = unsealed.sealCompressed(header);
        QVERIFY(!compressed.empty() && compressed.size() < plain.size() / 4);
        QCOMPARE(*expandFrame(compressed), plain);
        const Frame stored = *decodeFrame(compressed);
        QCOMPARE(stored.header.sourceAfter, header.sourceAfter);
        sql::StageFrame frame;
        QVERIFY(sql::decodeStageFrame(stored.records, framed.stage, frame).ok());
        QVERIFY(frame.watermarkMs == 11 && frame.streamTimeMs == 22);
        RecordColumns records;
        QVERIFY(decodeRecords(stored.records, records).ok() && records.empty());
    }
};

QTEST_GUILESS_MAIN(StageCoresTest)
#include "tst_stage_cores.moc"
