#include "engine/server/generation/reprocessing_job.h"

#include "engine/cluster/jobs/job_catalog.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/generation/catch_up_watch.h"
#include "engine/server/local_cluster/readiness.h"
#include "engine/server/machine/blocking_calls.h"
#include "engine/server/machine/cluster_client.h"

#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

// Longer than the interval of the workers' summaries.
constexpr Nanos kLookAtCatchUpEvery = 700ms;
constexpr Nanos kSayCatchUpEvery = 10s;
constexpr Nanos kLeaderSilenceMin = 30s;  // covers an election
// The agent's growing pauses spread so many restarts over 6 s.
constexpr std::uint32_t kReprocessingRestartsMax = 6;

std::string catchUpProgress(const SourceSnapshot& source)
{
    const SourceSight& sight = source.sight;
    if (!sight.waitingFor.empty()) return "the new job waits: " + printable(sight.waitingFor);
    return "the new job has read " + std::to_string(source.recordsIn) + " rows, and is "
           + std::to_string(sight.lag) + ' ' + sight.unit + " behind";
}

}  // namespace

Result<ReprocessingJob> ReprocessingJob::start(const GenerationWork& preparation)
{
    ReprocessingJob made(preparation);
    const Roster& next = preparation.next.roster;
    Roster& own = made.roster_;
    own.cluster = next.generation;
    own.version = next.version;
    if (next.job != 0) own.job = next.generation;
    own.machines = withOnlyNode({preparation.stop.here.self}, preparation.stop.here.self.name);
    own.nextMember = next.nextMember;
    own.dataFormat = next.dataFormat;
    own.settings = next.settings;
    own.checkpoints = next.checkpoints;
    own.replica = next.replica;
    own.partitions = next.partitions;
    own.change.step = GenerationStep::kBuilding;
    PosixDisk disk;
    disk.keepPrivate(made.folder_.home());
    FS_TRY_STATUS(disk.createDirectories(made.folder_.path));
    FS_TRY_STATUS(made.folder_.keep(own));
    FS_TRY_STATUS(made.askLeaderTo(JobAction::kDeploy).during("start the new job"));
    made.heardAt_ = std::chrono::steady_clock::now();
    return made;
}

Status ReprocessingJob::askLeaderTo(JobAction action) const
{
    const ClusterBackup& cluster = preparation_->stop;
    Command command{.id = 1,
                    .body = ManageJobCommand{action, storageOf(roster_), cluster.here.self.name}};
    command.job = kReprocessingJob;
    return tellLeader(folder_, command, std::max(cluster.patience, kLeaderSilenceMin));
}

Result<std::optional<ClusterSnapshot>> ReprocessingJob::look()
{
    if (preparation_->isAbandoned)
        return Error{Errc::kStale, "the leader has abandoned the change: repeat the command"};
    Result<ClusterSnapshot> status =
        askStatus(folder_, 2s, roster_.job == 0 ? kReprocessingJob : "");
    const auto now = std::chrono::steady_clock::now();
    if (status.ok()) heardAt_ = now;
    if (!status.ok() && now - heardAt_ > std::max(preparation_->stop.patience, kLeaderSilenceMin))
        return status.error().during("follow the new job");
    if (!status.ok() || status->partitions.empty()) return std::optional<ClusterSnapshot>();
    for (const PartitionSnapshot& row : status->partitions)
        if (row.state == PartitionState::kFailing && !row.problem.empty())
            FS_TRY_STATUS(noteFailure(row));
    if (startObstacle(*status, {})) return std::optional<ClusterSnapshot>();
    problem_.clear();
    return std::optional(std::move(*status));
}

// A worker retries by itself, and its machine restarts one that has exited.
Status ReprocessingJob::noteFailure(const PartitionSnapshot& row)
{
    const ClusterBackup& cluster = preparation_->next.cluster;
    const auto now = std::chrono::steady_clock::now();
    if (std::exchange(problem_, printable(row.problem)).empty()) {
        failingSince_ = now;
        cluster.say("the new job is retrying: " + problem_);
    }
    if (row.restarts < kReprocessingRestartsMax && now - failingSince_ <= cluster.patience)
        return {};
    return Error{Errc::kInvalid, "the new job fails: " + problem_};
}

Result<ClusterSnapshot> ReprocessingJob::catchUp(std::optional<Nanos> patience)
{
    const auto began = std::chrono::steady_clock::now();
    auto saidAt = began;
    CatchUpWatch watch;
    for (;; std::this_thread::sleep_for(kLookAtCatchUpEvery)) {
        FS_TRY(std::optional<ClusterSnapshot> now, look());
        if (!now) watch = {};
        if (now && watch.hasCaughtUp(*now)) return std::move(*now);
        const auto time = std::chrono::steady_clock::now();
        std::string progress = now ? catchUpProgress(now->source) : "the new job is starting";
        if (!problem_.empty()) progress = "the new job is retrying: " + problem_;
        if (patience && time - began > *patience)
            return Error{Errc::kTimeout, progress}.withAdvice("raise --timeout");
        if (time - saidAt >= kSayCatchUpEvery) {
            saidAt = time;
            preparation_->next.cluster.say(progress);
        }
    }
}

Status ReprocessingJob::stop()
{
    FS_TRY_STATUS(askLeaderTo(JobAction::kStop).during("stop the new job"));
    FS_TRY(lock_, lockNextFolder(folder_.path));
    return {};
}

Result<std::shared_ptr<void>> lockNextFolder(const std::string& folder)
{
    std::shared_ptr<void> lock;
    if (std::error_code unknown; !std::filesystem::exists(folder, unknown)) return lock;
    const Status locked = repeatWhile({Errc::kBusy}, [&]() -> Status {
        FS_TRY(lock, PosixDisk().lock(DataDirectory(folder).lock()));
        return {};
    });
    FS_TRY_STATUS(locked.during("wait for the workers of the new job to stop"));
    return lock;
}

}  // namespace foreshard
