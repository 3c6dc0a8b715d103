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
    MachineTable table{DoorRig::roster()};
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
        QCOMPARE(roster.version, DoorRig::roster().version + 1);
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
    void switch_thatAwaitsOnlyEdges_needsThemAndAMajority()
    {
        const auto switches = [](const std::vector<std::size_t>& upgraded) {
            Leader leader;
            for (std::size_t i = 0; i <= Leader::kLast; ++i)
                leader.hear(i, std::ranges::count(upgraded, i) > 0 ? kDataFormat : 3);
            return withUpgradedFormat(leader.table.roster(), leader.table.snapshot({}, kNow),
                                      Awaited::kEdges)
                .has_value();
        };
        QVERIFY(switches({0, 1}));
        QVERIFY(!switches({0, 2, 3}));
        QVERIFY(!switches({1, 2, 3}));
    }
    void oldMachine_beforeTheSwitch_isWelcome()
    {
        DoorRig rig;
        rig.comes("one", helloOf(0));
        QVERIFY(rig.refused.empty());
        QCOMPARE(rig.answer<Welcome>().term, DoorRig::kTerm);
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
