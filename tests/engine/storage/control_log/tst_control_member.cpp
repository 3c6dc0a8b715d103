#include "engine/storage/control_log/control_member.h"
#include "engine/common/env/sim/world.h"
#include "tests/engine/storage/control_log/random_changes.h"

#include <QtTest>

#include <array>
#include <deque>
#include <memory>
#include <optional>

using namespace foreshard;
using namespace foreshard::test;
using foreshard::sim::Ending;
using foreshard::sim::ProcessId;
using foreshard::sim::World;

namespace {

constexpr std::uint32_t kMembers = 3;

// Three members, each in a process of its own with its own directory.
class Members {
public:
    explicit Members(std::uint64_t seed = 1) : world(seed)
    {
        for (std::uint32_t i = 0; i < kMembers; ++i)
            start(i);
        settle();
    }
    ~Members()
    {
        for (One& one : all_)
            one.member.reset();
    }
    Members(const Members&) = delete;
    Members& operator=(const Members&) = delete;

    void start(std::uint32_t i)
    {
        One& one = all_[i];
        one.process = world.startProcess("member");
        envs_.push_back(world.env(world.strand(one.process, "control")));
        ControlMember::Options options{.dataDirectory = "data/" + std::to_string(i), .raft = {}};
        options.raft.core.id = MemberId{i};
        options.raft.core.seed = i;
        options.raft.first = {{}, {{{0}, {1}, {2}}, {}}};
        options.raft.journalBytesMax = 4096;
        options.raft.snapshotPartBytes = 512;
        options.snapshotBytesMin = 8192;
        auto opened = ControlMember::open(envs_.back(), std::move(options));
        if (!opened.ok()) qFatal("%s", opened.error().message.c_str());
        one.member = std::move(*opened);
    }
    void crash(std::uint32_t i)
    {
        world.crash(all_[i].process);
        all_[i].member.reset();
    }
    // Until one leads and has all that was committed.
    void settle()
    {
        QVERIFY(world.runUntil(world.now() + 5s, [this] { return leader() != kMembers; }));
    }
    // kMembers: none.
    std::uint32_t leader() const
    {
        for (std::uint32_t i = 0; i < kMembers; ++i) {
            const RaftLeader* const leads =
                all_[i].member ? all_[i].member->raft().core().leading() : nullptr;
            if (leads != nullptr && all_[i].member->raft().core().applied() >= leads->begin())
                return i;
        }
        return kMembers;
    }
    ControlMember& at(std::uint32_t i) { return *all_[i].member; }
    // Nothing: it is not known yet.
    std::optional<Result<ControlLog::Applied>> propose(const ControlChange& change, Nanos within)
    {
        // Outlives the call: the answer may come later.
        const auto outcome = std::make_shared<std::optional<Result<ControlLog::Applied>>>();
        at(leader()).propose(change, 0, [outcome](const Result<ControlLog::Applied>& done) {
            outcome->emplace(done);
        });
        world.runFor(within);
        return *outcome;
    }

    World world;

private:
    struct One {
        ProcessId process{};
        std::unique_ptr<ControlMember> member;
    };
    std::array<One, kMembers> all_;
    std::deque<Env> envs_;
};

}  // namespace

class ControlMemberTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void change_isCommittedAtEveryMember();
    void proposal_toAFollower_isRefused();
    void leader_thatEnds_isReplacedWithoutALoss();
    void member_thatWasAwayForLong_catchesUp();
    void randomCrashes_leaveTheSameLogEverywhere();
};

void ControlMemberTest::change_isCommittedAtEveryMember()
{
    Members members;
    const auto done = members.propose(bootstrap(), 200ms);
    QVERIFY(done && done->ok());
    for (std::uint32_t i = 0; i < kMembers; ++i)
        QCOMPARE(members.at(i).state().assignment.version, LogIndex{1});
}

void ControlMemberTest::proposal_toAFollower_isRefused()
{
    Members members;
    std::optional<Result<ControlLog::Applied>> outcome;
    members.at((members.leader() + 1) % kMembers)
        .propose(bootstrap(), 0,
                 [&](const Result<ControlLog::Applied>& done) { outcome.emplace(done); });
    members.world.runFor(100ms);
    QVERIFY(outcome && !outcome->ok());
    QCOMPARE(outcome->error().code, Errc::kTimeout);
}

void ControlMemberTest::leader_thatEnds_isReplacedWithoutALoss()
{
    Members members;
    QVERIFY(members.propose(bootstrap(), 100ms)->ok());
    const std::uint32_t before = members.leader();
    members.crash(before);
    members.settle();
    QVERIFY(members.leader() != before);
    QCOMPARE(members.at(members.leader()).state().assignment.version, LogIndex{1});
    QVERIFY(members.propose(ownership(0, 1, 2), 100ms)->ok());
    members.start(before);
    members.world.runFor(1s);
    QCOMPARE(members.at(before).state().assignment.version, LogIndex{2});
}

void ControlMemberTest::member_thatWasAwayForLong_catchesUp()
{
    Members members;
    QVERIFY(members.propose(bootstrap(), 100ms)->ok());
    const std::uint32_t away = (members.leader() + 1) % kMembers;
    members.crash(away);
    RandomChanges changes(3);
    for (int i = 0; i < 200; ++i)
        static_cast<void>(members.propose(changes.next(members.at(members.leader()).state()), 5ms));
    const ControlMember& leader = members.at(members.leader());
    QVERIFY(members.at(members.leader()).raft().core().self().log.base().index > 10);
    members.start(away);
    members.world.runFor(2s);
    QCOMPARE(summary(members.at(away).state()), summary(leader.state()));
    // And its files say the same.
    Env reader = members.world.env(members.world.strand("reader"));
    const auto read = SingleControlLog::read(reader.disk, "data/" + std::to_string(away));
    QVERIFY2(read.ok(), read.ok() ? "" : read.error().message.c_str());
    QCOMPARE(summary(*read), summary(leader.state()));
}

void ControlMemberTest::randomCrashes_leaveTheSameLogEverywhere()
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Members members(seed);
        SplitMix64 random(seed);
        RandomChanges changes(seed);
        LogIndex confirmed = 0;
        for (int round = 0; round < 100; ++round) {
            const std::uint32_t leader = members.leader();
            if (leader == kMembers) {
                members.settle();
                continue;
            }
            const auto done =
                members.propose(changes.next(members.at(leader).state()),
                                Nanos{static_cast<std::int64_t>(random.below(20'000'000))});
            if (done && done->ok()) confirmed = std::max(confirmed, (*done)->index);
            if (!random.chance(50)) continue;
            const auto victim = static_cast<std::uint32_t>(random.below(kMembers));
            members.crash(victim);
            members.world.runFor(Nanos{static_cast<std::int64_t>(random.below(1'000'000'000))});
            members.start(victim);
        }
        members.world.runFor(3s);
        members.settle();
        const ControlState& state = members.at(members.leader()).state();
        QVERIFY(state.index >= confirmed && confirmed > 20);
        for (std::uint32_t i = 0; i < kMembers; ++i)
            QVERIFY2(summary(members.at(i).state()) == summary(state),
                     ("seed " + std::to_string(seed)).c_str());
    }
}

QTEST_GUILESS_MAIN(ControlMemberTest)
#include "tst_control_member.moc"
