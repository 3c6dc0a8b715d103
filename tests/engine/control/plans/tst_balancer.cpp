#include "engine/control/plans/balancer.h"
#include "engine/common/model/scaling/release_command.h"
#include "engine/control/plans/shard_pins.h"
#include "tests/engine/control/control_stage.h"

#include <QtTest>

using namespace foreshard;
using namespace foreshard::test;
using namespace std::chrono_literals;

namespace {

constexpr std::uint32_t kShards = 6;  // the even ones are on node 0

// Two nodes, and a stream that goes on for as long as a test wants.
struct Rig : ControlStage {
    explicit Rig(BalanceMode mode = BalanceMode::kAuto)
        : ControlStage(kShards), balancer(view, loads, planner, ownership, mode)
    {
        for (const NodeId node : {kNode, kOther})
            nodes.noteUp(report(node, 3), 1);
    }

    // Lets 100 ms pass again and again, and returns the first thing that it asks for.
    std::optional<Command> run(Nanos span, const std::function<void()>& change = {})
    {
        for (const Instant end = now + span; now < end;) {
            now = now + 100ms;
            if (change) change();
            for (const NodeId node : {kNode, kOther})
                if (node != silent) nodes.heard(heard(node), now);
            ownership.step(now, effects);
            if (!frozen) tick();
            if (auto asked = balancer.step(now, false, effects)) return asked;
        }
        return std::nullopt;
    }
    void tick()
    {
        EdgeReport report;
        report.tick = edge.report().tick + 1;
        std::map<ShardId, NodeId> owners;
        for (const auto& [id, owner] : assignment.shards) {
            EdgeShardReport entry;
            entry.tick.shard = id;
            entry.tick.records = 100;
            entry.tick.actual = load[id];
            entry.tick.backlog = backlog[id];
            entry.lastN = 3;
            entry.hottestSlotPpm = hottest;
            entry.hottestKey = key;
            entry.hottestSlot = 5;
            report.shards.push_back(entry);
            owners[id] = owner.node;
        }
        Effects news;
        FS_CHECK(edge.heard(report, news));
        loads.onEdgeReport(report, owners, now);
        loads.decide(assignment, now);
    }
    void commit(const Command& command)
    {
        const auto& plan = std::get<PlanCommand>(command.body);
        for (const PlanStep& step : plan.steps)
            if (step.kind == PlanStepKind::kMove)
                setOwner(step.shard, step.to, Epoch{epochOf(step.shard).value + 1});
        noteMade(command);
    }
    // The shard's standby is as far as its owner.
    void follow(ShardId shard)
    {
        assignment.shards.at(shard).standby = StandbyWish::kOn;
        followed.insert(shard);
    }
    NodeReport heard(NodeId node) const
    {
        NodeReport heard = report(node, 3);
        for (const ShardId shard : followed) {
            if (assignment.shards.at(shard).node == node) continue;
            NodeShardReport entry;
            entry.shard = shard;
            entry.epoch = epochOf(shard);
            entry.state = ShardState::kLive;
            entry.applied = 3;
            heard.followers.push_back(entry);
        }
        return heard;
    }
    ProposalSnapshot last() const { return all<NoteProposal>(effects).back().proposal; }
    void noteMade(const Command& command)
    {
        PlanRecord record;
        record.index = ++assignment.version;
        record.actor = command.actor;
        assignment.plans.push_back(record);
    }

    LoadTracker loads{{2, kShards, 0}};
    MoveBudget budget{0};
    Planner planner{view, loads, budget};
    OwnershipCore ownership{view, loads, true};
    Balancer balancer;
    Effects effects;
    Instant now = kNow;
    std::map<ShardId, Ppm> load;
    std::map<ShardId, Ppm> backlog;
    std::set<ShardId> followed;
    std::uint32_t hottest = 0;
    Bytes key;
    NodeId silent{99};
    bool frozen = false;  // the edge says nothing new
};

}  // namespace

class BalancerTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void shardsThatAnOperatorHasMoved_stayUntilTheyAreReleased()
    {
        Rig rig;
        const auto carryOut = [&rig](const MoveCommand& move, Effect outcome) {
            BlobStore blobs(rig.known);
            Effects effects;
            effects.add(std::move(outcome));
            updatePins({.body = move}, rig.assignment, 0, blobs, effects);
            for (const WriteBlob& blob : all<WriteBlob>(effects))
                rig.known.blobs[blob.key] = blob.value;
        };
        for (const ShardId shard : {ShardId{0}, ShardId{2}, ShardId{4}}) {
            rig.load[shard] = 300'000;
            ProposeAssignment plan;
            plan.entry.steps = {{PlanStepKind::kMove, shard, kNode}};
            carryOut({{shard}, kNode}, plan);
        }
        QVERIFY(!rig.run(10s).has_value());

        CommandReply reply;
        reply.ok = true;
        carryOut(releaseCommand(), Send{"client", reply});
        QVERIFY(rig.run(10s).has_value());
    }

    void shardThatIsAwayForTooLong_getsAStandby_andGivesItBack()
    {
        Rig rig;
        rig.assignment.policy.kind = PolicyKind::kPromise;
        rig.assignment.policy.backWithinMs = 20;  // restores alone take longer
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        const auto& command = std::get<StandbyCommand>(asked->body);
        QCOMPARE(command.standby, StandbyWish::kOn);
        QVERIFY(rig.last().awayMs >= 20);
        QVERIFY(rig.last().awayAfterMs < 20);
        QCOMPARE(rig.last().command, "standby " + std::to_string(command.shard.value) + " on");

        // Each of the others needs one, too.
        static_cast<void>(rig.effects.take());
        rig.follow(command.shard);
        while (const auto more = rig.run(5s))
            rig.follow(std::get<StandbyCommand>(more->body).shard);
        QCOMPARE(rig.followed.size(), std::size_t{kShards});
        const std::vector<NoteProposal> noted = all<NoteProposal>(rig.effects);
        QCOMPARE(std::count_if(noted.begin(), noted.end(),
                               [](const NoteProposal& one) {
                                   return one.proposal.state == ProposalState::kGood;
                               }),
                 std::ptrdiff_t{kShards});

        rig.assignment.policy.backWithinMs = 1000;
        const auto back = rig.run(StandbyAdvice::kIdleFor + 10s);
        QVERIFY(back.has_value());
        QCOMPARE(std::get<StandbyCommand>(back->body).standby, StandbyWish::kAuto);
    }

    void standbyThatWouldFillAnotherNode_isNotProposed()
    {
        Rig rig;
        rig.assignment.policy.kind = PolicyKind::kPromise;
        rig.assignment.policy.backWithinMs = 20;
        for (std::uint32_t id = 0; id < kShards; ++id)
            rig.load[ShardId{id}] = 230'000;
        QVERIFY(!rig.run(10s));
    }

    void fullNode_isRelieved_andThePlanJudged()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 300'000}, {ShardId{2}, 300'000}, {ShardId{4}, 300'000}};
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        QCOMPARE(asked->actor, std::string("planner"));
        rig.commit(*asked);
        static_cast<void>(rig.effects.take());
        QVERIFY(!rig.run(6s));
        QVERIFY(says(rig.effects, "without the plan it would be at 90 %"));
    }

    void shardThatIsTooMuchForANode_isSplit()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 900'000}};
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        const auto& steps = std::get<PlanCommand>(asked->body).steps;
        QCOMPARE(steps.size(), std::size_t{1});
        QCOMPARE(steps.front().kind, PlanStepKind::kSplit);
        QCOMPARE(steps.front().to, kOther);
    }

    void oneKey_isDealtOut_ifItIsKnown()
    {
        Rig rig;
        rig.hottest = 900'000;
        rig.load = {{ShardId{0}, 900'000}};
        QVERIFY(!rig.run(10s));
        rig.key = "C-1017";
        const auto asked = rig.run(10s);
        QVERIFY(asked.has_value());
        const auto& isolate = std::get<IsolateCommand>(asked->body);
        QCOMPARE(isolate.key, std::string("C-1017"));
        QCOMPARE(isolate.over, 2U);
        QCOMPARE(rig.last().key, isolate.key);
        QCOMPARE(rig.last().over, 2U);
        QCOMPARE(rig.last().shard, ShardId{0});
    }

    void hotKey_ofASqlJob_getsItsOwnShard()
    {
        Rig rig;
        rig.assignment.stages = rig.assignment.shards.at(ShardId{0}).stage = 1;
        rig.hottest = 720'000;
        rig.key = "big,7";
        rig.load = {{ShardId{0}, 950'000}};
        const auto asked = rig.run(10s);
        QVERIFY(asked.has_value());
        const PlanStep step{PlanStepKind::kSplit, ShardId{0}, kOther, {{5, 6}}};
        QVERIFY(std::get<PlanCommand>(asked->body).steps == std::vector{step});
        QCOMPARE(rig.last().command, "isolate 'big,7' --stage 1");
    }

    void propose_saysItOnce_andAsksForNothing()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(30s));
        QVERIFY(says(rig.effects, "`balance auto`"));
        QCOMPARE(all<Say>(rig.effects).size(), std::size_t{1});
        QCOMPARE(rig.last().state, ProposalState::kOpen);
        QCOMPARE(rig.last().steps.size(), std::size_t{1});
        QVERIFY(rig.last().idle >= 890'000);
        QVERIFY(rig.last().forecast.steps > 0);
    }

    void proposal_forGrowingLoads_keepsItsFiguresAndIsReplaced()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        const ProposalSnapshot first = rig.last();
        rig.load = {{ShardId{0}, 700'000}, {ShardId{2}, 700'000}};
        QVERIFY(!rig.run(10s));
        const ProposalSnapshot closed = all<NoteProposal>(rig.effects).at(1).proposal;
        QCOMPARE(closed.id, first.id);
        QVERIFY(closed.withdrawn);
        QCOMPARE(closed.need, first.need);
        QCOMPARE(closed.idle, first.idle);
        QCOMPARE(closed.after, first.after);
        QVERIFY(!rig.balancer.open(first.id).ok());
        QCOMPARE(rig.last().state, ProposalState::kOpen);
        QVERIFY(rig.last().idle > first.idle + 200'000);
    }

    void proposal_withSlightlyDifferentLoads_staysOpenUntilItExpires()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        rig.load = {{ShardId{0}, 500'000}, {ShardId{2}, 480'000}};
        QVERIFY(!rig.run(50s));
        QCOMPARE(all<NoteProposal>(rig.effects).size(), std::size_t{1});
        QVERIFY(!rig.run(15s));
        const ProposalSnapshot closed = all<NoteProposal>(rig.effects).at(1).proposal;
        QCOMPARE(closed.state, ProposalState::kPassed);
        QVERIFY(!closed.withdrawn);
    }

    void proposal_duringAnotherPlanOrAFailure_isWithdrawn()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        rig.noteMade({});
        QVERIFY(!rig.balancer.step(rig.now, true, rig.effects));
        QVERIFY(rig.last().withdrawn);
        QVERIFY(!rig.run(5s));
        QCOMPARE(rig.last().state, ProposalState::kOpen);
        rig.silent = kOther;
        QVERIFY(!rig.run(5s));
        QVERIFY(rig.last().withdrawn);
    }

    void proposal_thatCountsBacklog_saysSo()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 250'000}, {ShardId{2}, 250'000}};
        rig.backlog = {{ShardId{0}, 5 * kOneNode}, {ShardId{2}, 5 * kOneNode}};
        QVERIFY(!rig.run(5s));
        QVERIFY(says(rig.effects, "is backlog"));
    }

    void acceptedProposal_isJudged()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        QVERIFY(!rig.balancer.open(2).ok());
        const Result<CommandBody> plan = rig.balancer.open(1);
        QVERIFY(plan.ok());
        rig.balancer.answered(rig.now, true, "somebody", rig.effects);
        QVERIFY(!rig.balancer.open(0).ok());
        Command command;
        command.actor = "somebody";
        command.body = *plan;
        rig.commit(command);
        QVERIFY(!rig.run(8s));
        QCOMPARE(rig.last().state, ProposalState::kGood);
        QVERIFY(rig.last().has < 500'000);
        QVERIFY(rig.last().without > 850'000);
    }

    void rejectedProposal_hasAVerdict_andIsNotMadeAtOnceAgain()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        rig.balancer.answered(rig.now, false, "somebody", rig.effects);
        QCOMPARE(rig.last().state, ProposalState::kRejected);
        QVERIFY(!rig.last().verdict.empty());
        QVERIFY(!rig.run(30s));
        QCOMPARE(rig.last().id, std::uint64_t{1});
        QVERIFY(!rig.run(40s));
        QCOMPARE(rig.last().id, std::uint64_t{2});
    }

    void proposalThatNobodyAnswers_endsWithTheNeed()
    {
        Rig rig(BalanceMode::kPropose);
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(5s));
        rig.load = {{ShardId{0}, 100'000}, {ShardId{2}, 100'000}};
        QVERIFY(!rig.run(1s));
        QCOMPARE(rig.last().state, ProposalState::kOpen);  // a short dip is tolerated
        QVERIFY(!rig.run(4s));
        QVERIFY(rig.last().withdrawn);
        QCOMPARE(rig.last().state, ProposalState::kPassed);
        QVERIFY(rig.last().has < 400'000);
        QVERIFY(
            rig.last().verdict.ends_with(std::to_string((rig.last().has + 5000) / 10'000) + " %"));
    }

    void whatItHasSplit_isMerged_whenNothingWasBusyForLong()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 900'000}};
        const auto split = rig.run(5s);
        QVERIFY(split.has_value());
        rig.noteMade(*split);
        ShardAssignment born = rig.assignment.shards.at(ShardId{1});
        born.shard = ShardId{6};
        born.parent.shard = ShardId{0};
        rig.assignment.shards[born.shard] = born;
        for (std::uint64_t copy = 0; copy < kBirthCopies; ++copy)
            rig.list(born.shard, 3 + copy, 100 + copy);
        rig.load = {{ShardId{0}, 400'000}, {ShardId{6}, 400'000}};
        QVERIFY(!rig.run(10min));  // it is of use
        rig.load = {{ShardId{0}, 100'000}, {ShardId{6}, 100'000}};
        QVERIFY(!rig.run(Balancer::kIdleFor - 1s));
        const auto merge = rig.run(5s);
        QVERIFY(merge.has_value());
        const PlanStep step = std::get<PlanCommand>(merge->body).steps.front();
        QCOMPARE(step.kind, PlanStepKind::kMerge);
        QCOMPARE(step.shard, ShardId{0});
        QCOMPARE(step.ends, ShardId{6});
    }

    void loadThatFlapsAtTheBorder_movesNothing()
    {
        Rig rig;
        int ticks = 0;
        const auto asked = rig.run(60s, [&] {
            const Ppm half = ++ticks / 10 % 2 == 0 ? 430'000 : 250'000;
            rig.load = {{ShardId{0}, half}, {ShardId{2}, half}};
        });
        QVERIFY(!asked);
    }

    void zeros_moveNothing()
    {
        Rig rig;
        QVERIFY(!rig.run(10s));
    }

    void frozenFigures_moveNothing()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(500ms));
        rig.frozen = true;
        QVERIFY(!rig.run(30s));
    }

    void clockThatJumps_movesNothing()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.run(1s));
        // The machine slept for an hour: what is known is as old, and the need has not lasted.
        rig.now = rig.now + 1h;
        rig.tick();
        QVERIFY(!rig.balancer.step(rig.now, false, rig.effects));
        rig.silent = kOther;
        QVERIFY(!rig.run(5s));
    }

    void nodeWhoseFiguresAreMissing_stopsEveryDecision()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        rig.silent = kOther;
        QVERIFY(!rig.run(30s));
        rig.silent = NodeId{99};
        QVERIFY(rig.run(5s));
    }

    void whatSplitsHaveMade_countsForTheShardThatItWas()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 900'000}};
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        // The new shard was split in turn, and each part is on the other node by now.
        rig.noteMade(*asked);
        rig.load = {{ShardId{0}, 300'000}};
        ShardId parent{0};
        for (const ShardId born : {ShardId{6}, ShardId{7}}) {
            ShardAssignment shard = rig.assignment.shards.at(ShardId{1});
            shard.shard = born;
            shard.parent.shard = parent;
            rig.assignment.shards[born] = shard;
            rig.load[born] = 300'000;
            for (std::uint64_t copy = 0; copy < kBirthCopies; ++copy)
                rig.list(born, 3 + copy, 2 * born.value + copy);
            parent = born;
        }
        static_cast<void>(rig.effects.take());
        QVERIFY(!rig.run(8s));
        QVERIFY(says(rig.effects, "without the plan it would be at 90 %"));
    }

    void plansInVain_endWithProposals()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        std::size_t plans = 0;
        const Instant began = rig.now;
        for (; const auto asked = rig.run(10min); ++plans)
            rig.noteMade(*asked);  // and nothing changes
        QVERIFY(plans >= PlanTrust::kVainMax && plans < PlanTrust::kVainMax + 5);
        QVERIFY(rig.now - began > 10min + 15s + 30s + 60s + 120s);  // each rests longer
        QCOMPARE(rig.balancer.mode(), BalanceMode::kPropose);
        QVERIFY(says(rig.effects, "consecutive plans were ineffective"));
    }

    void overloadedNode_getsPlansWithoutBackOff()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 600'000}, {ShardId{2}, 600'000}};
        for (std::uint32_t plan = 0; plan < 3 * PlanTrust::kVainMax; ++plan) {
            const auto asked = rig.run(Balancer::kStays + 5s);
            QVERIFY(asked);
            rig.noteMade(*asked);
        }
        QCOMPARE(rig.balancer.mode(), BalanceMode::kAuto);
    }

    void planThatSomebodyUndoes_isNotInVain()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        rig.noteMade(*asked);
        PlanRecord undo;
        undo.undoes = rig.assignment.version;
        undo.index = ++rig.assignment.version;
        rig.assignment.plans.push_back(undo);
        rig.run(8s);
        QVERIFY(says(rig.effects, "requests"));
        QVERIFY(!says(rig.effects, "ineffective"));
    }

    void refusedPlans_endWithProposals()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        for (std::uint32_t i = 0; i < PlanTrust::kRefusedMax; ++i)
            QVERIFY(rig.run(60s));
        while (rig.run(60s)) {  // what was asked for before the first verdict
        }
        QCOMPARE(rig.balancer.mode(), BalanceMode::kPropose);
        QVERIFY(says(rig.effects, "consecutive plans were refused"));
    }

    void shardThatWasMoved_stays()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        const auto asked = rig.run(5s);
        QVERIFY(asked.has_value());
        rig.commit(*asked);
        const ShardId moved = std::get<PlanCommand>(asked->body).steps.front().shard;
        // Now the other node is too full, with that shard and those that it had.
        rig.load = {{moved, 450'000}, {ShardId{1}, 200'000}, {ShardId{3}, 200'000}};
        const auto next = rig.run(10s);
        QVERIFY(next.has_value());
        for (const PlanStep& step : std::get<PlanCommand>(next->body).steps)
            QVERIFY(step.shard != moved);
    }

    void rests_behindEveryPlan()
    {
        Rig rig;
        rig.load = {{ShardId{0}, 450'000}, {ShardId{2}, 450'000}};
        QVERIFY(!rig.balancer.step(rig.now, true, rig.effects));  // somebody's plan runs
        QVERIFY(!rig.run(PlanTrust::kRest - 1s));
        QVERIFY(rig.run(5s));
    }
};

QTEST_GUILESS_MAIN(BalancerTest)
#include "tst_balancer.moc"
