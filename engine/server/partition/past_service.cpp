#include "engine/server/partition/past_service.h"

#include "engine/job/assembly/engine_parts.h"
#include "engine/server/partition/partition_options.h"

#include <filesystem>
#include <mutex>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kPastIsCurrentFor = 1min;
constexpr Nanos kPastIsKeptFor = 15min;
constexpr Nanos kPastPatience = 20s;
constexpr Offset kPastRecordsMax = 5'000'000;

class PastService final : public WorkerService {
public:
    explicit PastService(Roster roster) : roster_(std::move(roster)) {}

    Status configure(EngineHostOptions& options) override
    {
        options_ = options;
        options_.control.dataDirectory =
            DataDirectory(options.control.dataDirectory).at("searched");
        return {};
    }

    Status complete(Env& /*control*/, EngineOptions& options) override
    {
        if (options_.edge.logs) options.restorePast = [this] { return restore(); };
        return {};
    }

    void observe(const ClusterSnapshot& /*status*/) override
    {
        const std::unique_lock lock(mutex_, std::try_to_lock);
        if (lock && mayExist_ && !isNewerThan(kPastIsKeptFor)) remove();
    }

private:
    using Clock = std::chrono::steady_clock;

    const std::string& directory() const { return options_.control.dataDirectory; }
    bool isNewerThan(Nanos age) const { return copiedAt_ && Clock::now() - *copiedAt_ < age; }

    void remove()
    {
        std::error_code ignored;
        std::filesystem::remove_all(directory(), ignored);
        mayExist_ = false;
    }

    Status copy()
    {
        PosixDisk disk;
        SystemRandom random;
        disk.keepPrivate(directory());
        FS_TRY_STATUS(disk.createDirectories(directory()));
        FS_TRY_STATUS(bindPartition(disk, options_, roster_));
        FS_TRY(PartitionLogOptions log, partitionLogOptions(disk, options_));
        log.rereadRecordsMax = kPastRecordsMax;
        return copyPartition(disk, random, *options_.edge.logs, log, RestoreDepth::kHistory);
    }

    Result<std::string> restore()
    {
        const std::lock_guard lock(mutex_);
        if (isNewerThan(kPastIsCurrentFor)) return directory();
        // Searches share a thread with the verification of checkpoints, so few may wait.
        if (!failure_.ok() && Clock::now() < retriesAt_) return failure_.error();
        remove();
        copiedAt_.reset();
        mayExist_ = true;
        const auto deadline = Clock::now() + kPastPatience;
        Status copied = copy();
        while (!copied.ok() && copied.error().code == Errc::kUnavailable
               && Clock::now() < deadline) {
            std::this_thread::sleep_for(200ms);
            copied = copy();
        }
        failure_ = copied.during("read earlier records from the partition log");
        retriesAt_ = Clock::now() + kPastPatience;
        FS_TRY_STATUS(failure_);
        copiedAt_ = Clock::now();
        return directory();
    }

    Roster roster_;
    EngineHostOptions options_;
    std::mutex mutex_;
    std::optional<Clock::time_point> copiedAt_;
    Status failure_;
    Clock::time_point retriesAt_;
    bool mayExist_ = true;  // an earlier worker may have left a copy
};

}  // namespace

std::unique_ptr<WorkerService> makePastService(const WorkerPort& port)
{
    return std::make_unique<PastService>(port.here.roster);
}

}  // namespace foreshard
