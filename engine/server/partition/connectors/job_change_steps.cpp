#include "engine/server/partition/connectors/job_change_steps.h"

#include "engine/common/base/crash_point.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/change/job_change.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/directory/stream_words.h"
#include "engine/server/host/partition_hooks.h"
#include "engine/server/partition/connectors/job_record.h"

#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

// Then the worker exits, so that the cluster's status shows the problem.
constexpr Nanos kChangePatience = 20s;
constexpr Nanos kChangeAgain = 100ms;

// Partitions share SQLite files, and wait for partition 0 to prepare a table or topic.
Status patiently(const std::function<Status()>& attempt)
{
    std::optional<std::chrono::steady_clock::time_point> deadline;
    for (;; std::this_thread::sleep_for(kChangeAgain)) {
        Status status = attempt();
        if (status.ok()
            || (status.error().code != Errc::kUnavailable && status.error().code != Errc::kBusy))
            return status;
        const auto now = std::chrono::steady_clock::now();
        if (!deadline) deadline = now + kChangePatience;
        if (now > *deadline) return status;
    }
}

// The engine binds the directory to the sinks of its options.
Status unbindOtherSinks(Disk& disk, const SinkSettings& settings)
{
    FS_TRY(const SinkDifference difference, compareSinks(disk, settings));
    for (std::size_t slot = 0; difference.any() && slot < kSinksMax; ++slot)
        FS_TRY_STATUS(disk.remove(DataDirectory(settings.dataDirectory).sinkBinding(slot)));
    return {};
}

class JobChangeSteps {
public:
    JobChangeSteps(const WorkerPort& port, CopyHistory copyHistory)
        : port_(port), copyHistory_(std::move(copyHistory))
    {
    }

    Status run(const EngineHostOptions& options) const
    {
        std::optional<JobRecord> record;
        FS_TRY_STATUS(patiently([&]() -> Status {
            FS_TRY(const auto objects, repository().list());
            FS_TRY(record, readJobRecord(repository(), objects));
            return {};
        }));
        if (!record) return {};
        const SinkSettings settings = sinkSettingsOf(options);
        FS_TRY_STATUS(adoptRecordedJob(port_.disk, settings.dataDirectory, *record));
        FS_TRY(JobChangeCore change,
               JobChangeCore::begin(std::move(*record), {port_.claim, port_.here.roster.version,
                                                         settings.sinks, settings.schema}));
        for (; change.step() != JobChangeCore::Step::kDone; change.advance())
            FS_TRY_STATUS(takeStep(options, change));
        for (const std::string& sink : change.sinks().omitted)
            say(LogLevel::kInfo, "sink " + sink + " is detached and receives no further outputs");
        return unbindOtherSinks(port_.disk, settings);
    }

private:
    Repository& repository() const { return *port_.disk.repository(); }

    Status takeStep(const EngineHostOptions& options, JobChangeCore& change) const
    {
        using Step = JobChangeCore::Step;
        switch (change.step()) {
            case Step::kStoreBegun:
            case Step::kStoreComplete:
                return writeJobRecord(repository(), port_.strand, change.record());
            case Step::kCheckOwner:
                return patiently([&]() -> Status {
                    FS_TRY(const bool owns, port_.isOwner());
                    if (owns) return {};
                    return Error{Errc::kStale, "another worker owns the partition"};
                });
            case Step::kApplyLimits: {
                FS_TRY(StreamSchema schema, applyLimits(options));
                change.setSchema(std::move(schema));
                break;
            }
            case Step::kFillSinks:
                return fill(options, change.sinks().added);
            case Step::kDone:
                break;
        }
        return {};
    }

    // Returns the job that the directory has afterwards.
    Result<StreamSchema> applyLimits(const EngineHostOptions& options) const
    {
        const std::string& data = options.control.dataDirectory;
        const StreamSchema& wanted = options.edge.schema;
        FS_TRY_STATUS(bindTimeLimits(port_.disk, data, wanted, false));
        JobRecord now;
        FS_TRY(now.schema, schemaOf(port_.disk, data));
        if (isSameStream(now.schema, wanted) || !isSameUpToLimits(now.schema, wanted))
            return now.schema;
        // The partition has no records, to which the earlier limits would apply.
        now.schema = wanted;
        FS_TRY_STATUS(adoptRecordedJob(port_.disk, data, now));
        return wanted;
    }

    Status fill(const EngineHostOptions& options, const std::vector<SinkUri>& added) const
    {
        const std::string& own = options.control.dataDirectory;
        const std::string copy = DataDirectory(own).at("history");
        FS_TRY(bool isWhole, hasAllOutputs(port_.disk, own, added));
        isWhole = isWhole || !options.edge.logs;  // there is no other copy
        // After a move, the log has older records than the buffer boxes.
        if (!isWhole) {
            say(LogLevel::kInfo, "restoring earlier records from the broker for an added sink");
            const auto restore = [&]() -> Status {
                FS_TRY_STATUS(copyHistory_(options, port_.here.roster, copy, added));
                return {};
            };
            FS_TRY_STATUS(patiently(restore));
        }
        Status filled = fillFrom(isWhole ? own : copy, options.partition->stream, added);
        std::error_code ignored;
        std::filesystem::remove_all(copy, ignored);
        return filled;
    }

    Status fillFrom(const std::string& data, std::uint64_t stream,
                    const std::vector<SinkUri>& added) const
    {
        const LogSink log = [this](LogLevel level, LogLine line) { say(level, line); };
        for (const SinkUri& sink : added) {
            FS_TRY_STATUS(
                patiently([&] { return catchUpAddedSink(port_.disk, data, sink, stream, log); }));
            crashPoint("change.sink.filled");
        }
        return {};
    }

    void say(LogLevel level, std::string_view text) const
    {
        port_.machine.log(level, {LogTopic::kSink, text});
    }

    WorkerPort port_;
    CopyHistory copyHistory_;
};

}  // namespace

Status applyJobChanges(const WorkerPort& port, const EngineHostOptions& options,
                       CopyHistory copyHistory)
{
    return JobChangeSteps(port, std::move(copyHistory)).run(options);
}

}  // namespace foreshard
