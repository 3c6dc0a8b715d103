#include "engine/simulation/rehearsal.h"
#include "tests/support/thorough.h"

#include <QtTest>

using namespace foreshard;

namespace {

constexpr NodeId kFull{0};
constexpr NodeId kFree{1};

// Node 0 has more to do than it can, and node 1 hardly anything.
RecordedLoads loadsOf(std::size_t seconds)
{
    RecordedLoads recorded;
    recorded.nodes = 2;
    for (std::size_t second = 0; second < seconds; ++second)
        recorded.seconds.push_back(
            {{ShardId{0}, {kFull, 0.7}}, {ShardId{1}, {kFull, 0.4}}, {ShardId{2}, {kFree, 0.1}}});
    return recorded;
}

// Long enough for a plan, which starts after two seconds, to show in the mean load.
std::size_t planSeconds() { return test::repeats(15U, 30U); }

Rehearsed played(const RecordedLoads& recorded, const std::vector<CommandBody>& commands)
{
    const Result<Rehearsed> result = rehearse(recorded, commands);
    if (!result.ok()) qWarning("%s", result.error().message.c_str());
    return result.ok() ? *result : Rehearsed{};
}

}  // namespace

class RehearsalTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void withoutAPlan_itIsAsItWas()
    {
        const Rehearsed was = played(loadsOf(30), {});
        QVERIFY(std::abs(was.nodes.at(kFull).mean - 1.1) < 0.01);
        QVERIFY(std::abs(was.nodes.at(kFree).most - 0.1) < 0.01);
        QCOMPARE(was.fullSeconds, 30.0);
        // A tenth of a second more each second.
        QVERIFY2(was.waitMost > 2.5 && was.waitMost < 4, qPrintable(QString::number(was.waitMost)));
    }

    void aMove_takesTheLoadAway()
    {
        const Rehearsed with = played(loadsOf(30), {MoveCommand{{ShardId{1}}, kFree}});
        QVERIFY(with.nodes.at(kFull).mean < 0.75);
        QVERIFY(with.nodes.at(kFree).mean > 0.45);
        QVERIFY(with.fullSeconds <= 4);
        QVERIFY2(with.waitP99 < 0.6, qPrintable(QString::number(with.waitP99)));
        QCOMPARE(with.plans.size(), 1U);
    }

    void aSplit_givesHalfAway_andAMergeBringsTogether()
    {
        const Rehearsed split = played(loadsOf(planSeconds()), {SplitCommand{ShardId{0}, kFree}});
        QVERIFY(split.nodes.at(kFree).mean > 0.25);
        const Rehearsed merged =
            played(loadsOf(planSeconds()), {MergeCommand{ShardId{2}, ShardId{1}}});
        QVERIFY(merged.nodes.at(kFree).mean > 0.4);
    }

    void aBusyKey_isDealtOut()
    {
        RecordedLoads recorded = loadsOf(planSeconds());
        for (auto& second : recorded.seconds) {
            second.at(ShardId{0}).hottestKey = "acme";
            second.at(ShardId{0}).hottestShare = 0.9;
        }
        const Rehearsed with = played(recorded, {IsolateCommand{"acme", kFree, 2}});
        QVERIFY(with.nodes.at(kFull).mean < 0.95);
        QVERIFY(with.plans.front().reason.find("'acme'") != std::string::npos);
    }

    void whatMovedBackThen_movesAgain_unlessThePlanNamesIt()
    {
        RecordedLoads recorded = loadsOf(planSeconds());
        for (std::size_t second = 10; second < planSeconds(); ++second)
            recorded.seconds[second].at(ShardId{1}).node = kFree;
        const double full = played(recorded, {}).fullSeconds;
        QVERIFY2(full >= 10 && full <= 13, qPrintable(QString::number(full)));
        const Rehearsed with = played(recorded, {MoveCommand{{ShardId{1}}, kFull}});
        QCOMPARE(with.fullSeconds, static_cast<double>(planSeconds()));
    }

    void aDrill_hasItsCard()
    {
        RecordedLoads recorded = loadsOf(10);
        for (auto& second : recorded.seconds)
            second.at(ShardId{0}).load = 0.2;
        recorded.policy.kind = PolicyKind::kPromise;
        const Rehearsed with = played(recorded, {DrillCommand{DrillKind::kKillNode, kFull}});
        QCOMPARE(with.drills.size(), 1U);
        const DrillSnapshot& card = with.drills.front();
        QVERIFY2(card.over && card.shards == 2 && card.framesLost == 0, describe(card).c_str());
        QVERIFY2(card.totalMs > 0 && card.totalMs < 1000, describe(card).c_str());
    }

    void whatControlRefuses_isRefusedHere()
    {
        QVERIFY(!rehearse(loadsOf(5), {MoveCommand{{ShardId{9}}, kFree}}).ok());
        QVERIFY(!rehearse(loadsOf(5), {MoveCommand{{ShardId{0}}, NodeId{9}}}).ok());
        QCOMPARE(rehearse({}, {}).error().code, Errc::kInvalid);
    }

    void theSameTwice_isTheSame()
    {
        const std::vector<CommandBody> plan{RebalanceCommand{}};
        const Rehearsed first = played(loadsOf(10), plan);
        QCOMPARE(played(loadsOf(10), plan).waitP99, first.waitP99);
        QVERIFY(first.fullSeconds < 5);
    }
};

QTEST_GUILESS_MAIN(RehearsalTest)
#include "tst_rehearsal.moc"
