// What no member that follows the rules would send. The rules themselves: scripts/, and the seeds
// of tst_raft_world.
#include "engine/storage/consensus/raft_core.h"

#include <QtTest>

#include <limits>

using namespace foreshard;

namespace {

const Instant kStart{1'000'000'000};

// Member 2 of three, whose disk is always done.
class Follower {
public:
    Follower() : core_(kStart, {.id = {2}}, {{}, {}, {{{1}, {2}, {3}}, {}}, {}}) {}

    void take(Term term, RaftBody body)
    {
        RaftEffects effects;
        core_.receive(kStart, {{1}, {2}, term, std::move(body)}, effects);
        for (std::size_t i = 0; i < effects.size(); ++i) {
            const bool kept = std::holds_alternative<KeepVote>(effects[i])
                              || std::holds_alternative<KeepEntries>(effects[i])
                              || std::holds_alternative<KeepSnapshotPart>(effects[i]);
            if (kept) core_.persisted(kStart, ++kept_, effects);
        }
    }
    const RaftCore& core() const { return core_; }

private:
    RaftCore core_;
    std::uint64_t kept_ = 0;
};

EntriesSent entries(LogPlace before, std::vector<LogPlace> places, LogIndex commit)
{
    EntriesSent sent{1, before, {}, commit};
    for (const LogPlace place : places)
        sent.entries.push_back({place, {}});
    return sent;
}

}  // namespace

class RaftCoreTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void entriesWithAGap_areDropped();
    void committedEntries_areNeverReplaced();
    void commitBeyondTheLog_isNotBelieved();
    void proposalToAFollower_namesTheLeader();
};

void RaftCoreTest::entriesWithAGap_areDropped()
{
    Follower member;
    member.take(1, entries({}, {{1, 1}, {3, 1}}, 3));
    member.take(1, entries({}, {{1, 2}}, 1));  // of a term that has not come
    QCOMPARE(member.core().self().log.last().index, 0U);
}

void RaftCoreTest::committedEntries_areNeverReplaced()
{
    Follower member;
    member.take(1, entries({}, {{1, 1}, {2, 1}}, 2));
    QCOMPARE(member.core().applied(), 2U);
    member.take(2, entries({}, {{1, 2}}, 1));
    QVERIFY(member.core().self().log.has({1, 1}));
}

void RaftCoreTest::commitBeyondTheLog_isNotBelieved()
{
    Follower member;
    member.take(1, entries({}, {{1, 1}}, std::numeric_limits<LogIndex>::max()));
    QCOMPARE(member.core().self().commit, 1U);
}

void RaftCoreTest::proposalToAFollower_namesTheLeader()
{
    Follower member;
    member.take(1, entries({}, {{1, 1}}, 0));
    RaftEffects effects;
    RaftCore core(kStart, {.id = {2}}, {{}, {}, {{{1}, {2}, {3}}, {}}, {}});
    const auto early = core.propose(kStart, {Bytes("x")}, effects);
    QVERIFY(early.error().message.find("no leader") != std::string::npos);
    core.receive(kStart, {{1}, {2}, 1, entries({}, {}, 0)}, effects);
    const auto late = core.propose(kStart, {Bytes("x")}, effects);
    QVERIFY(late.error().message.find("ask member 1") != std::string::npos);
}

QTEST_APPLESS_MAIN(RaftCoreTest)
#include "tst_raft_core.moc"
