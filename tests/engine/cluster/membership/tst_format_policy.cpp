// When a cluster switches its data format, and whom it refuses afterwards.
#include "engine/cluster/membership/format_policy.h"
#include "engine/common/model/data_directory.h"
#include "tests/support/door_rig.h"

#include <QTest>

namespace foreshard {
namespace {

using test::DoorRig;

constexpr Instant kNow{1'000'000'000};

Hello helloOf(std::uint32_t format)
{
    Hello hello;
    hello.process = 1;
    hello.dataFormat = format;
    return hello;
}

Roster rosterOfFormat(std::uint32_t format)
{
    Roster roster = DoorRig::roster();
    roster.dataFormat = format;
    ++roster.version;
    return roster;
}

// A leader's view of a format 2 cluster.
struct Leader {
    void hear(std::size_t index, std::uint32_t format, Instant at = kNow)
    {
        const Machine& machine = table.roster().machines.at(index);
        table.reads(machine, format);
        table.heard(machine, "way", helloOf(format), at);
    }
    void hearAllButTheLast()
    {
        for (std::size_t index = 0; index < kLast; ++index)
            hear(index, kDataFormat);
    }
    std::optional<Roster> decide() const
    {
        return withUpgradedFormat(table.roster(), table.snapshot({}, kNow));
    }

    static constexpr std::size_t kLast = 3;
    MachineTable table{rosterOfFormat(0)};
};

Roster switchedRoster()
{
    Leader leader;
    leader.hearAllButTheLast();
    leader.hear(Leader::kLast, kDataFormat);
    return leader.decide().value();
}

}  // namespace

class FormatPolicyTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void cluster_whoseMachinesAllReadTheFormat_switchesWithoutRestartingTheEngine()
    {
        const Roster roster = switchedRoster();
        QCOMPARE(roster.dataFormat, kDataFormat);
        QCOMPARE(roster.version, rosterOfFormat(0).version + 1);
        QCOMPARE(roster.settings, DoorRig::roster().settings);
    }
    void cluster_withAnOldOrUnheardOrSilentMachine_doesNotSwitch()
    {
        Leader leader;
        leader.hearAllButTheLast();
        QVERIFY(!leader.decide());
        leader.hear(Leader::kLast, 0);
        QVERIFY(!leader.decide());
        QCOMPARE(leader.table.snapshot({}, kNow).back().dataFormat, 2U);
        leader.hear(Leader::kLast, kDataFormat, Instant{1});
        QVERIFY(!leader.decide());
    }
    void machine_thatJoinedAfterTheLastSnapshot_preventsTheSwitch()
    {
        Leader leader;
        leader.hearAllButTheLast();
        std::vector<MachineSnapshot> stale = leader.table.snapshot({}, kNow);
        stale.pop_back();
        QVERIFY(!withUpgradedFormat(leader.table.roster(), stale));
    }
    void switch_survivesEncodingAndLaterChanges_andReachesEveryMachine()
    {
        const Roster stored = decodeRoster(encodeRoster(switchedRoster())).value();
        const Roster later = changed(stored, stored.machines[0].key, LeaveAsked{"two"}, 0).value();
        QCOMPARE(later.dataFormat, kDataFormat);
        QCOMPARE(seenBy(later, machineNamed(later, "one")).dataFormat, kDataFormat);
        Leader next;
        next.hearAllButTheLast();
        QVERIFY(next.table.adopt(later));
        QVERIFY(!next.decide());
    }
    void newCluster_writesTheNewestFormat()
    {
        Machine first = DoorRig::roster().machines.front();
        first.address = "127.0.0.1:7400";
        QCOMPARE(founded({}, first).value().dataFormat, kDataFormat);
    }
    void previousProgram_beforeTheSwitch_isWelcome()
    {
        DoorRig rig;
        rig.door->adopt(rosterOfFormat(kPreviousDataFormat));
        rig.comes("one", helloOf(kPreviousDataFormat));
        QVERIFY(rig.refused.empty());
        QCOMPARE(rig.answer<Welcome>().term, DoorRig::kTerm);
        QVERIFY(checkIsConverted(rig.door->roster()).ok());
    }
    void previousProgram_inAnUndividedCluster_isToldToStopTheCluster()
    {
        Roster roster = rosterOfFormat(kPreviousDataFormat);
        roster.partitions = 0;
        QVERIFY(awaitsConversion(roster));
        QVERIFY(checkReadsFormat(roster, "one", kDataFormat).ok());
        const Status refused = checkReadsFormat(roster, "one", kPreviousDataFormat);
        QVERIFY(!refused.ok() && refused.error().message.contains("stop every machine"));
        roster.dataFormat = kDataFormat;
        QVERIFY(awaitsConversion(roster));
    }
    void olderProgram_inAClusterOfItsFormat_isToldToStopTheCluster()
    {
        for (const std::uint32_t format : {0U, 3U, 4U}) {
            DoorRig rig;
            rig.door->adopt(rosterOfFormat(format));
            rig.comes("one", helloOf(format));
            QVERIFY(rig.sent.empty());
            QVERIFY(rig.refused.at(0).contains("too old to run beside this version: stop every"));
            QVERIFY(!checkIsConverted(rig.door->roster()).ok());
        }
    }
    void olderLeader_thatSendsNoHello_isReportedAndNotFollowed()
    {
        DoorRig rig;
        Roster roster = rosterOfFormat(4);
        rig.door->adopt(roster);
        rig.door->lead(0);
        rig.comes("voter", Welcome{{}, {}, DoorRig::kTerm, 1});
        QVERIFY(rig.refused.at(0).starts_with("voter leads the cluster with an older program"));
        rig.comes("voter", Carried{kCoordinator, "agent/edge", {}, Bytes("order")});
        QVERIFY(rig.sent.empty());
    }
    void clusterThatAwaitsItsConversion_takesVotesOnlyFromThisVersion()
    {
        DoorRig rig;
        rig.door->adopt(rosterOfFormat(4));
        const Carried vote{"raft/1", "raft/0", {}, encodeRaftMessage({})};
        for (const std::uint32_t format : {kPreviousDataFormat, kDataFormat}) {
            rig.comes("voter", helloOf(format));
            rig.comes("voter", vote);
            QCOMPARE(rig.sent.empty(), format != kDataFormat);
        }
    }
    void conversion_namesTheMachinesThatItAwaits()
    {
        Leader leader;
        const auto warning = [&leader] {
            return conversionWarning(leader.table.roster(), leader.table.snapshot({}, kNow));
        };
        leader.hearAllButTheLast();
        QVERIFY(warning().contains("upgrade and start two, or remove"));
        leader.hear(Leader::kLast, kDataFormat);
        QVERIFY(warning().empty());
    }
    void oldMachine_afterTheSwitch_isRefusedUntilItIsUpgraded()
    {
        DoorRig rig;
        rig.door->adopt(switchedRoster());
        const Carried vote{"raft/1", "raft/0", {}, encodeRaftMessage({})};
        for (const MachineBody& body : {MachineBody(helloOf(0)), MachineBody(vote)}) {
            rig.comes("voter", body);
            QVERIFY(rig.sent.empty());
        }
        QCOMPARE(rig.refused.size(), 2U);
        QCOMPARE(rig.refused.back(),
                 std::string("voter cannot take part in the cluster: its program reads data "
                             "formats up to 2, and the cluster writes format 6: upgrade foreshard "
                             "on that machine"));
        rig.comes("voter", helloOf(kDataFormat));
        rig.comes("voter", vote);
        QCOMPARE(rig.sent.size(), 1U);
        QCOMPARE(rig.refused.size(), 2U);
    }
};

}  // namespace foreshard

QTEST_GUILESS_MAIN(foreshard::FormatPolicyTest)
#include "tst_format_policy.moc"
