#include "engine/server/partition/catalog_jobs.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/postgres/replication_slots.h"
#include "engine/connectors/postgres/table_address.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/server/config/config_line.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/default_partitions.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/server_trials.h"
#include "engine/server/partition/sink_rewrite.h"

#include <numeric>

namespace foreshard {
namespace {

Bytes settingLinesOf(const catalog::JobDefinition& definition, const RunWords& cluster)
{
    std::map<std::string, std::string> flags = definition.flags;
    flags["query"] = definition.sql;
    if (cluster.predictor == "off") flags["predictor"] = "off";
    Bytes lines;
    for (const auto& [name, value] : flags) {
        auto kind = ConfigValue::Kind::kString;
        if (name == "follow" && (value == "true" || value == "false"))
            kind = ConfigValue::Kind::kBool;
        if (name == "shards" && !value.empty()
            && value.find_first_not_of("0123456789") == Bytes::npos)
            kind = ConfigValue::Kind::kNumber;
        lines += formatConfigLine(name, {kind, {value}}) + '\n';
    }
    return lines;
}

// The settings name a job's option as a flag.
Error asOptionError(Error error)
{
    if (!error.message.starts_with("--")) return error;
    const auto name = error.message.begin() + 2;
    std::replace(name, std::find(name, error.message.end(), ' '), '-', '_');
    error.message.replace(0, 2, "the option ");
    return sql::withState(sql::SqlState::kInvalidParameter, std::move(error));
}

Result<RunWords> checkedWords(const MachineOptions& machine, const Bytes& settings)
{
    Result<RunWords> words = machine.readSettings(settings);
    if (words.ok()) return words;
    return asOptionError(words.error().withoutPosition().withAdvice("correct the option"));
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
        if (uris[i].starts_with("zmq:"))
            return Error{Errc::kUnsupported, name + ": only the deployed job accepts producers"}
                .withAdvice("create a table without a connector, and INSERT or POST its rows");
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
        cdc::Session session;
        FS_TRY_STATUS(session.open(table.server));
        const std::string slot = slotOfOtherJob(table.options.slot, generationsXor);
        const Status dropped = cdc::dropSlot(session, slot);
        if (!dropped.ok() && dropped.error().code != Errc::kNotFound)
            return dropped.error().during("drop replication slot " + slot);
    }
    return {};
}

}  // namespace

Result<std::vector<std::string>> prepareCatalogJob(const MachineOptions& machine,
                                                   catalog::JobDefinition definition,
                                                   CatalogJob& job)
{
    FS_TRY(const Membership here, machine.folder.read());
    FS_TRY(const RunWords cluster, machine.readSettings(here.roster.settings));
    const Bytes lines = settingLinesOf(definition, cluster);
    FS_TRY(const RunWords words, checkedWords(machine, machine.writeSettings(lines, {})));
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
    if (rewrite.settingLines.empty()) {
        FS_TRY_STATUS(checkUnusedSinkFiles(options, roster));
        answers = trySinks(roster, options);
    }
    if (!answers.refusals.empty()) return answers.refusals.front();
    for (const SinkUri& sink : sinkSettingsOf(options).sinks)
        if (std::optional<std::string> warning = relativeSinkWarning(sink))
            answers.warnings.push_back(std::move(*warning));
    FS_TRY(const JobDescription description, describeJob(schema));
    job.settings = machine.writeSettings(lines + rewrite.settingLines, description.storedPlan);
    if (countShuffles(schema, job.partitions) > 0)
        job.stages = static_cast<std::uint32_t>(description.stages.size() + 1);
    if (definition.restoredGeneration == 0) return answers.warnings;
    // A slot that is in use stays.
    const Status dropped =
        dropReplicationSlots(words, job.generation ^ definition.restoredGeneration);
    if (!dropped.ok()) answers.warnings.push_back(dropped.error().message);
    return answers.warnings;
}

Status retuneCatalogJob(const MachineOptions& machine, const catalog::JobDefinition& definition,
                        CatalogJob& job)
{
    Bytes& settings = job.settings;
    for (const std::string& name : catalog::tuningFlags()) {
        if (const std::size_t at = settings.find('\n' + name + " = "); at != Bytes::npos)
            settings.erase(at, settings.find('\n', at + 1) - at);
        if (const auto flag = definition.flags.find(name); flag != definition.flags.end())
            settings.insert(
                settings.find('\n') + 1,
                formatConfigLine(name, {ConfigValue::Kind::kString, {flag->second}}) + '\n');
    }
    FS_TRY(const Membership here, machine.folder.read());
    FS_TRY(const RunWords words, checkedWords(machine, settings));
    FS_TRY_STATUS(checkedOptions(words, rosterOfJob(here.roster, job)));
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
    if (job.generation == 0) return {};
    std::vector<std::uint32_t> stages(job.stages);
    std::iota(stages.begin(), stages.end(), 0U);
    FS_TRY_STATUS(deleteJobStorage(roster, job.generation, job.partitions, stages));
    if (job.settings.find("postgres-cdc") == Bytes::npos) return {};
    FS_TRY(const RunWords words, machine.readSettings(job.settings));
    return dropReplicationSlots(words);
}

}  // namespace foreshard
