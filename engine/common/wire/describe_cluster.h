#pragma once
// The roster of a cluster and what its machines say, described: describe.h.
#include "engine/common/model/cluster.h"
#include "engine/common/wire/describe_management.h"
#include "engine/common/wire/describe_message.h"

namespace foreshard {

template <>
inline constexpr PoisonKind kLastOf<PoisonKind> = PoisonKind::kFlaky;

FS_DESCRIBE(Machine)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(key, Key);
    FS_DETAIL(address, Address);
    FS_DETAIL(place, Place);
    FS_DETAIL(roles, Roles);
    FS_DETAIL(member, Member);
    FS_DETAIL(node, Node);
}

FS_DESCRIBE(Invitation)
{
    FS_DETAIL(key, Key);
    FS_DETAIL(roles, Roles);
    FS_DETAIL(untilMs, UntilMs);
}

FS_DESCRIBE(GenerationChange)
{
    FS_DETAIL(step, Step);
    FS_DETAIL(generation, Generation);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(sinkStream, SinkStream);
}

FS_MESSAGE(Roster)
{
    FS_DETAIL(cluster, Cluster);
    FS_DETAIL(version, Version);
    FS_DETAIL(machines, Machines);
    FS_DETAIL(invitations, Invitations);
    FS_DETAIL(nextMember, NextMember);
    FS_DETAIL(etcd, Etcd);
    FS_DETAIL(settings, Settings);
    FS_DETAIL(checkpoints, Checkpoints);
    FS_DETAIL(replica, Replica);
    FS_DETAIL(localAck, LocalAck);
    FS_DETAIL(sinkSecret, SinkSecret);
    FS_DETAIL(dataFormat, DataFormat);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(runSchema, RunSchema);
    FS_DETAIL(runStream, RunStream);
    FS_DETAIL(runMigrated, RunMigrated);
    FS_DETAIL(generation, Generation);
    FS_DETAIL(change, Change);
    FS_DETAIL(awaitsJob, AwaitsJob);
    FS_DETAIL(clients, Clients);
}

FS_DESCRIBE(NodeLife)
{
    FS_DETAIL(term, Term);
    FS_DETAIL(incarnation, Incarnation);
}

FS_DESCRIBE(PoisonDrill)
{
    FS_DETAIL(kind, Kind);
    FS_DETAIL(key, Key);
}

FS_DESCRIBE(OperatorSpec)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(work, Work);
    FS_DETAIL(workScale, WorkScale);
    FS_DETAIL(workBusy, WorkBusy);
    FS_DETAIL(workByValue, WorkByValue);
    FS_DETAIL(largeState, LargeState);
    FS_DETAIL(poison, Poison);
}

FS_DESCRIBE(OperatorMark)
{
    FS_DETAIL(place, Place);
    FS_DETAIL(life, Life);
    FS_DETAIL(reason, Reason);
}

FS_DESCRIBE(BoxEnd)
{
    FS_DETAIL(shard, Shard);
    FS_DETAIL(n, N);
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(outputN, OutputN);
}

FS_DESCRIBE(NodeJob)
{
    FS_DETAIL(schema, Schema);
    FS_DETAIL(operatorSpec, OperatorSpec);
    FS_DETAIL(operatorTimeoutNanos, OperatorTimeoutNanos);
    FS_DETAIL(stream, Stream);
    FS_DETAIL(sinkMode, SinkMode);
    FS_DETAIL(outputBytesMax, OutputBytesMax);
    FS_DETAIL(repository, Repository);
    FS_DETAIL(stateMemory, StateMemory);
    FS_DETAIL(boxEnds, BoxEnds);
    FS_DETAIL(sinks, Sinks);
}

FS_DESCRIBE(Hello)
{
    FS_DETAIL(process, Process);
    FS_DETAIL(version, Version);
    FS_DETAIL(roster, Roster);
    FS_DETAIL(sentAt, SentAt);
    FS_DETAIL(life, Life);
    FS_DETAIL(beat, Beat);
    FS_DETAIL(behind, Behind);
    FS_DETAIL(ends, Ends);
    FS_DETAIL(marks, Marks);
    FS_DETAIL(dataFormat, DataFormat);
    FS_DETAIL(leaving, Leaving);
    FS_DETAIL(usage, Usage);
}

FS_DESCRIBE(Welcome)
{
    FS_DETAIL(sentAt, SentAt);
    FS_DETAIL(now, Now);
    FS_DETAIL(term, Term);
    FS_DETAIL(process, Process);
    FS_DETAIL(life, Life);
    FS_DETAIL(job, Job);
    FS_DETAIL(roster, Roster);
    FS_DETAIL(marksCounted, MarksCounted);
    FS_DETAIL(draining, Draining);
}

FS_DESCRIBE(Carried)
{
    FS_DETAIL(from, From);
    FS_DETAIL(to, To);
    FS_DETAIL(life, Life);
    FS_DETAIL(message, Message);
}

FS_DESCRIBE(InviteAsked)
{
    FS_DETAIL(key, Key);
    FS_DETAIL(roles, Roles);
    FS_DETAIL(validMs, ValidMs);
}

FS_DESCRIBE(GenerationAsked)
{
    FS_DETAIL(from, From);
    FS_DETAIL(change, Change);
    FS_DETAIL(settings, Settings);
}

FS_DESCRIBE(RosterWish)
{
    FS_CHOICE(JoinAsked, Join, one.machine);
    FS_CHOICE(LeaveAsked, Leave, one.name);
    FS_CHOICE(InviteAsked, Invite, one);
    FS_CHOICE(SettingsAsked, Settings, one.settings);
    FS_CHOICE(GenerationAsked, Generation, one);
    FS_CHOICE(ClientAsked, Client, one.client);
}

FS_DESCRIBE(RosterAsked)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(wish, Wish);
    FS_DETAIL(dataFormat, DataFormat);
    FS_DETAIL(supportsPartitions, SupportsPartitions);
}

FS_DESCRIBE(RosterAnswered)
{
    FS_DETAIL(id, Id);
    FS_FAILURE(failure, Failure);
    FS_DETAIL(roster, Roster);
}

FS_DESCRIBE(MachineBody)
{
    FS_CHOICE(Hello, Hello, one);
    FS_CHOICE(Welcome, Welcome, one);
    FS_CHOICE(Carried, Carried, one);
    FS_CHOICE(RosterAsked, Asked, one);
    FS_CHOICE(RosterAnswered, Answered, one);
}

FS_MESSAGE(MachineMessage)
{
    FS_DETAIL(protocol, Protocol);
    FS_DETAIL(cluster, Cluster);
    FS_DETAIL(body, Body);
}

}  // namespace foreshard
