// The console's commands against a real cluster of three machines, on loopback.
#include "app/links/network_link.h"
#include "tests/support/shown_words.h"
#include "tests/ui/gate/gate_rig.h"
#include "ui/board/board_view.h"
#include "ui/bridge/partition_texts.h"
#include "ui/inspector/inspector_panel.h"

#include <QProcess>
#include <QTemporaryDir>
#include <QTest>

using namespace foreshard;
using namespace foreshard::ui;
using namespace Qt::StringLiterals;

namespace {

constexpr int kPatienceMs = 120'000;

using Placement = std::map<ShardId, NodeId>;

}  // namespace

class RealClusterBoardTest : public QObject {
    Q_OBJECT

    QTemporaryDir folder_;
    std::unique_ptr<NetworkLink> link_;
    std::unique_ptr<EngineBridge> bridge_;
    Theme theme_;
    QTimer feed_;
    int rows_ = 0;

    void append(const QString& name, const QByteArray& text) const
    {
        QFile file(folder_.filePath(name));
        QVERIFY(file.open(QIODevice::Append) && file.write(text) == text.size());
    }
    QByteArray run(const QString& words) const
    {
        QProcess process;
        process.setWorkingDirectory(folder_.path());
        process.setProcessChannelMode(QProcess::ForwardedErrorChannel);
        process.start(QStringLiteral(FORESHARD_BIN_DIR "/foreshard"), words.split(u' '));
        return process.waitForFinished(2 * kPatienceMs) && process.exitCode() == 0
                   ? "ok\n" + process.readAll()
                   : QByteArray();
    }
    const ClusterSnapshot& now() const { return *bridge_->newest(); }
    NodeId owner(std::uint32_t partition) const
    {
        return ownerNode(now(), partition).value_or(kAnyNode);
    }
    Placement placement() const
    {
        Placement nodes;
        for (const ShardSnapshot& shard : now().shards)
            nodes[shard.id] = shard.node;
        return nodes;
    }
    // Waits until the condition holds in a cluster in which everything runs and nothing moves.
    bool settles(const std::function<bool()>& condition) const
    {
        const auto isMet = [&] {
            return bridge_->newest() && now().shards.size() >= 15
                   && std::ranges::count(now().nodes, NodeState::kUp, &NodeSnapshot::state) == 3
                   && std::ranges::count(now().partitions, PartitionState::kRunning,
                                         &PartitionSnapshot::state)
                          == 3
                   && std::ranges::all_of(now().shards,
                                          [](auto& one) { return one.state == ShardState::kLive; })
                   && std::ranges::none_of(now().plans, &PlanSnapshot::left) && condition();
        };
        if (QTest::qWaitFor(isMet, kPatienceMs)) return true;
        for (const char* part : {"plans", "shards", "drills", "events"})
            qInfo().noquote() << run(u"ctl --connect ipc://c/m0/ctl.sock "_s + QLatin1String(part));
        return false;
    }
    // Repeats the command while the cluster is busy.
    bool accepts(const CommandBody& body)
    {
        CommandReply last;
        std::uint64_t id = 0;
        const QObject scope;
        connect(bridge_.get(), &EngineBridge::replyArrived, &scope, [&](const CommandReply& reply) {
            if (reply.id == id) last = reply;
        });
        for (const QDeadlineTimer end(kPatienceMs); !end.hasExpired(); QTest::qWait(200)) {
            id = bridge_->send(body, {});
            if (id == 0) continue;
            if (!QTest::qWaitFor([&] { return last.id == id; }, kPatienceMs)) return false;
            if (last.ok || last.code != Errc::kBusy) break;
        }
        if (!last.ok) qInfo() << last.message.c_str();
        return last.id != 0 && last.ok;
    }
    std::string drill(const DrillCommand& command)
    {
        const WallMillis since = QDateTime::currentMSecsSinceEpoch();
        const auto isOver = [&] {
            return !now().drills.empty() && now().drills.back().wallMs >= since
                   && now().drills.back().over;
        };
        return accepts(command) && settles(isOver) ? now().drills.back().outcome : "";
    }

private Q_SLOTS:
    void initTestCase()
    {
        append(u"in.csv"_s, "k\n");
        append(u"run.toml"_s, "[run]\npredictor = \"off\"\n");
        append(u"job.sql"_s,
               "CREATE TABLE t (k TEXT) WITH (path = 'in.csv');"
               "CREATE MATERIALIZED VIEW v AS SELECT k, count(*) AS n FROM t GROUP BY k");
        QVERIFY(!run(u"start --data c --sql job.sql --config run.toml --partitions 3 "
                     "--timeout 120"_s)
                     .isEmpty());
        connect(&feed_, &QTimer::timeout, this, [this] {
            ++rows_;
            append(u"in.csv"_s, "hot\nhot\nhot\nhot\nk" + QByteArray::number(rows_ % 50) + '\n');
        });
        feed_.start(50);
        auto made =
            NetworkLink::remote("ipc://" + folder_.path().toStdString() + "/c/m0/ctl.sock", false);
        QVERIFY(made.ok());
        link_ = std::move(*made);
        bridge_ = std::make_unique<EngineBridge>(*link_);
        bridge_->commands().setPatience(kPatienceMs);
        QVERIFY(settles([this] { return std::set{owner(0), owner(1), owner(2)}.size() == 3; }));
    }

    void cleanupTestCase()
    {
        bridge_.reset();
        link_.reset();
        QVERIFY(!run(u"stop --data c"_s).isEmpty());
    }

    void inspector_namesTheHotKeyOfAStage()
    {
        InspectorPanel panel(*bridge_, theme_);
        panel.show();
        QVERIFY(settles([&] {
            for (const ShardSnapshot& shard : now().shards)
                if (shard.stage > 0 && shard.hottestKey == "hot") bridge_->selectShard(shard.id);
            return showsText(panel, u"Its hottest key is hot"_s);
        }));
    }

    void draftOfShardsAndAPartition_isAppliedAndUndoneAsOnePlan()
    {
        const NodeId home = owner(0);
        const NodeId away = owner(1);
        QVERIFY(accepts(MoveCommand{{{1}}, away}));
        QVERIFY(settles([&] { return placement()[{1}] == away; }));
        const Placement before = placement();
        BoardView view(*bridge_, theme_);
        view.show();
        view.draft().stage({moveSteps({{2}, {1'000'003}}, owner(2)), {{0, away}}});
        QVERIFY(settles([&] { return view.draft().text().contains(u"Duration"_s); }));
        QVERIFY(accepts(view.draft().plan()));
        view.draft().discard();
        QVERIFY(settles([&] { return owner(0) == away && now().plans.back().obstacle.empty(); }));
        QCOMPARE(now().plans.size(), 2U);
        QVERIFY(placement()[{2}] == owner(2) && placement()[{1'000'003}] == owner(2));
        QVERIFY(settles([&] { return shownButton(view, u"Undo"_s).isEnabled(); }));
        shownButton(view, u"Undo"_s).click();
        QVERIFY(settles([&] { return owner(0) == home && placement() == before; }));
        QVERIFY(accepts(UndoCommand{}));
        QVERIFY(settles([&] { return placement()[{1}] == home; }));
    }

    void savepointsAndRescale_reachTheirPartitions()
    {
        constexpr ShardId kShard{2'000'003};
        QVERIFY(accepts(CheckpointCommand{kShard}));
        QVERIFY(settles([&] { return itemWithId(now().shards, kShard)->hasCheckpoint; }));
        QVERIFY(accepts(SavepointCommand{SavepointAction::kCreate, "mine", kShard}));
        QVERIFY(accepts(SavepointCommand{SavepointAction::kRestore, "mine"}));
        QVERIFY(accepts(SavepointCommand{SavepointAction::kRelease, "mine"}));
        QVERIFY(accepts(RescaleCommand{3}));
        QVERIFY(settles(
            [this] { return now().shards.size() == 21 && now().plans.back().obstacle.empty(); }));
        QVERIFY(accepts(UndoCommand{}));
        QVERIFY(settles([this] { return now().shards.size() == 15; }));
    }

    void drills_reportTheirEffectOnPartitions()
    {
        QVERIFY(drill({DrillKind::kFreezeNode, owner(0)}).starts_with("backlog cleared"));
        QVERIFY(drill({.node = {1}, .worker = true}).find("partition 1 resumed")
                != std::string::npos);
    }

    void killedLeader_getsNoPartitionBack_forTenSeconds()
    {
        const std::size_t plans = now().plans.size();
        const std::string outcome = drill({DrillKind::kKillLeader, {}});
        for (const char* part : {"control resumed after", " resumed on m", "of 3 partitions kept"})
            QVERIFY2(outcome.find(part) != std::string::npos, outcome.c_str());
        QVERIFY(settles([this] { return std::set{owner(0), owner(1), owner(2)}.size() == 3; }));
        const WallMillis killedMs = now().drills.back().wallMs;
        const auto move = std::ranges::find_if(now().events, [=](const EventSnapshot& event) {
            return event.code == EventCode::kMoveStarted && event.wallMs > killedMs;
        });
        QVERIFY(move != now().events.end() && move->wallMs - killedMs > 12'000);
        QVERIFY(settles([&] { return now().plans.size() == plans; }));
    }

    void everyRow_wasCountedOnce()
    {
        feed_.stop();
        const QByteArray row = "\nhot," + QByteArray::number(4 * rows_) + '\n';
        QVERIFY(
            settles([&] { return run(u"results --connect ipc://c/m0/ctl.sock"_s).contains(row); }));
    }
};

QTEST_MAIN(RealClusterBoardTest)
#include "tst_real_cluster_board.moc"
