#pragma once
// MemberDoor joins the members of a replicated log that live in several processes. The engine has
// one door, which listens; each other process has one that leads there, and what its member and the
// others say to each other passes through the engine: without it there is nothing to lead. Whoever
// asks for a member gets its door, by the same names as in one process. Lives on the strand of its
// Env.
//
// A copy of the log goes with the votes that its member has given: one that is lost, or of another
// engine, must not be replaced by whatever comes under the same number. So a copy has a name, the
// engine knows those of its members, and a member keeps that of its engine. Others are turned away.
#include "engine/common/env/env.h"
#include "engine/common/model/raft.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace foreshard {

class MemberDoor {
public:
    static constexpr char kName[] = "members";  // what comes from other processes goes there
    // A member's way to the engine's door shows itself so often, and belongs to it for so long
    // after the last word: two processes cannot speak as one member.
    static constexpr Nanos kShowsItself = 250ms;
    static constexpr Nanos kKeepsWay = 1s;

    // Names of copies, by member; 0: none yet.
    struct Names {
        std::uint64_t engine = 0;
        std::map<MemberId, std::uint64_t> members = {};
    };
    struct Options {
        MemberId here;              // the one member of this process
        std::uint32_t members = 0;  // all of them: 0, 1...
        // The dialed name that leads to the engine's door; empty: this is the engine's.
        std::string through = {};
        // The engine knows the names of the others, a member its own and, once it has joined, its
        // engine's.
        Names names = {};
        // They have changed: keep them durably; an error keeps the member out for now.
        std::function<Status(const Names&)> keep = {};
        // On the member's side: the engine does not take it, and why.
        std::function<void(const std::string&)> refused = {};
    };

    MemberDoor(Env& env, Options options) : env_(env), options_(std::move(options)) {}
    ~MemberDoor();
    MemberDoor(const MemberDoor&) = delete;
    MemberDoor& operator=(const MemberDoor&) = delete;

    Status start();
    // The member was removed: another copy may come in its place.
    void forget(MemberId member);

private:
    struct Way {
        std::string peer;
        Instant heard;
    };

    void take(const std::string& peer, const SharedBytes& message);
    void forward(MemberId to, const SharedBytes& message);
    // Words between the doors.
    void joins(const std::string& peer, BytesView words);
    void joined(BytesView words);
    void showSelf();

    Env& env_;
    Options options_;
    std::map<MemberId, Way> ways_;  // of the engine's door
    Lifetime lifetime_;
};

}  // namespace foreshard
