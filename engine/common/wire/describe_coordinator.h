#pragma once
// Describes the partition table and the coordinator's messages: see describe.h.
#include "engine/common/model/scaling/partition_table.h"
#include "engine/common/wire/describe_snapshot.h"

namespace foreshard {

FS_DESCRIBE(PartitionGuest)
{
    FS_DETAIL(machine, Machine);
    FS_DETAIL(node, Node);
    FS_DETAIL(place, Place);
    FS_DETAIL(lent, Lent);
    FS_DETAIL(leaving, Leaving);
}

FS_DESCRIBE(PartitionAssignment)
{
    FS_DETAIL(partition, Partition);
    FS_DETAIL(owner, Owner);
    FS_DETAIL(target, Target);
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(version, Version);
    FS_DETAIL(guests, Guests);
    FS_DETAIL(live, Live);
    FS_DETAIL(isPinned, IsPinned);
    FS_DETAIL(isBalanced, IsBalanced);
}

FS_MESSAGE(PartitionTable)
{
    FS_DETAIL(version, Version);
    FS_DETAIL(rows, Rows);
    FS_DETAIL(cordoned, Cordoned);
    FS_DETAIL(draining, Draining);
    FS_DETAIL(filled, Filled);
    FS_DETAIL(balance, Balance);
    FS_DETAIL(moves, Moves);
    FS_DETAIL(failovers, Failovers);
    FS_DETAIL(logEnds, LogEnds);
    FS_DETAIL(generation, Generation);
}

FS_DESCRIBE(WorkerReport)
{
    FS_DETAIL(partition, Partition);
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(alive, Alive);
    FS_DETAIL(restarts, Restarts);
    FS_DETAIL(failures, Failures);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(fencedBy, FencedBy);
    FS_DETAIL(summary, Summary);
}

FS_DESCRIBE(ParcelNumber)
{
    FS_DETAIL(claim, Claim);
    FS_DETAIL(count, Count);
}

FS_DESCRIBE(RepairRequest)
{
    FS_DETAIL(partition, Partition);
    FS_DETAIL(id, Id);
    FS_DETAIL(objects, Objects);
    FS_DETAIL(inbox, Inbox);
    FS_DETAIL(after, After);
    FS_DETAIL(last, Last);
}

FS_DESCRIBE(LossReport)
{
    FS_DETAIL(logEnds, LogEnds);
    FS_DETAIL(requests, Requests);
    FS_DETAIL(repairs, Repairs);
}

FS_DESCRIBE(AgentReport)
{
    FS_DETAIL(process, Process);
    FS_DETAIL(seq, Seq);
    FS_DETAIL(term, Term);
    FS_DETAIL(version, Version);
    FS_DETAIL(leaving, Leaving);
    FS_DETAIL(ended, Ended);
    FS_DETAIL(workers, Workers);
    FS_DETAIL(losses, Losses);
    FS_DETAIL(generation, Generation);
}

FS_DESCRIBE(TableUpdate)
{
    FS_DETAIL(process, Process);
    FS_DETAIL(term, Term);
    FS_DETAIL(base, Base);
    FS_DETAIL(version, Version);
    FS_DETAIL(rows, Rows);
    FS_DETAIL(dismissed, Dismissed);
    FS_DETAIL(times, Times);
    FS_DETAIL(losses, Losses);
}

FS_DESCRIBE(Relayed)
{
    FS_DETAIL(partition, Partition);
    FS_DETAIL(client, Client);
    FS_DETAIL(message, Message);
}

FS_DESCRIBE(ServicePeer)
{
    FS_DETAIL(machine, Machine);
    FS_DETAIL(partition, Partition);
}

FS_DESCRIBE(Routed)
{
    FS_DETAIL(service, Service);
    FS_DETAIL(from, From);
    FS_DETAIL(to, To);
    FS_DETAIL(message, Message);
}

FS_DESCRIBE(GuestWishes)
{
    FS_DETAIL(nodes, Nodes);
    FS_DETAIL(any, Any);
    FS_DETAIL(standby, Standby);
}

FS_DESCRIBE(GuestReport)
{
    FS_DETAIL(epoch, Epoch);
    FS_DETAIL(version, Version);
    FS_DETAIL(inService, InService);
    FS_DETAIL(inUse, InUse);
    FS_DETAIL(wishes, Wishes);
    FS_DETAIL(operatorLoad, OperatorLoad);
    FS_DETAIL(saturated, Saturated);
}

FS_DESCRIBE(HandOver) { FS_DETAIL(epoch, Epoch); }

FS_DESCRIBE(PartitionBody)
{
    FS_CHOICE(AgentReport, Report, one);
    FS_CHOICE(TableUpdate, Update, one);
    FS_CHOICE(Relayed, Relayed, one);
    FS_CHOICE(Routed, Routed, one);
    FS_CHOICE(GuestReport, Guests, one);
    FS_CHOICE(GuestWishes, Wishes, one);
    FS_CHOICE(HandOver, HandOver, one);
}

FS_MESSAGE(PartitionMessage) { FS_DETAIL(body, Body); }

}  // namespace foreshard
