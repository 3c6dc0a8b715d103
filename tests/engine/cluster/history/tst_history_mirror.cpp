// The history files of control machines converge, whichever machine was absent.
#include "engine/cluster/history/history_mirror.h"
#include "engine/common/env/sim/world.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/read_picture.h"

#include <QTemporaryDir>
#include <QtTest>

using namespace foreshard;

namespace {

constexpr std::uint64_t kFileBytes = 64U << 20U;
constexpr std::uint32_t kShardsSampled = 40;

struct MirrorRig {
    struct Member {
        std::unique_ptr<HistoryStore> writer;
        std::unique_ptr<ServiceNetwork> network;
        std::unique_ptr<HistoryMirror> mirror;
    };

    MirrorRig()
    {
        boot("a");
        boot("b");
    }
    std::string path(const std::string& name) const
    {
        return folder.path().toStdString() + '/' + name;
    }
    void boot(const std::string& name)
    {
        Member& one = members[name];
        one.writer = HistoryStore::open(path(name), kFileBytes).value();
        one.network = std::make_unique<ServiceNetwork>([this, name](Routed routed) {
            routed.from = {name};
            const auto to = members.find(routed.to.machine.empty() ? leader : routed.to.machine);
            if (to != members.end()) to->second.network->deliver(std::move(routed));
        });
        const auto trouble = [](const std::string& text) { QFAIL(text.c_str()); };
        one.mirror = std::make_unique<HistoryMirror>(
            strand, *one.network, HistoryMirror::Options{path(name), kFileBytes, trouble});
    }
    void run(int seconds)
    {
        for (int i = 0; i < seconds; ++i) {
            ClusterSnapshot sample;
            sample.wallMs = strand.wallNow();
            sample.sink.rows = ++written;
            sample.partitions.emplace_back().state = PartitionState::kMoving;
            for (std::uint32_t id = 0; id < kShardsSampled; ++id)
                sample.shards.emplace_back().id = {id * kNumbersPerPartition};
            const IntervalChange decision{sample.wallMs, {}, 200, 100, {}, "busy"};
            HistoryStore& writer = *members.at(leader).writer;
            writer.numberRowsFrom(sample.wallMs);
            QVERIFY(writer.write({eventOf(decision)}, {sample}).ok());
            for (auto& [name, one] : members)
                one.mirror->tick(name == leader, {name == "a" ? "b" : "a"});
            world.runFor(1s);
        }
    }
    HistoryPeriod period(const std::string& name) const
    {
        return readHistoryPeriod(path(name), {0, strand.wallNow()}).value();
    }
    bool isComplete() const
    {
        return period("b").decisions.size() == written
               && period("b").shards.rbegin()->second.size() == written
               && encodePeriod(period("a")) == encodePeriod(period("b"));
    }

    QTemporaryDir folder;
    sim::World world{1};
    Strand& strand =
        world.env(world.strand(world.startProcess("p", {&world.sites().addDisk()}), "s")).strand;
    std::map<std::string, Member> members;
    std::string leader = "a";
    std::uint64_t written = 0;
};

}  // namespace

class HistoryMirrorTest : public QObject {
    Q_OBJECT
private Q_SLOTS:
    void formerLeader_thatReturns_receivesSeveralPages()
    {
        MirrorRig rig;
        rig.run(3);
        rig.members.erase("a");
        rig.leader = "b";
        rig.run(3 * HistoryPage::kRowsMax / kShardsSampled);
        rig.boot("a");
        rig.run(2);
        QVERIFY(rig.isComplete());
    }

    void machine_thatLeadsRightAfterItsReturn_fillsItsGap()
    {
        MirrorRig rig;
        rig.run(3);
        rig.members.erase("b");
        rig.run(40);
        rig.boot("b");
        rig.leader = "b";
        rig.run(2);
        QVERIFY(rig.isComplete());
    }

    void reply_hasPartitionsAndCounters_unlessTheClientIsOlder()
    {
        MirrorRig rig;
        rig.run(2);
        const HistoryPeriod period = decodePeriod(encodePeriod(rig.period("b"))).value();
        QCOMPARE(period.cluster.at(1).counters.value().sinkRows, std::uint64_t{2});
        QCOMPARE(period.cluster.at(1).partitions.at(0).state, PartitionState::kMoving);
        QCOMPARE(period.decisions.at(0).reason, std::string("busy"));
        const Bytes old = encodePeriod(period, 0);
        QCOMPARE(old.front(), '\1');
        QVERIFY(!decodePeriod(old)->cluster.at(1).counters);
    }

    void page_ofALaterVersion_losesOnlyWhatIsUnknown()
    {
        MirrorRig rig;
        const HistoryPage page{
            {},
            false,
            {{"later", {"id"}, {"1"}}, {"event", {"wall_ms", "x", "text"}, {"5", "", "t"}}}};
        QVERIFY(rig.members.at("a").writer->add(page).ok());
        QCOMPARE(rig.period("a").events.at(0).text, std::string("t"));
    }
};

QTEST_GUILESS_MAIN(HistoryMirrorTest)
#include "tst_history_mirror.moc"
