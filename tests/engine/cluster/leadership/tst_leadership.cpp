// Leadership transfer, the record of terms and the commands about machines, in a simulated engine.
#include "engine/cluster/membership/roster_core.h"
#include "engine/cluster/membership/succession.h"
#include "engine/control/machine_admin.h"
#include "engine/storage/control_log/leader_history.h"
#include "tests/engine/control/memory/seasonal_cluster.h"

#include <QObject>
#include <QTest>

using namespace foreshard;

namespace {

struct FakeAdmin final : MachineAdmin {
    Status checkSuccessor(std::optional<std::uint32_t>) const override { return verdict; }
    void killLeader() override { ++kills; }
    void invite(std::function<void(const Result<std::string>&)> done) override
    {
        done(std::string("fs1,secret"));
    }
    Status checkRemoval(const std::string&) const override { return verdict; }
    void remove(const std::string& machine, std::function<void(const Status&)> done) override
    {
        removed += machine;
        done({});
    }

    Status verdict;
    int kills = 0;
    std::string removed;
};

struct Engine : test::SeasonalCluster {
    explicit Engine(std::size_t members, MachineAdmin* admin = nullptr) : SeasonalCluster({0}, 2400)
    {
        options.control.machineAdmin = admin;
        options.control.policy.kind = PolicyKind::kFixed;
        options.control.policy.fixedMs = 50;
        start(members);
        world.runFor(3s);
    }
    std::uint32_t follower() { return (status().raft.leader + 1) % 3; }
    bool reported(const std::string& part)
    {
        return std::ranges::any_of(status().events, [&part](const EventSnapshot& event) {
            return event.text.find(part) != std::string::npos;
        });
    }
};

LeaderHistory decoded(const Bytes& blob)
{
    ControlState state;
    state.blobs[LeaderHistory::kKey] = blob;
    return leaderHistoryOf(state);
}

}  // namespace

class LeadershipTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void transfer_makesTheChosenMemberLeader_withoutAnElectionTimeout()
    {
        Engine engine(3);
        const ClusterSnapshot before = engine.status();
        const std::uint32_t target = engine.follower();
        QVERIFY(engine.ask(TransferLeaderCommand{target}).ok);
        QCOMPARE(engine.ask(TransferLeaderCommand{target}).code, Errc::kBusy);
        engine.world.runFor(4s);
        const ClusterSnapshot after = engine.status();
        QCOMPARE(after.raft.leader, target);
        QCOMPARE(after.raft.term, before.raft.term + 1);
        QCOMPARE(after.raft.terms.size(), 2U);
        QVERIFY(after.raft.terms[1].fromMs - after.raft.terms[0].untilMs < 150);
        QVERIFY(after.shards[0].epoch == before.shards[0].epoch);
        QVERIFY(!engine.reported("did not take over"));
    }

    void abandonedTransfer_isReported_andEveryShardStillCheckpoints()
    {
        Engine engine(3);
        const std::uint64_t term = engine.status().raft.term;
        QVERIFY(engine.ask(DrillCommand{DrillKind::kSlowDisk, NodeId{engine.follower()}}).ok);
        QVERIFY(engine.ask(TransferLeaderCommand{engine.follower()}).ok);
        engine.world.runFor(4s);
        const ClusterSnapshot after = engine.status();
        QCOMPARE(after.raft.term, term);
        QVERIFY(engine.reported("did not take over"));
        for (const ShardSnapshot& shard : after.shards)
            QVERIFY(after.wallMs - shard.lastCheckpoint.wallMs < 1000);
    }

    void impossibleCommands_areRefused()
    {
        Engine three(3);
        QCOMPARE(three.ask(TransferLeaderCommand{7}).code, Errc::kNotFound);
        QVERIFY(!three.ask(TransferLeaderCommand{three.status().raft.leader}).ok);
        QVERIFY(!three.ask(InviteMachineCommand{}).ok);
        QVERIFY(!three.ask(RemoveMachineCommand{"a"}).ok);
        three.start(1);
        three.world.runFor(3s);
        QVERIFY(!three.ask(TransferLeaderCommand{1}).ok);
    }

    void terms_showTheFailover_andSurviveAPowerCut()
    {
        Engine engine(3);
        const WallMillis killed = engine.status().wallMs;
        QVERIFY(engine.ask(DrillCommand{DrillKind::kKillLeader, {}}).ok);
        engine.world.runFor(3s);
        const std::vector<LeaderTerm> before = engine.status().raft.terms;
        QCOMPARE(before.size(), 2U);
        QVERIFY(std::abs(before[0].untilMs - killed) < 100);
        QVERIFY(before[1].fromMs - before[0].untilMs >= 300);
        engine.start(3);
        engine.world.runFor(3s);
        const RaftSnapshot after = engine.status().raft;
        QCOMPARE(after.terms.size(), 3U);
        QVERIFY(std::equal(before.begin(), before.end(), after.terms.begin()));
        QCOMPARE(after.terms.back().leader, after.leader);
    }

    void clusterDrill_isReportedByTheNextProcess_once()
    {
        FakeAdmin admin;
        Engine engine(3, &admin);
        QVERIFY(engine.ask(DrillCommand{DrillKind::kKillLeader, {}}).ok);
        engine.world.runUntil(engine.world.now() + 3s, [&admin] { return admin.kills > 0; });
        QCOMPARE(admin.kills, 1);
        engine.start(3);
        engine.world.runFor(3s);
        const std::vector<DrillSnapshot> drills = engine.status().drills;
        QCOMPARE(drills.size(), 1U);
        const std::vector<LeaderTerm> terms = engine.status().raft.terms;
        QCOMPARE(terms.at(1).fromMs - terms.at(0).untilMs, drills[0].detectMs);
        QVERIFY(drills[0].over && drills[0].detectMs > 0 && drills[0].totalMs < 3000);
        engine.start(3);
        engine.world.runFor(3s);
        QVERIFY(engine.status().drills.empty());
    }

    void machineCommands_obeyTheChecks_andKeepTheTokenOutOfEvents()
    {
        FakeAdmin admin;
        Engine engine(3, &admin);
        QVERIFY(engine.ask(InviteMachineCommand{}).joinToken == "fs1,secret");
        QVERIFY(!engine.reported("secret"));
        QVERIFY(engine.ask(RemoveMachineCommand{"b"}).ok);
        admin.verdict = Error{Errc::kBusy, "no quorum"};
        QVERIFY(!engine.ask(RemoveMachineCommand{"c"}).ok);
        QVERIFY(!engine.ask(TransferLeaderCommand{engine.follower()}).ok);
        QVERIFY(!engine.ask(DrillCommand{DrillKind::kKillLeader, {}}).ok);
        QVERIFY(admin.removed == "b");
    }

    void succession_needsAControlMachineAndAQuorum()
    {
        Roster roster;
        roster.partitions = 1;
        std::vector<MachineSnapshot> seen(3);
        for (std::uint32_t i = 0; i < 3; ++i) {
            Machine& machine = roster.machines.emplace_back();
            machine.name = seen[i].name = std::to_string(i);
            machine.member = MemberId{i};
            machine.roles = *parseRoles(i < 2 ? "edge" : "control");
            seen[i].lastHeardMs = 0;
        }
        seen[0].leads = true;
        QVERIFY(checkSuccession(roster, seen, std::nullopt).ok());
        QVERIFY(checkSuccession(roster, seen, 2).ok());
        seen[2].lastHeardMs = 9000;
        QVERIFY(!checkSuccession(roster, seen, std::nullopt).ok());
        QVERIFY(checkSuccession(roster, seen, 1).ok());
        QVERIFY(!checkSuccession(roster, seen, 2).ok());
    }

    void storedHistory_keepsItsBytes_andIgnoresUnreadableOnes()
    {
        const Bytes fixture = "\x01\x09\x03\x02\xe8\x07\xd0\x0f";
        const LeaderHistory history{{{3, 2, 1000, 2000}}, 9};
        QVERIFY(encodeLeaderHistory(history) == fixture);
        QVERIFY(decoded(fixture) == history);
        QVERIFY(decoded(fixture.substr(0, 7)).terms.empty());
        QVERIFY(decoded('\x02' + fixture.substr(1)).terms.empty());
    }

    void histories_keepOnlyTheNewestTerms()
    {
        ObservedTerms observed;
        std::vector<LeaderTerm> stored;
        for (Term term = 1; term <= 100; ++term) {
            observed.heard(term, MemberId{1}, 5);
            stored = mergeTerms(stored, observed.all());
        }
        QCOMPARE(observed.all().size(), ObservedTerms::kTermsMax);
        QCOMPARE(stored.size(), LeaderHistory::kTermsMax);
        QCOMPARE(stored.back().term, 100U);
    }
};

QTEST_GUILESS_MAIN(LeadershipTest)
#include "tst_leadership.moc"
