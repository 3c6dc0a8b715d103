#include "app/backtest/input_arrivals.h"

#include "app/bench/scratch_folder.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/job/job.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/source/source.h"
#include "engine/forecast/capacity/capacity_rule.h"
#include "engine/job/directory/format_detection.h"
#include "engine/server/host/pipeline_options.h"

#include <chrono>
#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

constexpr std::size_t kArrivalBlockBytes = 1U << 20U;
constexpr Nanos kSourcePatience = 20s;

struct JobInput {
    StreamSchema schema;
    std::vector<std::string> sources;  // may contain secrets
};

Result<JobInput> inputOfJob(RunWords words)
{
    words.keepsEventTime = true;
    if (buildsPipeline(words)) {
        FS_TRY(SqlJob job, pipelineOf(words));
        for (const sql::SourceTable& table : job.plan.sources) {
            if (table.timeColumn || table.time) continue;
            return Error{Errc::kInvalid,
                         "cannot backtest: the table " + table.name + " has no event time: "
                             + (words.hasSql() ? "declare one with WATERMARK FOR" : "add --time")};
        }
        return JobInput{std::move(job.schema), std::move(job.sources)};
    }
    // The job is not run, so it needs no key.
    if (words.key.empty()) words.key = words.time;
    if (words.time.empty() && words.moreSources.empty())
        return Error{Errc::kInvalid,
                     "cannot backtest: the source has no event time: add --time FIELD"};
    JobInput input;
    FS_TRY(input.schema, streamSchema(words));
    input.sources.push_back(splitName(words.source).second);
    for (const std::string& source : words.moreSources)
        input.sources.push_back(splitName(source).second);
    return input;
}

Result<SourceDoors> readOnlyDoors(const std::vector<std::string>& sources,
                                  const std::string& folder)
{
    SourceDoors doors;
    doors.files = makePosixFileTree();
    doors.dataDirectory = folder;
    for (const std::string& source : sources) {
        FS_TRY(const SourceUri uri, parseSourceUri(source));
        if (uri.kind == SourceKind::kPushed || uri.kind == SourceKind::kSynth)
            return Error{Errc::kInvalid, "cannot backtest: " + withoutSecrets(source)
                                             + " keeps no past records: use a file or a topic"};
    }
    connectPreviewSources(doors, sources);
    return doors;
}

void noteUntimed(const ParsedBatch& block, std::size_t row, InputArrivals& arrivals)
{
    if (!arrivals.firstUntimed.empty()) return;
    const RejectReason reason = block.records.reasons[row];
    arrivals.firstUntimed =
        (row < block.lines.size() ? "line " + std::to_string(block.lines[row]) + ": " : "")
        + (reason == RejectReason::kNone ? "the time is missing, unreadable or not after 1970"
                                         : rejectReasonText(reason));
}

Error withoutTimes(const InputArrivals& arrivals)
{
    const std::string cause =
        arrivals.untimed > 0
            ? "no record has a valid event time (" + arrivals.firstUntimed
                  + "): check the source's format, its time column and the time format"
        : arrivals.filtered > 0 ? "no record passes the filter: check --where"
                                : arrivals.source + " has no records: check the source";
    return {Errc::kInvalid, "cannot backtest: " + cause};
}

void countBlock(ParsedBatch& block, InputArrivals& arrivals)
{
    block.readFields();
    arrivals.untimed += block.rejected;
    arrivals.filtered += block.filtered;
    auto minute = arrivals.counts.end();
    for (std::size_t row = 0; row < block.records.size(); ++row) {
        if (isFault(block.records.reasons[row])) noteUntimed(block, row, arrivals);
        if (block.records.kinds[row] != RecordKind::kData) continue;
        const std::int64_t timeMs = block.records.eventTimes[row];
        if (timeMs <= 0 || !isEventTime(timeMs)) {
            ++arrivals.untimed;
            noteUntimed(block, row, arrivals);
            continue;
        }
        if (minute == arrivals.counts.end() || minute->first != timeMs / kCapacityMinuteMs)
            minute = arrivals.counts.try_emplace(timeMs / kCapacityMinuteMs).first;
        ++minute->second;
        ++arrivals.records;
    }
}

Status countToEnd(Source& source, const WorkWatch& watch, InputArrivals& arrivals)
{
    const auto began = std::chrono::steady_clock::now();
    Nanos lastInput{0};
    std::string trouble = "the server did not answer: check its address";
    while (true) {
        const Nanos elapsed = std::chrono::steady_clock::now() - began;
        FS_TRY(Source::Batch batch, source.read(kArrivalBlockBytes, Instant{} + elapsed));
        countBlock(batch.parsed, arrivals);
        if (batch.end) return {};
        if (watch) watch(arrivals.records, 0);
        if (batch.sight && !batch.sight->waitingFor.empty()) trouble = batch.sight->waitingFor;
        if (!batch.parsed.records.empty()) {
            lastInput = elapsed;
            continue;
        }
        if (elapsed - lastInput > kSourcePatience)
            return Error{Errc::kUnavailable, arrivals.source + ": " + trouble};
        std::this_thread::sleep_for(5ms);
    }
}

WallMillis arrivalClock() { return std::chrono::system_clock::now().time_since_epoch() / 1ms; }

}  // namespace

Result<InputArrivals> countArrivals(RunWords words, const WorkWatch& watch)
{
    FS_TRY(JobInput input, inputOfJob(std::move(words)));
    std::error_code ignored;
    FS_TRY(const auto folder, ScratchFolder::make(std::filesystem::temp_directory_path(ignored)));
    FS_TRY(const SourceDoors doors, readOnlyDoors(input.sources, folder->path()));
    PosixDisk disk;
    detectSourceFormats(disk, doors.dataDirectory, input.schema);
    const SourceHelp help{.doors = &doors, .wallNow = arrivalClock};
    FS_TRY(const auto source, openSource(input.schema, disk, {}, 0, nullptr, true, help));
    InputArrivals arrivals;
    for (const std::string& uri : input.sources)
        arrivals.source += (arrivals.source.empty() ? "" : ", ") + withoutSecrets(uri);
    FS_TRY_STATUS(countToEnd(*source, watch, arrivals).during("cannot backtest"));
    if (arrivals.counts.empty()) return withoutTimes(arrivals);
    return arrivals;
}

}  // namespace foreshard
