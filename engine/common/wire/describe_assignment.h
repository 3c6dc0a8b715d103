#pragma once
// The shard map and its changes, described: describe.h.
#include "engine/common/model/assignment.h"
#include "engine/common/wire/describe.h"

namespace foreshard {

FS_DESCRIBE(SlotRange)
{
    FS_FIELD(first, First);
    FS_FIELD(last, Last);
}

FS_DESCRIBE(Kin)
{
    FS_FIELD(shard, Shard);
    FS_FIELD(since, Since);
}

FS_DESCRIBE(ShardAssignment)
{
    FS_FIELD(shard, Shard);
    FS_DETAIL(slots, Slots);
    FS_FIELD(node, Node);
    FS_DETAIL(box, Box);
    FS_FIELD(epoch, Epoch);
    FS_DETAIL(intervalOverrideMs, IntervalOverrideMs);
    FS_DETAIL(slotsSince, SlotsSince);
    FS_DETAIL(parent, Parent);
    FS_DETAIL(into, Into);
    FS_DETAIL(shared, Shared);
    FS_DETAIL(standby, Standby);
    FS_DETAIL(stage, Stage);
}

FS_DESCRIBE(PlanRecord)
{
    FS_FIELD(index, Index);
    FS_DETAIL(actor, Actor);
    FS_DETAIL(reason, Reason);
    FS_DETAIL(wallMs, WallMs);
    FS_DETAIL(before, Before);
    FS_DETAIL(after, After);
    FS_DETAIL(group, Group);
    FS_DETAIL(expectedMs, ExpectedMs);
    FS_DETAIL(expectedPauseMs, ExpectedPauseMs);
    FS_DETAIL(outcome, Outcome);
    FS_DETAIL(undoes, Undoes);
    FS_DETAIL(cordons, Cordons);
}

FS_DESCRIBE(PlanStep)
{
    FS_FIELD(kind, Kind);
    FS_FIELD(shard, Shard);
    FS_DETAIL(to, To);
    FS_DETAIL(slots, Slots);
    FS_DETAIL(ends, Ends);
}

FS_DESCRIBE(OpenPlan)
{
    FS_FIELD(index, Index);
    FS_DETAIL(steps, Steps);
    FS_DETAIL(left, Left);
}

FS_DESCRIBE(IntervalPolicySetting)
{
    FS_FIELD(kind, Kind);
    FS_FIELD(fixedMs, FixedMs);
    FS_DETAIL(backWithinMs, BackWithinMs);
    FS_DETAIL(overheadMaxPpm, OverheadMaxPpm);
    FS_DETAIL(bufferedBytesMax, BufferedBytesMax);
}

FS_MESSAGE(AssignmentEntry)
{
    FS_FIELD(index, Index);
    FS_DETAIL(term, Term);
    FS_FIELD(kind, Kind);
    FS_DETAIL(routing, Routing);
    FS_DETAIL(policy, Policy);
    FS_DETAIL(nodes, Nodes);
    FS_FIELD(shards, Shards);
    FS_FIELD(plan, Plan);
    FS_DETAIL(actor, Actor);
    FS_DETAIL(reason, Reason);
    FS_DETAIL(wallMs, WallMs);
    FS_FIELD(group, Group);
    FS_FIELD(steps, Steps);
    FS_DETAIL(expectedMs, ExpectedMs);
    FS_DETAIL(expectedPauseMs, ExpectedPauseMs);
    FS_DETAIL(cordons, Cordons);
    FS_DETAIL(uncordons, Uncordons);
    FS_DETAIL(undoes, Undoes);
    FS_DETAIL(balance, Balance);
}

}  // namespace foreshard
