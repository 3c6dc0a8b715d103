#pragma once
// What the members of the replicated control log keep and say, described: describe.h.
#include "engine/common/model/raft.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(LogPlace)
{
    FS_FIELD(index, Index);
    FS_FIELD(term, Term);
}

FS_DESCRIBE(RaftMembers)
{
    FS_FIELD(voters, Voters);
    FS_FIELD(learners, Learners);
}

FS_DESCRIBE(RaftContent)
{
    FS_CHOICE(NoCommand, Nothing, one);
    FS_CHOICE(SharedBytes, Command, one);
    FS_CHOICE(RaftMembers, Members, one);
}

FS_MESSAGE(RaftEntry)
{
    FS_FIELD(place, Place);
    FS_FIELD(what, What);
}

FS_DESCRIBE(VoteAsked)
{
    FS_FIELD(trial, Trial);
    FS_FIELD(forTerm, ForTerm);
    FS_FIELD(last, Last);
    FS_FIELD(handover, Handover);
}

FS_DESCRIBE(VoteAnswered)
{
    FS_FIELD(trial, Trial);
    FS_FIELD(forTerm, ForTerm);
    FS_FIELD(granted, Granted);
}

FS_DESCRIBE(EntriesSent)
{
    FS_FIELD(number, Number);
    FS_FIELD(before, Before);
    FS_FIELD(entries, Entries);
    FS_FIELD(commit, Commit);
}

FS_DESCRIBE(EntriesAnswered)
{
    FS_FIELD(number, Number);
    FS_FIELD(taken, Taken);
    FS_FIELD(match, Match);
    FS_FIELD(retry, Retry);
}

FS_DESCRIBE(SnapshotPart)
{
    FS_FIELD(number, Number);
    FS_FIELD(last, Last);
    FS_FIELD(members, Members);
    FS_FIELD(position, Position);
    FS_DETAIL(data, Data);
    FS_FIELD(end, End);
}

FS_DESCRIBE(SnapshotAnswered)
{
    FS_FIELD(number, Number);
    FS_FIELD(last, Last);
    FS_FIELD(position, Position);
}

FS_DESCRIBE(RaftBody)
{
    FS_CHOICE(VoteAsked, VoteAsked, one);
    FS_CHOICE(VoteAnswered, VoteAnswered, one);
    FS_CHOICE(EntriesSent, EntriesSent, one);
    FS_CHOICE(EntriesAnswered, EntriesAnswered, one);
    FS_CHOICE(SnapshotPart, SnapshotPart, one);
    FS_CHOICE(SnapshotAnswered, SnapshotAnswered, one);
    FS_CHOICE(StandNow, StandNow, one);
}

FS_MESSAGE(RaftMessage)
{
    FS_FIELD(from, From);
    FS_FIELD(to, To);
    FS_FIELD(term, Term);
    FS_FIELD(body, Body);
}

FS_MESSAGE(RaftVote)
{
    FS_FIELD(term, Term);
    FS_FIELD(given, Given);
    FS_FIELD(to, To);
}

FS_MESSAGE(RaftBase)
{
    FS_FIELD(last, Last);
    FS_FIELD(members, Members);
}

}  // namespace foreshard
