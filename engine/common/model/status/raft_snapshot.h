#pragma once
// The control log and its members, as a part of the cluster snapshot.
#include "engine/common/model/assignment.h"
#include "engine/common/model/raft_role.h"

#include <vector>

namespace foreshard {

struct RaftMemberSnapshot {
    std::uint32_t id = 0;
    RaftRole role = RaftRole::kFollower;
    LogIndex match = 0;
    std::int64_t lastHeardMs = 0;
};

struct RaftSnapshot {
    std::uint64_t term = 0;
    std::uint32_t leader = 0;
    LogIndex commit = 0;
    LogIndex applied = 0;
    std::vector<RaftMemberSnapshot> members;
    std::vector<AssignmentEntry> recent;  // newest last, at most 64
    std::vector<LeaderTerm> terms = {};   // newest last; empty if the log is not replicated
    bool etcd = false;                    // etcd stores the log and elects the leader
    bool externalMembers = false;         // only member 0 can run control
};

}  // namespace foreshard
