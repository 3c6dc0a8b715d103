#include "engine/server/partition/catalog_jobs.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/catalog/catalog_script.h"
#include "engine/server/catalog/definitions.h"
#include "engine/server/config/stored_settings.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/default_partitions.h"
#include "engine/server/partition/job_slots.h"
#include "engine/server/partition/logged_position.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/server_trials.h"
#include "engine/server/partition/sink_rewrite.h"

#include <numeric>

namespace foreshard {
namespace {

// The settings name a job's option as a flag.
Error asOptionError(Error error)
{
    if (!error.message.starts_with("--")) return error;
    const auto name = error.message.begin() + 2;
    std::replace(name, std::find(name, error.message.end(), ' '), '-', '_');
    error.message.replace(0, 2, "the option ");
    return sql::withState(sql::SqlState::kInvalidParameter, std::move(error));
}

Status applyJobOptions(const SettingValues& options, RunWords& words)
{
    Status applied = applySettings(options, words);
    if (applied.ok() && options.contains("shards")
        && (words.shards < 1 || words.shards > kSlotCount))
        applied = Error{Errc::kInvalid,
                        "--shards: the number is not between 1 and " + std::to_string(kSlotCount)};
    if (!words.onBadChange.empty() && words.onBadChange != "stop" && words.onBadChange != "skip")
        applied = Error{Errc::kInvalid, "--on-bad-change: the value is neither stop nor skip"};
    if (applied.ok()) return {};
    return asOptionError(applied.error().withAdvice("correct the option"));
}

Result<RunWords> wordsOfDefinition(const catalog::JobDefinition& definition, const Roster& cluster)
{
    FS_TRY_STATUS(checkMayStoreSettings(cluster));
    FS_TRY(const RunWords inherited, decodeSettings(cluster.settings));
    RunWords words;
    words.data = inherited.data;
    words.sql = definition.sql;
    if (inherited.predictor == "off") words.predictor = "off";
    SettingValues options;
    for (const auto& [name, value] : definition.flags)
        options[name] = {value};
    FS_TRY_STATUS(applyJobOptions(options, words));
    return words;
}

Result<EngineHostOptions> checkedOptions(const RunWords& words, const Roster& roster)
{
    Result<EngineHostOptions> options = partitionedJobOptions(words, roster);
    if (options.ok()) return options;
    return asOptionError(options.error());
}

Status checkSources(const RunWords& words, const StreamSchema& schema, const CatalogJob& job,
                    const std::string& machine)
{
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(words));
    for (std::size_t i = 0; i < uris.size(); ++i) {
        if (job.streams.at(i) != 0) continue;
        const std::string name = "source " + sourceText(schema, i);
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(schema, i)));
        if (uri.kind == SourceKind::kServer) FS_TRY_STATUS(testSource(uris[i]).during(name));
        FS_TRY_STATUS(checkSourceFile(uri, words, machine).during(name));
    }
    return {};
}

// The number in a slot's name is the job's generation XOR a hash of the database's address.
std::string slotOfOtherJob(const std::string& slot, std::uint64_t generationsXor)
{
    if (generationsXor == 0) return slot;
    const std::size_t number = slot.find('_') + 1;
    return slot.substr(0, number)
           + std::to_string(std::strtoull(slot.c_str() + number, nullptr, 10) ^ generationsXor);
}

// Those of the job, or of another generation with the same databases.
Status dropReplicationSlots(const RunWords& words, std::uint64_t generationsXor = 0)
{
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(words));
    for (const std::string& uri : uris) {
        if (!uri.starts_with(kDatabaseLogPrefix)) continue;
        FS_TRY(const cdc::TableAddress table, cdc::TableAddress::parse(uri));
        if (table.options.slot.empty()) continue;
        cdc::Session session;
        FS_TRY_STATUS(session.open(table.server));
        const std::string slot = slotOfOtherJob(table.options.slot, generationsXor);
        const Status dropped = cdc::dropSlot(session, slot);
        if (!dropped.ok() && dropped.error().code != Errc::kNotFound)
            return dropped.error().during("drop replication slot " + slot);
    }
    return {};
}

// Only the job's log has the names of the slots that its tables do not name.
Status dropUnnamedSlots(const MachineFolder& folder, const Roster& roster, const RunWords& words)
{
    const auto isUnnamed = [](const cdc::TableAddress& one) { return one.options.slot.empty(); };
    if (std::ranges::none_of(databaseTablesOf(words), isUnnamed)) return {};
    FS_TRY(const LoggedPosition logged,
           LoggedPosition::ofPartition(folder, roster, words, kDatabasePartition));
    FS_TRY(const std::vector<LeftSlot> slots, findLeftSlots(logged.schema, logged.position, {}));
    for (const LeftSlot& slot : slots)
        if (const Status dropped = dropSlotWithLogin(slot, {&words});
            !dropped.ok() && dropped.error().code != Errc::kNotFound)
            return dropped.error().during("drop replication slot " + slot.name);
    return {};
}

}  // namespace

void describeCatalogJob(const MachineOptions& machine, CatalogObject& object)
{
    const Result<RunWords> words = decodeSettings(object.job.settings);
    const Result<sql::Plan> plan = words.ok() ? sql::decodePlan(words->storedPlan) : words.error();
    if (!plan.ok()) return machine.log(LogLevel::kWarning, "machine: " + plan.error().message);
    if (object.job.partitions > 1)
        object.job.stages =
            std::max(object.job.stages, static_cast<std::uint32_t>(plan->stages.size() + 1));
    if (object.kind != ObjectKind::kJob) return;
    object.definition = words->sql;
    object.shape = catalog::shapeOfJob(*plan);
}

Result<std::vector<std::string>> prepareCatalogJob(const MachineOptions& machine,
                                                   catalog::JobDefinition definition,
                                                   CatalogJob& job)
{
    FS_TRY(const Membership here, machine.folder.read());
    FS_TRY(const RunWords words, wordsOfDefinition(definition, here.roster));
    if (definition.choosesPartitions) {
        // checkedOptions() reports an invalid job below.
        const auto chosen = defaultPartitions(words, rosterOfJob(here.roster, job),
                                              countOf(here.roster, MachineRole::kNode));
        if (chosen.ok()) job.partitions = *chosen;
    }
    const Roster roster = rosterOfJob(here.roster, job);
    FS_TRY(const EngineHostOptions options, checkedOptions(words, roster));
    const StreamSchema& schema = options.edge.schema;
    FS_TRY_STATUS(checkSources(words, schema, job, here.self.name));
    if (!here.roster.awaitsJob)
        definition.otherWriters[outputStreamOf(here.roster, 0)] = "the deployed job";
    FS_TRY(const SinkRewrite rewrite, planSinkRewrite(definition, roster, options));
    ServerAnswers answers{rewrite.notes, {}};
    if (rewrite.streams.empty()) {
        FS_TRY_STATUS(checkUnusedSinkFiles(options, roster));
        answers = trySinks(roster, options);
    }
    if (!answers.refusals.empty()) return answers.refusals.front();
    for (const SinkUri& sink : sinkSettingsOf(options).sinks)
        if (std::optional<std::string> warning = relativeSinkWarning(sink))
            answers.warnings.push_back(std::move(*warning));
    FS_TRY(const JobDescription description, describeJob(schema));
    RunWords stored = words;
    stored.rewrittenStreams = rewrite.streams;
    stored.storedPlan = description.storedPlan;
    job.settings = encodeSettings(std::move(stored));
    if (countShuffles(schema, job.partitions) > 0)
        job.stages = static_cast<std::uint32_t>(description.stages.size() + 1);
    if (definition.restoredGeneration == 0) return answers.warnings;
    // A slot that is in use stays.
    const Status dropped = dropReplicationSlots(words, job.id ^ definition.restoredGeneration);
    if (!dropped.ok()) answers.warnings.push_back(dropped.error().message);
    return answers.warnings;
}

Status retuneCatalogJob(const MachineOptions& machine, const catalog::JobDefinition& definition,
                        CatalogJob& job)
{
    SettingValues options;
    for (const std::string& name : catalog::tuningFlags())
        options[name] = {definition.flags.contains(name) ? definition.flags.at(name) : ""};
    FS_TRY(const Membership here, machine.folder.read());
    FS_TRY(RunWords words, decodeSettings(job.settings));
    FS_TRY_STATUS(applyJobOptions(options, words));
    FS_TRY_STATUS(checkedOptions(words, rosterOfJob(here.roster, job)));
    Bytes tuned = encodeSettings(std::move(words));
    if (areSameSettings(tuned, job.settings)) return {};
    FS_TRY_STATUS(checkMayStoreSettings(here.roster));
    job.settings = std::move(tuned);
    return {};
}

Status deleteDroppedStorage(const MachineOptions& machine, const DroppedStorage& storage)
{
    FS_TRY(const Membership here, machine.folder.read());
    const Roster& roster = here.roster;
    if (storage.stream != 0) {
        FS_TRY(const std::shared_ptr<TableStreams> streams, TableStreams::open(roster.replica));
        FS_TRY_STATUS(streams->remove(storage.stream));
    }
    const CatalogJob& job = storage.job;
    if (job.id == 0) return {};
    const bool readsDatabase = catalog::capturesChanges(job);
    FS_TRY(const RunWords words, readsDatabase ? decodeSettings(job.settings) : RunWords());
    if (readsDatabase)
        FS_TRY_STATUS(dropUnnamedSlots(machine.folder, rosterOfJob(roster, job), words));
    std::vector<std::uint32_t> stages(job.stages);
    std::iota(stages.begin(), stages.end(), 0U);
    FS_TRY_STATUS(deleteJobStorage(roster, job.id, job.partitions, stages));
    return readsDatabase ? dropReplicationSlots(words) : Status{};
}

}  // namespace foreshard
