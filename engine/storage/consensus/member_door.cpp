#include "engine/storage/consensus/member_door.h"

#include "engine/storage/consensus/raft_member.h"
#include "engine/common/wire/codec.h"

#include <cstdio>

namespace foreshard {
namespace {

// "join MEMBER COPY ENGINE", "welcome ENGINE" and "no REASON"; the first three in digits.
constexpr BytesView kJoin = "join ";
constexpr BytesView kWelcome = "welcome ";
constexpr BytesView kNo = "no ";

}  // namespace

MemberDoor::~MemberDoor()
{
    env_.network.close(kName);
    for (std::uint32_t i = 0; i < options_.members; ++i)
        if (MemberId{i} != options_.here) env_.network.close(RaftMember::nameOf(MemberId{i}));
}

Status MemberDoor::start()
{
    FS_TRY_STATUS(env_.network.open(
        kName, env_.strand,
        [this](const std::string& from, const SharedBytes& message) { take(from, message); }));
    for (std::uint32_t i = 0; i < options_.members; ++i) {
        const MemberId other{i};
        if (other == options_.here) continue;
        FS_TRY_STATUS(
            env_.network.open(RaftMember::nameOf(other), env_.strand,
                              [this, other](const std::string&, const SharedBytes& message) {
                                  forward(other, message);
                              }));
    }
    if (!options_.through.empty()) showSelf();
    return {};
}

void MemberDoor::take(const std::string& peer, const SharedBytes& message)
{
    const BytesView words = message;
    const bool engines = options_.through.empty();
    if (engines && words.starts_with(kJoin)) return joins(peer, words.substr(kJoin.size()));
    if (!engines && (words.starts_with(kWelcome) || words.starts_with(kNo))) return joined(words);
    const Result<RaftMessage> raft = decodeRaftMessage(message);
    // Nobody outside speaks for the member that is here.
    if (!raft.ok() || raft->from == options_.here || raft->from.value >= options_.members) return;
    const auto way = ways_.find(raft->from);
    if (engines && (way == ways_.end() || way->second.peer != peer)) return;
    if (raft->to == options_.here)
        env_.network.send(RaftMember::nameOf(raft->from), RaftMember::nameOf(raft->to), message);
    else
        forward(raft->to, message);
}

void MemberDoor::joins(const std::string& peer, BytesView words)
{
    unsigned member = 0;
    unsigned long long copy = 0;
    unsigned long long engine = 0;
    const Bytes text(words);
    const bool known = std::sscanf(text.c_str(), "%u %llu %llu", &member, &copy, &engine) == 3;
    const MemberId id{member};
    if (!known || copy == 0 || id == options_.here || member >= options_.members) return;
    const auto refuse = [&](const std::string& why) {
        env_.network.send(kName, peer, Bytes(kNo) + why);
    };
    if (engine != 0 && engine != options_.names.engine)
        return refuse("its copy belongs to another engine's control log: use another --data");
    std::uint64_t& name = options_.names.members[id];
    if (name != 0 && name != copy) {
        return refuse(
            "the engine has registered a different copy of this member: start it with its original "
            "--data, or run `ctl member remove "
            + std::to_string(member) + "` and `add` it again");
    }
    if (name == 0) {
        name = copy;
        if (options_.keep && !options_.keep(options_.names).ok()) {
            name = 0;
            return;
        }
    }
    const Instant now = env_.strand.now();
    const auto way = ways_.try_emplace(id, Way{peer, now}).first;
    if (way->second.peer != peer && now - way->second.heard < kKeepsWay) return;
    way->second = {peer, now};
    env_.network.send(kName, peer, Bytes(kWelcome) + std::to_string(options_.names.engine));
}

void MemberDoor::joined(BytesView words)
{
    if (words.starts_with(kNo)) {
        if (options_.refused) options_.refused(std::string(words.substr(kNo.size())));
        return;
    }
    unsigned long long engine = 0;
    const Bytes text(words.substr(kWelcome.size()));
    if (options_.names.engine != 0 || std::sscanf(text.c_str(), "%llu", &engine) != 1) return;
    options_.names.engine = engine;
    if (options_.keep && !options_.keep(options_.names).ok()) options_.names.engine = 0;
}

void MemberDoor::forget(MemberId member)
{
    options_.names.members.erase(member);
    ways_.erase(member);
    if (options_.keep) static_cast<void>(options_.keep(options_.names));
}

void MemberDoor::forward(MemberId to, const SharedBytes& message)
{
    if (!options_.through.empty()) return env_.network.send(kName, options_.through, message);
    const auto way = ways_.find(to);
    if (way != ways_.end()) env_.network.send(kName, way->second.peer, message);
}

// It also shows the engine the way back, before the member knows anybody.
void MemberDoor::showSelf()
{
    env_.network.send(kName, options_.through,
                      Bytes(kJoin) + std::to_string(options_.here.value) + ' '
                          + std::to_string(options_.names.members[options_.here]) + ' '
                          + std::to_string(options_.names.engine));
    env_.strand.postAfter(kShowsItself, lifetime_.guard([this] { showSelf(); }));
}

}  // namespace foreshard
