#include "engine/server/partition/partition_resink.h"

#include "engine/common/env/real/files/lock_probe.h"
#include "engine/connectors/broker/logs/open_logs.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/job/directory/filling_plan.h"
#include "engine/job/directory/repository_binding.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/unused_directory.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/worker/worker_losses.h"

namespace foreshard {
namespace {

constexpr const char* kStopFirst = ": stop `foreshard serve` on all machines, and run resink again";

Result<SinkUri> chosenSink(const RunWords& words, const Roster& roster, const std::string& name)
{
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster));
    const std::vector<SinkUri> sinks = sinkSettingsOf(job).sinks;
    if (name.empty() && sinks.size() == 1) return sinks.front();
    FS_TRY(const SinkUri wanted, name.empty() ? SinkUri{} : resolveSinkUri(name));
    std::string names;
    for (const SinkUri& sink : sinks) {
        if (isSameSink(sink.uri, wanted.uri)) return sink;
        names += (names.empty() ? "" : ", ") + sink.uri;
    }
    return Error{Errc::kInvalid, "--sink must name one of the cluster's sinks: "
                                     + (names.empty() ? "it has none" : names)};
}

bool isSharedSink(const SinkUri& sink) { return sinkOfPartition(sink, 0, 1, false).partition != 0; }

FillingPlan fillingFor(const PartitionResink& request, const SinkUri& sink)
{
    return planResink(sink, request.options.fromCheckpoints, request.startEmpty);
}

Status checkResink(const PartitionResink& request, const SinkUri& sink, std::uint32_t partitions)
{
    if (request.only && *request.only >= partitions)
        return Error{Errc::kInvalid,
                     "--partition: use a number from 0 to " + std::to_string(partitions - 1)};
    if (request.only && isSharedSink(sink))
        return Error{Errc::kInvalid, "all partitions share " + sink.uri + ": omit --partition"};
    if (request.options.fromCheckpoints && !holdsResults(sink))
        return Error{Errc::kInvalid,
                     "--from-checkpoints fills only tables of results: omit it, or use "
                     "--start-empty, which deletes the sink's rows"};
    return {};
}

// Changes whenever a worker starts, reads input or takes a checkpoint.
Result<std::uint64_t> loggedMessages(const Roster& roster)
{
    FS_TRY(const auto logs, openBrokerLogs(roster.replica, storageOf(roster)));
    std::uint64_t messages = 0;
    for (std::uint32_t partition = 0; partition < roster.partitions; ++partition) {
        const Result<LogExtent> extent = logs->open("p-" + std::to_string(partition))->extent();
        if (!extent.ok() && extent.error().code != Errc::kNotFound) return extent.error();
        messages += extent.ok() ? extent->end : 0;
    }
    return messages;
}

Result<std::uint64_t> fillFromCopy(const PartitionCopy& copy, const SinkUri& sink,
                                   const Roster& roster, const PartitionResink& request,
                                   SinkFilling::Step step, std::unique_ptr<Store>& rewrite)
{
    ResinkOptions options = request.options;
    options.data = copy.path;
    PosixDisk disk;
    FS_TRY_STATUS(attachRepository(disk, copy.path));
    const std::uint64_t stream = outputStreamOf(roster, copy.partition);
    SinkFilling filling{.stream = stream,
                        .owner = stream,
                        .inUse = step == SinkFilling::Step::kCheck,
                        .lastStep = step,
                        .announces = step == SinkFilling::Step::kCheck,
                        .rewrite = &rewrite};
    filling.content = tookNoStream(disk, copy.path) ? SinkFilling::Content::kNothing
                                                    : fillingFor(request, sink).content;
    auto rows = fillSink(disk, options, sinkOfPartition(sink, roster, copy.partition), filling);
    if (rows.ok()) return rows;
    Error error = rows.error();
    if (error.code == Errc::kGap)
        error = error.withSuffix(
            "; --start-empty deletes the sink's rows and gives up the earlier outputs");
    return error.during("resink " + partitionName(copy.partition));
}

Status removeSinkMarkers(const std::vector<PartitionCopy>& copies)
{
    for (const PartitionCopy& copy : copies) {
        PosixDisk disk;
        FS_TRY_STATUS(attachRepository(disk, copy.path));
        FS_TRY_STATUS(disk.repository()->remove(kSinkAheadObject));
    }
    return {};
}

}  // namespace

Result<ResinkReport> resinkPartitions(const MachineFolder& folder, const Membership& here,
                                      const RunWords& words, const PartitionResink& request)
{
    using Step = SinkFilling::Step;
    const Roster& roster = here.roster;
    FS_TRY(const SinkUri sink, chosenSink(words, roster, request.options.sink));
    FS_TRY_STATUS(checkResink(request, sink, roster.partitions));
    if (const auto warning = relativeSinkWarning(sink); warning && request.options.log)
        request.options.log(LogLevel::kWarning, *warning);
    FS_TRY(const auto holder, lockHolder(DataDirectory(folder.path).lock()));
    if (holder) return Error{Errc::kBusy, folder.path + " is in use by " + *holder + kStopFirst};
    FS_TRY(const std::uint64_t before, loggedMessages(roster));
    const FillingPlan plan = fillingFor(request, sink);
    if (!plan.loss.empty() && request.options.log) request.options.log(LogLevel::kInfo, plan.loss);
    const bool replays = plan.content == SinkFilling::Content::kOutputs;
    FS_TRY(const auto copies, copyPartitions(folder, here, words, request.only,
                                             replays ? Reading::kRecords : Reading::kState));
    ResinkReport report{sink.uri};
    // All partitions rewrite a database in one transaction. For a topic, clearing all progress
    // before any row is written fences running workers, and lets every partition notice an
    // interrupted run.
    std::unique_ptr<Store> rewrite;
    for (const Step step : {Step::kCheck, Step::kClear, Step::kFill}) {
        if (step != Step::kCheck && request.options.dryRun) break;
        if (step == Step::kClear && (!isSharedSink(sink) || sink.kind == SinkKind::kDatabase))
            continue;
        for (const PartitionCopy& copy : copies) {
            FS_TRY(const auto rows, fillFromCopy(copy, sink, roster, request, step, rewrite));
            report.rows += rows;
        }
        FS_TRY(const std::uint64_t after, loggedMessages(roster));
        if (after != before)
            return Error{Errc::kBusy, std::string("a worker is still running") + kStopFirst};
    }
    if (rewrite) FS_TRY_STATUS(rewrite->endRewrite(true).during("resink " + sink.uri));
    if (!request.options.dryRun) FS_TRY_STATUS(removeSinkMarkers(copies));
    return report;
}

}  // namespace foreshard
