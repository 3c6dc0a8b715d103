#include "app/cli/run/run_edit.h"

#include "app/cli/commands.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/source/source.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_check.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/job/edit/sink_edit.h"
#include "engine/job/migration/migration.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/sql/database_positions.h"
#include "engine/storage/journal/clean_seal.h"

#include <algorithm>

namespace foreshard {
namespace {

class EndedSource final : public Source {
public:
    Result<Batch> read(std::size_t /*bytesMax*/, Instant now) override
    {
        Batch batch;
        batch.due = {now};
        batch.end = true;
        return batch;
    }
    std::string describe() const override { return "the buffer boxes"; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }
};

bool isAddedSink(const SinkDifference& difference, const SinkUri& sink)
{
    return std::ranges::count(difference.added, sink.uri, &SinkUri::uri) > 0;
}

// See streamNumbersOf().
Result<std::vector<std::uint64_t>> streamNumbersAfterEdit(Disk& disk, const DataDirectory& data)
{
    FS_TRY(std::vector<std::uint64_t> numbers, streamNumbersOf(disk, data));
    if (numbers.empty()) numbers = {SystemRandom().next() | 1U};
    return numbers;
}

Status buildEdit(const JobEdit& edit, const SavedPartition& saved, const EngineHostOptions& options,
                 RejectLimit& rejects)
{
    SourceSnapshot counts;
    EditRequest request{edit, saved, buildFolderOf(saved.data()), options.edge, false, counts};
    request.nowMs = StrandThread("fs-clock").wallNow();
    std::uint64_t noted = UINT64_MAX;
    request.onProgress = [&](std::uint64_t percent) {
        if (std::exchange(noted, percent) != percent) noteBuildProgress(saved.data(), percent);
    };
    FS_TRY_STATUS(removeTree(request.to.path()));
    SystemRandom random;
    FS_TRY_STATUS(writeEditedDirectory(request, random));
    if (counts.recordsRejected > 0)
        say("the new stages skip " + std::to_string(counts.recordsRejected)
                + " stored rows, the first because: " + rejectReasonText(counts.firstReject.reason),
            Tone::kWarning);
    return checkReprocessedRows(counts, rejects);
}

Status bindContinuedSinks(Disk& disk, const DataDirectory& data, const SinkFates& sinks,
                          const std::vector<std::uint64_t>& numbers)
{
    const DataDirectory folder = buildFolderOf(data);
    std::size_t slot = 0;
    for (const SinkUri& sink : sinks.continued) {
        const SinkBinding binding{storedSinkName(sink.uri), sink.mode, numbers.back()};
        FS_TRY_STATUS(disk.writeWhole(folder.sinkBinding(slot++), encodeSinkBinding(binding)));
    }
    if (const Result<Bytes> marker = disk.readWhole(data.at(kResinkMarker));
        marker.ok() && slot > 0)
        FS_TRY_STATUS(disk.writeWhole(folder.at(kResinkMarker), *marker));
    return storeStreamNumbers(disk, folder, numbers);
}

}  // namespace

Status checkReprocessedRows(const SourceSnapshot& source, RejectLimit& rejects)
{
    if (rejects.check(source, true).ok()) return {};
    return Error{Errc::kIo,
                 "the new job rejects " + std::to_string(source.recordsRejected)
                     + " rows, the first because: " + rejectReasonText(source.firstReject.reason)
                     + ": correct the job, or raise --max-rejects"};
}

Status examineEdit(Disk& disk, const RunWords& words, const EngineHostOptions& options,
                   ChangePlan& plan)
{
    const JobEdit& edit = *plan.edit;
    const DataDirectory data = options.control.dataDirectory;
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(words));
    FS_TRY_STATUS(checkEditedTables(disk, edit, *options.edge.doors, uris));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, data));
    FS_TRY(const auto numbers, streamNumbersAfterEdit(disk, data));
    FS_TRY(const auto slots, findLeftSlots(edit.storedSchema, saved.position(), edit.tables));
    for (const LeftSlot& slot : slots)
        plan.notes.push_back("the changed job does not read replication slot " + slot.name
                             + ", which retains WAL until you run " + slot.dropCommand);
    for (const SinkUri& sink : plan.sinks.filled) {
        FS_TRY(std::string deletions, previewEditedSink(disk, edit, sink, numbers));
        FS_TRY_STATUS(checkSinkHistory(disk, edit, data, sink));
        if (!deletions.empty()) plan.notes.push_back(std::move(deletions));
    }
    const auto& shards = saved.control().assignment.shards;
    for (const Savepoint& savepoint : saved.control().savepoints) {
        const auto shard = shards.find(savepoint.checkpoint.shard);
        if (shard == shards.end() || edit.keepsHistoryOf(shard->second.stage)) continue;
        plan.releasesSavepoints = true;
        plan.notes.push_back("savepoint '" + savepoint.name + "' is released");
    }
    if (lacksStoredRows(edit, saved))
        plan.losses.push_back("retention has deleted records, so the stored input begins at offset "
                              + std::to_string(saved.archive()->begin()));
    return {};
}

Status switchToEdit(Disk& disk, const ChangePlan& plan, const EngineHostOptions& options,
                    RejectLimit& rejects)
{
    const JobEdit& edit = *plan.edit;
    const DataDirectory data = options.control.dataDirectory;
    const DataDirectory folder = buildFolderOf(data);
    FS_TRY_STATUS(checkSeal(disk, data));
    FS_TRY(const SavedPartition saved, SavedPartition::open(disk, data));
    SinkSettings tables = sinkSettingsOf(options);
    FS_TRY(const auto numbers, streamNumbersAfterEdit(disk, data));
    std::erase_if(tables.sinks, [&edit](const SinkUri& sink) {
        return sink.kind != SinkKind::kDatabase || isNewSinkFile(sink)
               || storedOutputOf(edit, sink);
    });
    // A run without sinks drops the pending outputs of kept stages, so this build is only a trial.
    if (!tables.sinks.empty()) {
        FS_TRY_STATUS(buildEdit(edit, saved, options, rejects));
        FS_TRY_STATUS(applyBacklog(disk, options, folder));
        FS_TRY_STATUS(rehearseFilling(disk, tables, folder, numbers));
    }
    FS_TRY_STATUS(buildEdit(edit, saved, options, rejects));
    FS_TRY_STATUS(bindContinuedSinks(disk, data, plan.sinks, numbers));
    FS_TRY_STATUS(disk.writeWhole(folder.at(kEditMarker), {}));
    return switchToBuiltJob(disk, data);
}

Status applyBacklog(Disk& disk, EngineHostOptions options, const DataDirectory& data)
{
    options.control.dataDirectory = options.edge.dataDirectory = data.path();
    SinkSettings bound = sinkSettingsOf(options);
    FS_TRY(const SinkDifference difference, compareSinks(disk, bound));
    std::erase_if(bound.sinks, std::bind_front(isAddedSink, difference));
    options.sink = bound.sinks.empty() ? SinkUri{} : bound.sinks.front();
    options.moreSinks.assign(bound.sinks.begin() + (bound.sinks.empty() ? 0 : 1),
                             bound.sinks.end());
    options.predictor = false;
    options.predictorEndpoint = options.listenEndpoint = "";
    options.historyBytes = 0;
    options.control.autoscale = {};
    options.control.untilEnd = true;
    options.control.log = [](LogLevel level, LogLine line) {
        if (level == LogLevel::kWarning && line.topic == LogTopic::kSink)
            say(std::string(line.text), Tone::kWarning);
    };
    EdgeOptions& edge = options.edge;
    edge.finishAtEnd = edge.keepOpen = true;
    edge.idleMs.clear();
    // The other sinks are filled from the new frames afterwards.
    edge.boxes.retainBytes = 0;
    edge.boxes.retainAge = edge.boxes.derivedAge = {};
    edge.doors = std::make_shared<SourceDoors>(*edge.doors);
    edge.doors->openInstead = [](const SourceRequest&) -> Result<std::unique_ptr<Source>> {
        return {std::make_unique<EndedSource>()};
    };
    FS_TRY(const auto host, EngineHost::start(std::move(options)));
    while (!host->waitUntilOver(std::chrono::seconds(1))) {
    }
    return host->outcome();
}

}  // namespace foreshard
