// Whoever follows changes has the same as whoever gets whole snapshots.
#include "engine/common/base/split_mix.h"
#include "engine/common/wire/codec.h"
#include "tests/engine/common/wire/described.h"

#include <QtTest>

using namespace foreshard;
using foreshard::test::Filler;
using foreshard::test::same;

namespace {

constexpr std::size_t kRingMax = 20;

// A cluster that goes on: rings that forget, rows that change, shards that come and go.
class Story {
public:
    explicit Story(std::uint64_t seed) : random_(seed)
    {
        Filler().fill(now_);
        now_.seq = 1;
    }
    const ClusterSnapshot& now() const { return now_; }
    void goOn()
    {
        ++now_.seq;
        now_.recordsApplied += random_.below(100);
        shards();
        push(now_.checkpoints, [](CheckpointInfo& info, std::uint64_t n) { info.id.value = n; });
        push(now_.events, [](EventSnapshot& event, std::uint64_t n) { event.seq = n; });
        push(now_.recoveries, [](RecoverySnapshot& one, std::uint64_t n) { one.seq = n; });
        push(now_.moves, [](MoveSnapshot& move, std::uint64_t n) { move.plan.value = n; });
        push(now_.plans, [](PlanSnapshot& plan, std::uint64_t n) { plan.index = n; });
        push(now_.raft.recent, [](AssignmentEntry& entry, std::uint64_t n) { entry.index = n; });
        if (!now_.checkpoints.empty() && random_.chance(500))
            now_.checkpoints[random_.below(now_.checkpoints.size())].state =
                CheckpointState::kVerified;
        if (!now_.moves.empty() && random_.chance(300)) ++now_.moves.back().pauseMs;
        if (random_.chance(50)) now_.plans.clear();
    }

private:
    void shards()
    {
        auto& shards = now_.shards;
        if (!shards.empty() && random_.chance(700))
            ++shards[random_.below(shards.size())].recordsIn;
        if (random_.chance(200)) {
            ShardSnapshot born;
            born.id.value = static_cast<std::uint32_t>(++made_);
            shards.push_back(born);
        }
        if (!shards.empty() && random_.chance(150))
            shards.erase(shards.begin() + std::ptrdiff_t(random_.below(shards.size())));
    }
    template <class Row, class Number>
    void push(std::vector<Row>& rows, Number&& number)
    {
        for (std::uint64_t i = random_.below(3); i > 0; --i) {
            Row row;
            number(row, ++made_);
            rows.push_back(row);
        }
        while (rows.size() > kRingMax)
            rows.erase(rows.begin());
    }

    SplitMix64 random_;
    ClusterSnapshot now_;
    std::uint64_t made_ = 1000;
};

}  // namespace

class SnapshotChangeTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void changesOneByOne_giveTheWholeSnapshot()
    {
        for (std::uint64_t seed = 1; seed <= 30; ++seed) {
            Story story(seed);
            ClusterSnapshot console = story.now();
            for (int step = 0; step < 200; ++step) {
                const ClusterSnapshot before = story.now();
                for (std::uint64_t i = 0; i <= seed % 3; ++i)
                    story.goOn();
                const auto sent = decode(encode(changeOf(before, story.now())));
                auto next = changed(console, std::get<SnapshotChange>(*sent));
                QVERIFY(next.has_value());
                console = *std::move(next);
                QVERIFY(same(console, story.now()));
            }
        }
    }

    void nothingNew_costsNoRows()
    {
        ClusterSnapshot snapshot;
        snapshot.seq = 7;
        snapshot.shards.resize(1000);
        for (std::uint32_t i = 0; i < 1000; ++i)
            snapshot.shards[i].id = ShardId{i};
        ClusterSnapshot later = snapshot;
        later.seq = 8;
        later.shards[500].recordsIn = 1;
        const SnapshotChange change = changeOf(snapshot, later);
        QCOMPARE(change.now.shards.size(), std::size_t{1});
        QVERIFY(encode(change).size() * 50 < encode(later).size());
    }

    void changeOfAnother_isRefused()
    {
        Story story(1);
        const ClusterSnapshot first = story.now();
        story.goOn();
        const ClusterSnapshot second = story.now();
        story.goOn();
        QVERIFY(!changed(first, changeOf(second, story.now())));
    }

    // Whoever sends them may be anybody.
    void nonsense_isRefused_orTaken_butNeverCrashes()
    {
        SplitMix64 random(1);
        Story story(2);
        const ClusterSnapshot first = story.now();
        story.goOn();
        for (int i = 0; i < 5000; ++i) {
            SnapshotChange change = changeOf(first, story.now());
            ListChange& list = change.lists[random.below(change.lists.size())];
            if (random.chance(300)) list.gone = static_cast<std::uint32_t>(random.next());
            if (random.chance(300)) list.size = static_cast<std::uint32_t>(random.next());
            if (random.chance(300))
                list.places.push_back(static_cast<std::uint32_t>(random.next()));
            if (random.chance(100)) change.lists.resize(random.below(9));
            if (const auto taken = changed(first, std::move(change)))
                QVERIFY(taken->shards.size() < 100);
        }
    }
};

QTEST_GUILESS_MAIN(SnapshotChangeTest)
#include "tst_snapshot_change.moc"
