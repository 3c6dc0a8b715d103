#include "engine/server/generation/left_slots.h"

#include "engine/server/partition/job_slots.h"
#include "engine/server/partition/logged_position.h"
#include "engine/server/partition/partition_options.h"

#include <algorithm>

namespace foreshard {
namespace {

Result<std::vector<LeftSlot>> slotsAt(const Result<LoggedPosition>& logged, const JobEdit* edit)
{
    if (!logged.ok()) return logged.error();
    return findLeftSlots(logged->schema, logged->position,
                         edit != nullptr ? edit->tables : decltype(edit->tables)());
}

}  // namespace

void noteLeftSlots(NextGeneration& next, ChangePlan& plan)
{
    if ((plan.edit && !plan.edit->changesTables()) || databaseTablesOf(next.cluster.words).empty())
        return;
    const auto slots =
        slotsAt(LoggedPosition::ofPartition(next.cluster.folder, next.cluster.here.roster,
                                            next.cluster.words, kDatabasePartition),
                plan.edit.get());
    // A damaged log must not prevent the reprocessing that replaces it.
    if (slots.ok())
        next.leftSlots = *slots;
    else
        plan.notes.emplace_back(
            "the old job may leave a replication slot: find it with `foreshard pg-slots list`, and "
            "remove it with `foreshard pg-slots drop`");
    for (const LeftSlot& slot : next.leftSlots)
        plan.notes.push_back("replication slot " + slot.name + " is dropped after the switch");
}

std::vector<LeftSlot> slotsOfAbandoned(const MachineFolder& folder, std::uint64_t generation)
{
    Result<Membership> built = folder.read();
    // Release 0.4.0 gave the folder its own keys.
    if (!built.ok()) built = MachineFolder{folder.path}.read();
    if (!built.ok() || built->roster.cluster != generation) return {};
    const auto slots = slotsAt(
        LoggedPosition::ofDirectory(partitionFolder(folder.path, kDatabasePartition)), nullptr);
    return slots.ok() ? *slots : std::vector<LeftSlot>();
}

void dropLeftSlots(const NextGeneration& next, const std::vector<LeftSlot>& slots)
{
    for (const LeftSlot& slot : slots) {
        const Status dropped = dropSlotWithLogin(slot, {&next.cluster.words, &next.words});
        if (dropped.ok())
            next.cluster.say("dropped replication slot " + slot.name);
        else if (dropped.error().code != Errc::kNotFound)
            next.cluster.say("replication slot " + slot.name + " retains WAL until you run "
                             + slot.dropCommand + ": " + dropped.error().message);
    }
}

}  // namespace foreshard
