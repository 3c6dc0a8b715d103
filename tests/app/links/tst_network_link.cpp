// The console's link, with a test in the place of control.
#include "app/links/network_link.h"
#include "engine/common/wire/codec.h"

#include <QtTest>

#include <atomic>

using namespace foreshard;

namespace {

ClusterSnapshot snapshotOf(std::uint64_t seq)
{
    ClusterSnapshot snapshot;
    snapshot.seq = seq;
    snapshot.shards.resize(3);
    for (std::uint32_t i = 0; i < 3; ++i)
        snapshot.shards[i].id = ShardId{i};
    snapshot.shards[1].recordsIn = seq;
    return snapshot;
}

struct Rig {
    Rig()
    {
        const Status opened =
            network.open("control", strand, [this](const std::string&, const Bytes& message) {
                const Result<Message> decoded = decode(message);
                const auto* command = std::get_if<Command>(&*decoded);
                if (command == nullptr) return;
                const auto* follow = std::get_if<FollowCommand>(&command->body);
                if (follow == nullptr) return;
                if (follow->has == 0) ++asked;
                confirmed = follow->has;
            });
        FS_CHECK(opened.ok());
        link = NetworkLink::embedded(network).value();
    }
    ~Rig()
    {
        link.reset();
        strand.stop();
        network.close("control");
    }
    void send(Message message) { network.send("control", "console", encode(message)); }
    std::uint64_t seen() const { return link->latest() ? link->latest()->seq : 0; }

    StrandThread strand{"test-control"};
    ZmqNetwork network;
    std::atomic<int> asked{0};  // for a whole snapshot
    // Requests arrive in order: once a snapshot is confirmed, `asked` includes all earlier ones.
    std::atomic<std::uint64_t> confirmed{0};
    std::unique_ptr<NetworkLink> link;
};

}  // namespace

class NetworkLinkTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void changes_buildOnWhatItHas()
    {
        Rig rig;
        QTRY_VERIFY(rig.asked > 0);
        rig.send(snapshotOf(1));
        rig.send(changeOf(snapshotOf(1), snapshotOf(2)));
        QTRY_COMPARE(rig.seen(), std::uint64_t{2});
        QCOMPARE(rig.link->latest()->shards.size(), std::size_t{3});
        QCOMPARE(rig.link->latest()->shards[1].recordsIn, std::uint64_t{2});
    }

    void lostChange_isNoticed_andAWholeSnapshotAskedFor()
    {
        Rig rig;
        QTRY_VERIFY(rig.asked > 0);
        rig.send(snapshotOf(1));
        QTRY_COMPARE(rig.seen(), std::uint64_t{1});
        QTRY_COMPARE(rig.confirmed.load(), std::uint64_t{1});
        const int before = rig.asked;
        rig.send(changeOf(snapshotOf(2), snapshotOf(3)));
        QTRY_VERIFY(rig.asked > before);
        QCOMPARE(rig.seen(), std::uint64_t{1});
        rig.send(snapshotOf(4));
        rig.send(changeOf(snapshotOf(1), snapshotOf(2)));  // late
        rig.send(changeOf(snapshotOf(4), snapshotOf(5)));
        QTRY_COMPARE(rig.seen(), std::uint64_t{5});
    }

    void newLeader_whoseFirstSnapshotIsLost_isFollowed()
    {
        Rig rig;
        rig.send(snapshotOf(5'000));
        QTRY_COMPARE(rig.seen(), std::uint64_t{5'000});
        QTRY_COMPARE(rig.confirmed.load(), std::uint64_t{5'000});
        const auto askedAgain = [&rig, before = rig.asked.load()] {
            rig.send(changeOf(snapshotOf(1), snapshotOf(2)));
            return rig.asked > before;
        };
        QTRY_VERIFY(askedAgain());
        rig.send(snapshotOf(3));
        QTRY_COMPARE(rig.seen(), std::uint64_t{3});
    }

    void snapshotOfAFormerLeader_thatComesLate_isNotShown()
    {
        Rig rig;
        for (const auto& [term, seq] : {std::pair{2U, 3U}, {1U, 5'000U}, {2U, 2U}}) {
            ClusterSnapshot snapshot = snapshotOf(seq);
            snapshot.raft.term = term;
            snapshot.machines.resize(3);
            rig.send(std::move(snapshot));
        }
        rig.send(CommandReply{});
        QVERIFY(QTest::qWaitFor([&rig, came = false]() mutable {
            return came = came || !rig.link->takeReplies().empty();
        }));
        QCOMPARE(rig.seen(), std::uint64_t{3});
    }
};

QTEST_GUILESS_MAIN(NetworkLinkTest)
#include "tst_network_link.moc"
