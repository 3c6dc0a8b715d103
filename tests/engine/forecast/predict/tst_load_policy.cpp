#include "engine/common/base/result.h"  // first: moc 6.4 cannot begin with <compare>, as ids.h does
#include "engine/forecast/predict/interval_policy.h"
#include "engine/forecast/predict/load_classifier.h"
#include "engine/forecast/predict/replay_budget.h"
#include "engine/forecast/predict/replay_guard.h"

#include <QTest>

using namespace foreshard;

class LoadPolicyTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void classify_withinTheMargin_keepsTheClass();
    void classify_beforeASecondHasPassed_keepsTheClass();
    void classify_firstTime_takesTheClassAtOnce();
    void classify_withScaledThresholds_usesThem();
    void classify_onAnIdleMachine_isWhatStandsOut();
    void decide_byClass_isTheClassInterval();
    void decide_whenOverridden_isTheOverride();
    void decide_whenFixed_isTheFixedInterval();
    void promise_whenLoadGrows_shortensTheInterval();
    void promise_forSeveralShards_isOfTheirNode();
    void target_countsRereadingFromTheOldestCheckpoint();
    void target_ofAnIdleSource_staysWithinItsRetention();
    void promise_whenIdle_isTheLongestInterval();
    void promise_whenOverloaded_saysItCannotBeKept();
    void promise_whenTheRestoreAloneBreaksIt_doesNotCheckpointInVain();
    void promise_whenCheckpointsAreDear_keepsToItsShareOfTheTime();
    void promise_ofBytes_limitsTheInterval();
};

void LoadPolicyTest::classify_withinTheMargin_keepsTheClass()
{
    LoadClassifier classifier;
    Instant now;
    QCOMPARE(classifier.classify({}, 690'000, 0, now), LoadClass::kMedium);
    now = now + 5s;
    QCOMPARE(classifier.classify({}, 740'000, 0, now), LoadClass::kMedium);
    QCOMPARE(classifier.classify({}, 760'000, 0, now), LoadClass::kHigh);
    now = now + 5s;
    QCOMPARE(classifier.classify({}, 660'000, 0, now), LoadClass::kHigh);
    QCOMPARE(classifier.classify({}, 640'000, 0, now), LoadClass::kMedium);
    now = now + 5s;
    QCOMPARE(classifier.classify({}, 310'000, 0, now), LoadClass::kMedium);
    QCOMPARE(classifier.classify({}, 290'000, 0, now), LoadClass::kLow);
    now = now + 5s;
    QCOMPARE(classifier.classify({}, 390'000, 0, now), LoadClass::kLow);
    QCOMPARE(classifier.classify({}, 900'000, 0, now), LoadClass::kHigh);
}

void LoadPolicyTest::classify_beforeASecondHasPassed_keepsTheClass()
{
    LoadClassifier classifier;
    Instant now;
    QCOMPARE(classifier.classify({}, 100'000, 0, now), LoadClass::kLow);
    QCOMPARE(classifier.classify({}, 900'000, 0, now + 999ms), LoadClass::kLow);
    QCOMPARE(classifier.classify({}, 900'000, 0, now + 1s), LoadClass::kHigh);
    QCOMPARE(classifier.classify({}, 0, 0, now + 1900ms), LoadClass::kHigh);
    QCOMPARE(classifier.classify({}, 0, 0, now + 2s), LoadClass::kLow);
}

void LoadPolicyTest::classify_firstTime_takesTheClassAtOnce()
{
    LoadClassifier classifier;
    QCOMPARE(classifier.classify(ShardId{1}, 700'000, 0, {}), LoadClass::kHigh);
    QCOMPARE(classifier.classify(ShardId{2}, 350'000, 0, {}), LoadClass::kMedium);
    QCOMPARE(classifier.classify(ShardId{3}, 349'000, 0, {}), LoadClass::kLow);
}

void LoadPolicyTest::classify_withScaledThresholds_usesThem()
{
    LoadClassifier classifier({.high = 175'000, .medium = 87'000, .margin = 12'000});
    QCOMPARE(classifier.classify({}, 180'000, 0, {}), LoadClass::kHigh);
}

void LoadPolicyTest::classify_onAnIdleMachine_isWhatStandsOut()
{
    LoadClassifier classifier;
    QCOMPARE(classifier.classify(ShardId{1}, 900, 2.2, {}), LoadClass::kHigh);
    QCOMPARE(classifier.classify(ShardId{2}, 600, 1.6, {}), LoadClass::kMedium);
    QCOMPARE(classifier.classify(ShardId{3}, 400, 1.1, {}), LoadClass::kLow);
    // Near a threshold the class stays.
    const Instant later = Instant{} + 10s;
    QCOMPARE(classifier.classify(ShardId{1}, 900, 1.9, later), LoadClass::kHigh);
    QCOMPARE(classifier.classify(ShardId{3}, 900, 1.25, later), LoadClass::kLow);
    QCOMPARE(classifier.classify(ShardId{3}, 700'000, 1.5, later), LoadClass::kMedium);
}

void LoadPolicyTest::decide_byClass_isTheClassInterval()
{
    const auto decide = [](LoadClass loadClass, Ppm predicted) {
        return decideInterval({}, {.loadClass = loadClass, .predicted = predicted});
    };
    QCOMPARE(decide(LoadClass::kHigh, 203'000).ms, 100U);
    QCOMPARE(decide(LoadClass::kHigh, 203'000).reason,
             std::string("high: predicted 20 % of a node"));
    QCOMPARE(decideInterval({}, {.predicted = 300, .apart = 3}).reason,
             std::string("low: predicted 0.03 % of a node, 3.0 times the mean shard"));
    // It stays high a little below the threshold, and says so.
    IntervalInputs near{.loadClass = LoadClass::kHigh, .predicted = 690'000};
    near.closeTo = LoadClassifier().bare(near.predicted, 0);
    QCOMPARE(decideInterval({}, near).reason,
             std::string("high: predicted 69 % of a node, close to medium"));
    QCOMPARE(decide(LoadClass::kMedium, 100'000).ms, 500U);
    QCOMPARE(decide(LoadClass::kLow, 10'000).ms, 1000U);
}

void LoadPolicyTest::decide_whenOverridden_isTheOverride()
{
    const auto decision =
        decideInterval({}, {.overrideMs = 250, .loadClass = LoadClass::kHigh});
    QCOMPARE(decision.ms, 250U);
    QVERIFY(decision.reason.find("override") != std::string::npos);
}

void LoadPolicyTest::decide_whenFixed_isTheFixedInterval()
{
    const auto decision = decideInterval({.kind = PolicyKind::kFixed, .fixedMs = 300}, {});
    QCOMPARE(decision.ms, 300U);
    QCOMPARE(decision.reason, std::string("fixed: 300 ms"));
}

// The promise of a second for a shard that shares its node with nobody, or with `others`.
struct NodeInputs {
    NodeAhead node;
    double load = 0;
    double others = 0;
    CheckpointCost cost;
};

NodeInputs inputsOf(double load, double others = 0, Nanos cost = 1ms)
{
    return {{.load = load + others, .restoreTime = 50ms}, load, others, {toSeconds(cost)}};
}

IntervalDecision decidePromise(const IntervalPolicySetting& policy, const NodeInputs& inputs)
{
    IntervalDecision own;
    IntervalDecision other;
    const std::vector<BudgetedShard> shards{{inputs.load, inputs.cost, 0, &own},
                                            {inputs.others, inputs.cost, 0, &other}};
    divideReplayBudget(policy, inputs.node, shards);
    return own;
}

void LoadPolicyTest::promise_whenLoadGrows_shortensTheInterval()
{
    // (0.8 - 0.075) * 0.5 - 0.5 * 0.075 = 0.325 s of work at half load: every 650 ms.
    const auto half = decidePromise({}, inputsOf(0.5));
    QVERIFY(half.ms == 649U || half.ms == 650U);
    QVERIFY(half.reachable);
    QVERIFY(decidePromise({}, inputsOf(0.3)).ms > half.ms);
    QVERIFY(decidePromise({}, inputsOf(0.6)).ms < half.ms);
}

void LoadPolicyTest::promise_forSeveralShards_isOfTheirNode()
{
    const auto busy = decidePromise({}, inputsOf(0.4, 0.1));
    const auto calm = decidePromise({}, inputsOf(0.1, 0.4));
    QVERIFY(busy.ms < calm.ms);
    // Together they have as much behind their checkpoints as one that does all of it.
    const double behind = 0.4 * busy.ms + 0.1 * calm.ms;
    QVERIFY(std::abs(behind - 325) < 2);
}

void LoadPolicyTest::target_countsRereadingFromTheOldestCheckpoint()
{
    IntervalDecision source;
    IntervalDecision busy;
    IntervalDecision large;
    IntervalDecision idle;
    const std::vector<BudgetedShard> shards{{0.001, {0.001, 0}, 0, &source, true},
                                            {0.05, {0.001, 0}, 0, &busy},
                                            {0.001, {0.001, 0.1}, 0, &large},
                                            {0, {0.001, 0}, 0, &idle}};
    IntervalPolicySetting policy;
    policy.backWithinMs = 5000;
    const NodeAhead node{.load = 0.052,
                         .restoreTime = 0s,
                         .longest = 10min,
                         .failover = 2s,
                         .logRereading = 0.01,
                         .sourceRereading = 0.1};

    divideReplayBudget(policy, node, shards);

    QVERIFY(source.ms < busy.ms && 10 * busy.ms < large.ms);
    QCOMPARE(idle.ms, large.ms);
    const double replayMs = 0.101 * source.ms + 0.05 * busy.ms + 0.011 * large.ms;
    const double recoveryMs = 2000 + replayMs / ReplayGuard::kIntervalFactor;
    QVERIFY2(recoveryMs > 3000 && recoveryMs < 4500, qPrintable(QString::number(recoveryMs)));
    QVERIFY(ReplayGuard::kEarliestShare * ReplayGuard::kIntervalFactor <= 1);

    policy.backWithinMs = 5010;
    divideReplayBudget(policy, node, shards);
    QVERIFY(large.reason.starts_with("recovery target 5.01 s"));

    // No guard shortens the intervals of an unreachable target, so they are not lengthened.
    policy.backWithinMs = 2000;
    divideReplayBudget(policy, node, shards);
    QVERIFY(!large.reachable && 0.101 * source.ms + 0.05 * busy.ms + 0.011 * large.ms <= 200);
}

void LoadPolicyTest::target_ofAnIdleSource_staysWithinItsRetention()
{
    IntervalDecision source;
    IntervalDecision other;
    const std::vector<BudgetedShard> shards{{0, {0.001, 0}, 0, &source, true},
                                            {0, {0.001, 0}, 0, &other}};

    divideReplayBudget({}, {.longest = 10min}, shards);

    QCOMPARE(source.ms, 180'000U);
    QCOMPARE(other.ms, 600'000U);
}

void LoadPolicyTest::promise_whenIdle_isTheLongestInterval()
{
    QCOMPARE(decidePromise({}, inputsOf(0)).ms, 10000U);
    QCOMPARE(decidePromise({}, inputsOf(0.001)).ms, 10000U);
    NodeInputs outputsWait = inputsOf(0.001);
    outputsWait.node.longest = 1s;
    QCOMPARE(decidePromise({}, outputsWait).ms, 1000U);
}

void LoadPolicyTest::promise_whenOverloaded_saysItCannotBeKept()
{
    // Its checkpoints are as close as its time allows, and it is back in time for now.
    QVERIFY(decidePromise({}, inputsOf(0.95)).reachable);
    NodeInputs behind = inputsOf(0.95);
    behind.node.queued = 1.2;
    const auto decision = decidePromise({}, behind);
    QVERIFY(!decision.reachable);
    QVERIFY(decision.ms >= 50U);
    QVERIFY(decision.reason.find("cannot be met") != std::string::npos);
}

void LoadPolicyTest::promise_whenTheRestoreAloneBreaksIt_doesNotCheckpointInVain()
{
    NodeInputs slow = inputsOf(0.01);
    slow.node.restoreTime = 5s;
    const auto decision = decidePromise({}, slow);
    QVERIFY(!decision.reachable);
    QVERIFY(decision.ms >= 1000U);
}

void LoadPolicyTest::promise_whenCheckpointsAreDear_keepsToItsShareOfTheTime()
{
    // 100 ms each and at most a tenth of the time: one a second, whatever was promised.
    const auto decision = decidePromise({}, inputsOf(0.7, 0, 100ms));
    QVERIFY(decision.ms >= 999U);
    QVERIFY(decision.reason.find("too much of the node's time") != std::string::npos);
    QVERIFY(!decidePromise({}, inputsOf(0.7, 0, 200ms)).reachable);
}

void LoadPolicyTest::promise_ofBytes_limitsTheInterval()
{
    NodeInputs inputs = inputsOf(0.01);
    inputs.node.bytesPerSecond = 1e6;
    IntervalPolicySetting policy;
    policy.bufferedBytesMax = 500'000;
    QCOMPARE(decidePromise(policy, inputs).ms, 500U);
}

QTEST_GUILESS_MAIN(LoadPolicyTest)
#include "tst_load_policy.moc"
