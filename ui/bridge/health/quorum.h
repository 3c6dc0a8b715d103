#pragma once
// How many more members the control log can lose. Pure.
#include "engine/common/model/status/machine_silence.h"
#include "engine/common/model/status/snapshot.h"

namespace foreshard::ui {

inline bool isUnreachable(const RaftMemberSnapshot& member)
{
    const bool follows = member.role == RaftRole::kFollower || member.role == RaftRole::kLearner;
    return follows && member.lastHeardMs > kMachineSilentAfterMs;
}

struct Quorum {
    int voters = 0;
    int unreachable = 0;  // of the voters

    int majority() const { return voters / 2 + 1; }
    int spare() const { return voters - unreachable - majority(); }
};

inline Quorum quorumOf(const RaftSnapshot& raft)
{
    Quorum quorum;
    for (const RaftMemberSnapshot& member : raft.members) {
        if (member.role == RaftRole::kLearner) continue;
        ++quorum.voters;
        if (isUnreachable(member)) ++quorum.unreachable;
    }
    return quorum;
}

}  // namespace foreshard::ui
