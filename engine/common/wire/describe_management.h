#pragma once
// The management of a cluster, its job and its clients, described: describe.h.
#include "engine/common/model/command.h"
#include "engine/common/model/machine_snapshot.h"
#include "engine/common/model/scaling/milestone.h"
#include "engine/common/wire/describe.h"
#include "engine/common/wire/describe_partition.h"

namespace foreshard {

FS_DESCRIBE(PartitionStep)
{
    FS_DETAIL(partition, Partition);
    FS_DETAIL(to, To);
}

FS_DESCRIBE(ManageJobCommand)
{
    FS_DETAIL(action, Action);
    FS_DETAIL(task, Task);
    FS_DETAIL(sql, Sql);
    FS_DETAIL(version, Version);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(fromVersion, FromVersion);
    FS_DETAIL(reprocess, Reprocess);
    FS_DETAIL(acceptPartial, AcceptPartial);
    FS_DETAIL(method, Method);
}

FS_DESCRIBE(MachineLogCommand)
{
    FS_DETAIL(machine, Machine);
    FS_DETAIL(filter, Filter);
    FS_DETAIL(lines, Lines);
}

FS_DESCRIBE(InvitationCommand)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(isOperator, IsOperator);
    FS_DETAIL(revoke, Revoke);
}

FS_DESCRIBE(JobTask)
{
    FS_DETAIL(id, Id);
    FS_DETAIL(action, Action);
    FS_DETAIL(state, State);
    FS_DETAIL(actor, Actor);
    FS_DETAIL(machine, Machine);
    FS_DETAIL(text, Text);
    FS_DETAIL(startedMs, StartedMs);
    FS_DETAIL(endedMs, EndedMs);
    FS_DETAIL(needsPartial, NeedsPartial);
}

FS_DESCRIBE(CatalogEntry)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(kind, Kind);
    FS_DETAIL(reads, Reads);
    FS_DETAIL(generation, Generation);
    FS_DETAIL(state, State);
    FS_DETAIL(machines, Machines);
    FS_DETAIL(records, Records);
    FS_DETAIL(recordsPerSecond, RecordsPerSecond);
    FS_DETAIL(lagRecords, LagRecords);
    FS_DETAIL(lagMs, LagMs);
    FS_DETAIL(problem, Problem);
    FS_DETAIL(partitions, Partitions);
}

FS_DESCRIBE(JobSnapshot)
{
    FS_DETAIL(phase, Phase);
    FS_DETAIL(version, Version);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(generation, Generation);
    FS_DETAIL(task, Task);
}

FS_DESCRIBE(Milestone)
{
    FS_DETAIL(kind, Kind);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(detectedMs, DetectedMs);
    FS_DETAIL(endedMs, EndedMs);
    FS_DETAIL(machine, Machine);
    FS_DETAIL(partitions, Partitions);
    FS_DETAIL(targets, Targets);
    FS_DETAIL(detail, Detail);
    FS_DETAIL(version, Version);
}

FS_DESCRIBE(MachineUsage)
{
    FS_DETAIL(cpuMillicores, CpuMillicores);
    FS_DETAIL(cores, Cores);
    FS_DETAIL(memoryBytes, MemoryBytes);
    FS_DETAIL(memoryTotalBytes, MemoryTotalBytes);
    FS_DETAIL(diskFreeBytes, DiskFreeBytes);
    FS_DETAIL(diskTotalBytes, DiskTotalBytes);
}

FS_DESCRIBE(NodePlace)
{
    FS_DETAIL(host, Host);
    FS_DETAIL(zone, Zone);
}

FS_DESCRIBE(MachineSnapshot)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(address, Address);
    FS_DETAIL(place, Place);
    FS_DETAIL(roles, Roles);
    FS_DETAIL(version, Version);
    FS_DETAIL(protocol, Protocol);
    FS_DETAIL(lastHeardMs, LastHeardMs);
    FS_DETAIL(leads, Leads);
    FS_DETAIL(dataFormat, DataFormat);
    FS_DETAIL(member, Member);
    FS_DETAIL(node, Node);
    FS_DETAIL(leaving, Leaving);
    FS_DETAIL(key, Key);
    FS_DETAIL(usage, Usage);
}

FS_DESCRIBE(ClientInvitation)
{
    FS_DETAIL(name, Name);
    FS_DETAIL(key, Key);
    FS_DETAIL(isOperator, IsOperator);
}

FS_DESCRIBE(JobVersionsCommand) {}

}  // namespace foreshard
