// What the console has worked out for it, from what it remembers.
#include "app/links/console_insight.h"
#include "engine/server/report/shard_moment.h"
#include "engine/storage/history/history_store.h"
#include "engine/storage/history/period_codec.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/status/interval_change.h"

#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;

namespace {

// A minute in which node 0 has two shards of 70 % each, and node 1 nothing to do.
struct SampledMinute {
    ClusterSnapshot now;
    ui::SnapshotHistory history;

    SampledMinute()
    {
        now.nodes.resize(2);
        now.nodes[1].id = NodeId{1};
        now.shards.resize(2);
        now.shards[1].id = ShardId{1};
        for (ShardSnapshot& shard : now.shards)
            shard.actual = 700'000;
        for (int tenth = 0; tenth < 700; ++tenth) {
            now.seq = static_cast<std::uint64_t>(tenth) + 1;
            now.wallMs = 1'767'258'664'000 + tenth * 100;
            history.add(now);
        }
    }
};

}  // namespace

class ConsoleInsightTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void rehearsal_ofTheLastMinute_saysWhatAMoveWouldBring()
    {
        const SampledMinute minute;
        const PlanStep move{PlanStepKind::kMove, ShardId{1}, NodeId{1}};
        const auto result =
            consoleInsight({}).rehearse(minute.now, minute.history, PlanCommand{{move}}, {})({});
        QVERIFY(result.ok());
        QCOMPARE(result->seconds, 60U);
        QCOMPARE(result->idle.busiest, NodeId{0});
        QVERIFY(result->idle.mean > 1'390'000 && result->idle.mean < 1'410'000);
        QVERIFY(result->plan.mean < 750'000);  // the plan is made two seconds in
        QVERIFY(result->idle.waitMostMs > 10'000);
        QVERIFY(result->plan.waitP99Ms < result->idle.waitP99Ms / 10);
    }

    void why_withoutADataDirectory_isAnsweredFromMemory()
    {
        SampledMinute minute;
        ShardSnapshot& shard = minute.now.shards[1];
        shard.intervalReason = "high: predicted 70 % of a node";
        shard.predicted = 650'000;
        for (const std::uint32_t interval : {500U, 100U}) {
            shard.intervalMs = interval;
            minute.now.wallMs += 5000;
            ++minute.now.seq;
            minute.history.add(minute.now);
        }
        const auto why = consoleInsight({}).why;
        const auto answer = why(minute.history, ShardId{1}, {})({});
        QVERIFY(answer.ok());
        for (const char* part :
             {"shard 1 at ", "load: 70 %", "checkpoint every 100 ms, was 500: high: predicted 70 %",
              "based on: forecast 65 %", "previously: shard 1: checkpoint every 500 ms (",
              "s earlier)\n    based on: forecast 65 %"})
            QVERIFY2(answer->find(part) != std::string::npos, answer->c_str());
        const auto before = why(minute.history, ShardId{1}, minute.now.wallMs - 4000)({});
        QVERIFY(before.ok());
        QVERIFY2(before->find("every 100 ms") == std::string::npos, before->c_str());
        QVERIFY(!why(minute.history, ShardId{7}, {})({}).ok());
    }

    void why_ofAnIntervalThatStays_namesItsLastChange()
    {
        std::vector<HistoryRow> decisions;
        for (const std::uint32_t wasMs : {118U, 93U, 93U}) {
            IntervalChange change;
            change.wasMs = wasMs;
            change.intervalMs = 93;
            decisions.emplace_back().event = eventOf(change);
        }
        const auto read = [&](const HistoryQuery& query) -> Result<std::vector<HistoryRow>> {
            return query.kind == "decision" ? decisions : std::vector<HistoryRow>(1);
        };
        const std::string text =
            textOf(*lookAt(read, ShardId{0}, {}), [](const std::string& one) { return one; });
        QVERIFY2(text.find("changed: from 118 to 93 ms") != std::string::npos, text.c_str());
        QVERIFY2(text.find("previously") == std::string::npos, text.c_str());
    }

    void why_withADataDirectory_isAnsweredFromItsHistory()
    {
        const QTemporaryDir folder;
        const std::string data = folder.path().toStdString();
        ClusterSnapshot sample = SampledMinute().now;
        sample.shards[1].actual = 330'000;
        {
            const auto store = HistoryStore::open(DataDirectory(data).history(), 1U << 24U);
            QVERIFY(store.ok());
            QVERIFY((*store)->write({}, {sample}).ok());
        }
        const auto why = consoleInsight(data).why;
        const auto kept = why(SampledMinute().history, ShardId{1}, {})({});
        QVERIFY(kept.ok());
        QVERIFY2(kept->find("load: 33 %") != std::string::npos, kept->c_str());
        // What the file does not know, the console may remember.
        const auto earlier = why(SampledMinute().history, ShardId{1}, sample.wallMs - 30'000)({});
        QVERIFY(earlier.ok());
        QVERIFY2(earlier->find("load: 70 %") != std::string::npos, earlier->c_str());
    }

    void report_ofARemoteEngine_readsItsHistory()
    {
        const auto ask = [](const Command& command, auto /*patience*/) -> Result<CommandReply> {
            const WallMillis fromMs = std::get<HistoryCommand>(command.body).fromMs;
            HistoryPeriod period;
            period.events = {{1, fromMs, EventSeverity::kInfo, {}, "calm"},
                             {2, fromMs, EventSeverity::kWarning, {}, "lost"}};
            CommandReply reply;
            reply.history = encodePeriod(period);
            return reply;
        };
        const ui::KeptHistory kept = consoleInsight({}, ask).kept({5, 9})({}).value();
        QCOMPARE(kept.events.size(), std::size_t{1});
        QCOMPARE(kept.events.front().wallMs, 5);
    }

    void rehearsal_beforeAnyLoadIsKnown_saysSo()
    {
        const auto result = consoleInsight({}).rehearse({}, {}, PlanCommand{{PlanStep{}}}, {})({});
        QVERIFY(!result.ok());
        QVERIFY(result.error().message.find("try again") != std::string::npos);
    }
};

QTEST_MAIN(ConsoleInsightTest)
#include "tst_console_insight.moc"
