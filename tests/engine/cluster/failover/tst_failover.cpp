#include "engine/cluster/membership/audit_log.h"
#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/codec.h"
#include "engine/dataflow/node/node_driver.h"
#include "engine/dataflow/node/parked_shards.h"
#include "engine/storage/control_log/single_control_log.h"
#include "tests/support/frame_builder.h"
#include "tests/support/keyed_rows.h"
#include "tests/support/sim_rig.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;

namespace {

constexpr ShardId kShard{5};
constexpr char kNode[] = "node/0";

// A node that has applied three frames of epoch 1, and has no committed checkpoint.
class SurvivingNode : public SimRig {
public:
    explicit SurvivingNode(bool follows = false)
    {
        for (const char* name : {"edge", "control"}) {
            const auto hear = [this](const std::string&, const Bytes& bytes) {
                heard.push_back(decode(bytes).value());
            };
            FS_CHECK(env().network.open(name, env().strand, hear).ok());
        }
        NodeOptions options;
        options.dataDirectory = "data";
        options.job = &plainJob();
        options.parked = &parked_;
        node_ = std::make_unique<NodeDriver>(env(), options);
        FS_CHECK(node_->start().ok());
        assign(1, follows);
        for (FrameNo n = 1; n <= 3; ++n) {
            env().network.send("edge", kNode, encodeFrame(makeFrame(kShard, n, n - 1, 1)));
            run(100ms);
        }
    }
    void changeLeader(const BoxEnds& ends)
    {
        env().network.close(kNode);
        FS_CHECK(node_->changeLeader(1, ends).ok());
        run(20ms);
        heard.clear();
    }
    // Returns the frame that the node subscribes from.
    FrameNo assign(std::uint64_t epoch, bool follows = false)
    {
        Assign message{{kShard, Epoch{epoch}}, 100, {}, RestoreCause::kStart, {}, {}};
        message.follows = follows;
        env().network.send("control", kNode, encode(message));
        run(50ms);
        for (const Message& one : heard)
            if (const auto* subscribe = std::get_if<Subscribe>(&one)) return subscribe->fromN;
        return 0;
    }

    std::vector<Message> heard;

private:
    std::unique_ptr<NodeDriver> node_;
    ParkedShards parked_;
};

std::unique_ptr<SingleControlLog> logWithRoster(SimRig& rig)
{
    auto log = SingleControlLog::open(rig.env(), "data").value();
    log->propose(RosterChanged{encodeRoster(Roster{})}, 0, [](const auto&) {});
    rig.run();
    return log;
}

}  // namespace

class FailoverTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void shard_resumesOnlyIfTheNewLeaderHasItsFrames()
    {
        const std::vector<std::pair<BoxEnds, FrameNo>> cases = {
            {{{kShard, 3, Epoch{1}}}, 4},
            {{{kShard, 9, Epoch{1}}}, 4},
            {{{kShard, 2, Epoch{1}}}, 1},  // the replica has lost a frame
            {{{kShard, 9, Epoch{7}}}, 1},  // another edge may have cut them again
            {{}, 1}};                      // a leader of an older version
        for (const auto& [ends, from] : cases) {
            SurvivingNode node;
            node.changeLeader(ends);
            QCOMPARE(node.assign(2), from);
        }
    }
    void afterAnotherOwner_onlyAStandbyResumes()
    {
        for (const bool standby : {false, true}) {
            SurvivingNode node(standby);
            node.changeLeader({{kShard, 3, Epoch{1}}});
            QCOMPARE(node.assign(3), FrameNo{standby ? 4U : 1U});
        }
    }
    void parkedShard_isSilentAndExpires()
    {
        SurvivingNode node;
        node.changeLeader({{kShard, 3, Epoch{1}}});
        node.run(31s);
        QVERIFY(!node.heard.empty());
        for (const Message& message : node.heard)
            QVERIFY(std::get<NodeReport>(message).shards.empty());
        QCOMPARE(node.assign(2), FrameNo{1});
    }
    void auditLog_keepsTheNewestEntriesOfAllLeaders()
    {
        SimRig rig;
        const auto log = logWithRoster(rig);
        WallMillis now = 0;
        for (int term = 0; term < 100; ++term) {
            AuditLog audit(*log);
            for (int i = 0; i < 3; ++i)
                audit.record(std::string(2000, 'x'), "ann", ++now);
            rig.run();
        }
        QCOMPARE(log->state().blobs.size(), AuditLog::kPagesMax);
        const std::vector<HistoryEvent> events = AuditLog::read(log->state());
        QCOMPARE(events.size(), std::size_t{31 * 8 + 300 % 8});
        for (auto event = events.rbegin(); event != events.rend(); ++event)
            QCOMPARE(event->wallMs, now--);
    }
    void auditPage_ofVersion1_isRead()
    {
        ControlState state;
        state.blobs = {{"audit/7", "\1\7\5\4stop\3ann\6\77cut"}, {"audit/8", "\2\10\5\1x\1y"}};
        const std::vector<HistoryEvent> events = AuditLog::read(state);
        QCOMPARE(events.size(), std::size_t{1});
        QVERIFY(events[0].wallMs == 5 && events[0].text == "stop" && events[0].actor == "ann");
    }
};

QTEST_APPLESS_MAIN(FailoverTest)
#include "tst_failover.moc"
