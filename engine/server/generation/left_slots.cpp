#include "engine/server/generation/left_slots.h"

#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/server/generation/logged_position.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/partition/partition_options.h"

#include <algorithm>

namespace foreshard {
namespace {

// The only one that reads databases.
constexpr std::uint32_t kDatabasePartition = 0;

std::vector<cdc::TableAddress> databaseTablesOf(const RunWords& words)
{
    std::vector<cdc::TableAddress> tables;
    const Result<std::vector<std::string>> uris = sourceUrisOf(words);
    if (!uris.ok()) return tables;
    for (const std::string& uri : *uris) {
        if (!uri.starts_with(kDatabaseLogPrefix)) continue;
        if (auto table = cdc::TableAddress::parse(uri); table.ok()) tables.push_back(*table);
    }
    return tables;
}

Result<std::vector<LeftSlot>> slotsAt(const Result<LoggedPosition>& logged, const JobEdit* edit)
{
    if (!logged.ok()) return logged.error();
    return findLeftSlots(logged->schema, logged->position,
                         edit != nullptr ? edit->tables : decltype(edit->tables)());
}

// A stored address has no password, so one of the two jobs supplies the login.
Status dropWithLogin(const NextGeneration& next, const LeftSlot& slot)
{
    FS_TRY(const cdc::TableAddress stored, cdc::TableAddress::parse(slot.source));
    PostgresSettings server = stored.server;
    for (const RunWords* const words : {&next.cluster.words, &next.words})
        for (const cdc::TableAddress& table : databaseTablesOf(*words))
            if (publicConninfo(table.server) == publicConninfo(stored.server))
                server = table.server;
    cdc::Session session;
    FS_TRY_STATUS(session.open(server));
    // Its worker may still be ending.
    return repeatWhile({Errc::kBusy}, [&] { return cdc::dropSlot(session, slot.name); });
}

}  // namespace

void noteLeftSlots(NextGeneration& next, ChangePlan& plan)
{
    if ((plan.edit && !plan.edit->changesTables()) || databaseTablesOf(next.cluster.words).empty())
        return;
    const auto slots =
        slotsAt(LoggedPosition::ofPartition(next.cluster, kDatabasePartition), plan.edit.get());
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
        const Status dropped = dropWithLogin(next, slot);
        if (dropped.ok())
            next.cluster.say("dropped replication slot " + slot.name);
        else if (dropped.error().code != Errc::kNotFound)
            next.cluster.say("replication slot " + slot.name + " retains WAL until you run "
                             + slot.dropCommand + ": " + dropped.error().message);
    }
}

}  // namespace foreshard
