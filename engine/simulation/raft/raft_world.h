#pragma once
// RaftWorld runs the members of one replicated log on a virtual clock and network, with faults and
// clients that the seed decides, and watches what must always hold. The same seed gives the same
// run. Much smaller than the simulation of a whole cluster, so that many more seeds can be run.
#include "engine/common/base/result.h"
#include "engine/common/base/split_mix.h"
#include "engine/simulation/raft/raft_host.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

class RaftWorld {
public:
    explicit RaftWorld(std::uint64_t seed);

    struct Outcome {
        std::string broken;  // what did not hold; empty: everything did
        std::uint64_t messages = 0;
        std::uint64_t committed = 0;
        std::uint64_t elections = 0;
        std::uint64_t snapshots = 0;  // that a follower took
        std::uint64_t memberChanges = 0;
        double virtualSeconds = 0;
    };
    Outcome run();

private:
    struct Event {
        enum class Kind : std::uint8_t {
            kTick,
            kMessage,
            kDisk,
            kClients,
            kFault,
            kRestart
        };
        Instant at = {};
        std::uint64_t order = 0;
        Kind kind = Kind::kTick;
        MemberId member = {};
        std::uint64_t life = 0;  // of the member: disk and clock of an earlier one are over
        std::optional<RaftMessage> message = {};
    };
    struct Member {
        Member(Instant now, RaftCore::Options options, RaftMembers known, std::size_t snapshotPart)
            : host(now, options, std::move(known), snapshotPart)
        {
        }
        RaftHost host;
        std::uint64_t life = 1;
        Instant ticks;           // when the next tick comes
        std::size_t writes = 0;  // that the disk is at work on
        Nanos diskSlow{0};
    };
    struct Client {
        std::uint64_t number = 0;  // of its newest command
        std::uint64_t done = 0;    // that was confirmed
        std::optional<Instant> asked;
        LogPlace place;  // where it was proposed
        MemberId at;
    };
    struct Committed {
        Term term = 0;
        std::uint64_t hash = 0;
        friend bool operator==(const Committed&, const Committed&) = default;
    };
    struct ReadAsked {
        LogIndex confirmed = 0;  // when it was asked
        MemberId member;
    };

    void schedule(Instant at, Event event);
    void step(const Event& event);
    void after(MemberId id, RaftEffects effects);
    void send(RaftMessage message);
    void tickLater(MemberId id);
    void writeLater(MemberId id);
    void clients();
    void propose(std::uint32_t client, MemberId id);
    void fault();
    void crash(MemberId id);
    void changeMembers(MemberId id);
    void heal();
    std::optional<MemberId> someLeader();
    bool level();

    void watch(MemberId id, const RaftEffect& effect);
    void watch(MemberId id, const Apply& apply);
    void watch(MemberId id, const RoleChange& change);
    void fail(const std::string& what);

    SplitMix64 random_;
    Instant now_;
    Instant healsAt_;
    bool healed_ = false;
    std::uint64_t order_ = 0;
    std::vector<Event> events_;  // a heap, the next one first
    std::map<MemberId, Member> members_;
    std::vector<Client> clients_;
    std::set<std::pair<MemberId, MemberId>> cut_;  // ways that lose everything
    std::uint32_t drops_ = 0;                      // in a thousand
    std::uint32_t doubles_ = 0;
    Nanos delay_{0};  // at most
    std::uint64_t snapshotEvery_ = 0;
    bool membersChange_ = false;
    // What must hold.
    std::map<Term, MemberId> leaders_;
    std::vector<Committed> committed_;  // every index, as whoever applied it first saw it
    std::map<std::uint64_t, ReadAsked> reads_;
    std::uint64_t lastRead_ = 0;
    Outcome outcome_;
};

}  // namespace foreshard
