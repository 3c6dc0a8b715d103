// The steps by which a roster passes to its next generation.
#include "engine/cluster/membership/generation_change.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/wire/cluster_codec.h"

#include <QTest>

namespace foreshard {
namespace {

constexpr std::uint64_t kNextGeneration = 77;

GenerationAsked stepTo(GenerationStep step, std::uint64_t generation = kNextGeneration)
{
    return {0, {step, generation, 4, 99}, step == GenerationStep::kSwitched ? "new" : "old"};
}

Roster preparedRoster()
{
    Roster roster;
    roster.cluster = 11;
    roster.partitions = 2;
    roster.settings = "old";
    FS_CHECK(changeGeneration(roster, stepTo(GenerationStep::kPreparing)).ok());
    return roster;
}

}  // namespace

class GenerationChangeTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void switch_replacesTheJob_andDescribesThePreviousGeneration()
    {
        Roster roster = preparedRoster();
        QVERIFY(changeGeneration(roster, stepTo(GenerationStep::kSwitched)).ok());
        QCOMPARE(storageOf(roster), kNextGeneration);
        QVERIFY(roster.partitions == 4 && roster.settings == "new" && roster.runStream == 99);
        const GenerationChange previous{GenerationStep::kSwitched, 11, 2, partitionStream(11, 0)};
        QVERIFY(roster.change == previous);
        QVERIFY(decodeRoster(encodeRoster(roster)).value() == roster);
    }

    void switch_afterTheChangeWasAbandoned_isRefused()
    {
        Roster roster = preparedRoster();
        for (const GenerationStep step : {GenerationStep::kAbandoned, GenerationStep::kNone}) {
            QVERIFY(changeGeneration(roster, stepTo(step)).ok());
            QCOMPARE(roster.change.step, step);
            QCOMPARE(changeGeneration(roster, stepTo(GenerationStep::kSwitched)).error().code,
                     Errc::kStale);
            QVERIFY(roster.generation == 0 && roster.partitions == 2);
        }
    }

    void lateRequests_afterTheSwitch_changeNothing()
    {
        Roster roster = preparedRoster();
        QVERIFY(changeGeneration(roster, stepTo(GenerationStep::kSwitched)).ok());
        const Roster switched = roster;
        QVERIFY(changeGeneration(roster, stepTo(GenerationStep::kAbandoned)).ok());
        QVERIFY(changeGeneration(roster, stepTo(GenerationStep::kSwitched)).ok());
        QCOMPARE(changeGeneration(roster, stepTo(GenerationStep::kPreparing, 79)).error().code,
                 Errc::kStale);
        QVERIFY(roster == switched);
    }

    void preparedChange_excludesAnotherChange_andNewSettings()
    {
        Roster roster = preparedRoster();
        QCOMPARE(changeGeneration(roster, stepTo(GenerationStep::kPreparing, 79)).error().code,
                 Errc::kBusy);
        QCOMPARE(checkNoChangeIsPrepared(roster).error().code, Errc::kBusy);
    }
};

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::GenerationChangeTest)
#include "tst_generation_change.moc"
