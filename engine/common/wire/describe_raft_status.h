#pragma once
// Describes the Raft part of the cluster snapshot; see describe.h.
#include "engine/common/model/snapshot.h"
#include "engine/common/wire/describe_model.h"

namespace foreshard {

FS_DESCRIBE(RaftMemberSnapshot)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(role, Role);
    FS_DETAIL(match, Match);
    FS_DETAIL(lastHeardMs, LastHeardMs);
}

FS_DESCRIBE(LeaderTerm)
{
    FS_DETAIL(term, Term);
    FS_DETAIL(leader, Leader);
    FS_DETAIL(fromMs, FromMs);
    FS_DETAIL(untilMs, UntilMs);
}

FS_DESCRIBE(RaftSnapshot)
{
    FS_DETAIL(term, Term);
    FS_DETAIL(leader, Leader);
    FS_DETAIL(commit, Commit);
    FS_DETAIL(applied, Applied);
    FS_DETAIL(members, Members);
    FS_DETAIL(recent, Recent);
    FS_DETAIL(terms, Terms);
    FS_DETAIL(etcd, Etcd);
    FS_DETAIL(externalMembers, ExternalMembers);
}

}  // namespace foreshard
