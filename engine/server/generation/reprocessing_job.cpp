#include "engine/server/generation/temporary_cluster.h"

#include "engine/cluster/membership/roster_core.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/host/program_paths.h"
#include "engine/server/local_cluster/readiness.h"
#include "engine/server/local_cluster/reserved_port.h"
#include "engine/server/machine/cluster_client.h"

#include <thread>

namespace foreshard {
namespace {

// Longer than the interval of the workers' summaries.
constexpr Nanos kLookAtCatchUpEvery = 700ms;
constexpr Nanos kSayCatchUpEvery = 10s;
constexpr Nanos kTemporaryStopMax = 20s;
constexpr std::int64_t kCaughtUpLagMs = 2'000;
// The agent's growing pauses spread so many restarts over 6 s.
constexpr std::uint32_t kTemporaryRestartsMax = 6;

// Whether all input that was known `before` has been read.
bool hasReadAllOf(const ClusterSnapshot& before, const ClusterSnapshot& now)
{
    const SourceSight& sight = now.source.sight;
    if (!sight.waitingFor.empty() || sight.partCount != before.source.sight.partCount) return false;
    const auto lags = [](const PartitionSnapshot& row) { return row.lagMs > kCaughtUpLagMs; };
    if (std::ranges::any_of(now.partitions, lags)) return false;
    const std::vector<SourcePart>& earlier = before.source.sight.parts;
    // A file may end with an unfinished line.
    const bool rests = sight.unit == "bytes" && now.source.bytesIn == before.source.bytesIn;
    return rests || std::ranges::all_of(sight.parts, [&earlier](const SourcePart& part) {
               const auto known = std::ranges::find(earlier, part.name, &SourcePart::name);
               return part.position >= (known == earlier.end() ? part.end : known->end);
           });
}

std::string catchUpProgress(const SourceSnapshot& source)
{
    const SourceSight& sight = source.sight;
    if (!sight.waitingFor.empty()) return "the new job waits: " + printable(sight.waitingFor);
    return "the new job has read " + std::to_string(source.recordsIn) + " rows, and is "
           + std::to_string(sight.lag) + ' ' + sight.unit + " behind";
}

}  // namespace

Result<TemporaryCluster> TemporaryCluster::start(const GenerationWork& preparation)
{
    TemporaryCluster made(preparation);
    const Roster& next = preparation.next.roster;
    FS_TRY_STATUS(
        checkEndpoint("--data: the socket for reprocessing", made.folder_.localEndpoint()));
    Roster blank;
    blank.cluster = next.generation;
    blank.settings = next.settings;
    blank.checkpoints = next.checkpoints;
    blank.replica = next.replica;
    blank.partitions = next.partitions;
    blank.change.step = GenerationStep::kBuilding;
    FS_TRY(const ReservedPort port, ReservedPort::reserve());
    Machine machine;
    machine.name = "reprocessing";
    machine.address = port.address;
    FS_TRY(machine.roles, parseRoles("edge,node"));
    FS_TRY(machine.key, made.folder_.prepare());
    FS_TRY(made.roster_, founded(std::move(blank), withHostDefaults(std::move(machine))));
    FS_TRY_STATUS(made.folder_.keep(made.roster_));
    FS_TRY(made.machine_,
           ChildProcess::start({commandLineProgram(), "serve", "--data", made.folder_.path,
                                "--exit-with-stdin", "--drain-timeout", "0"},
                               {}, DataDirectory(made.folder_.path).at("serve.log")));
    // The port stays reserved until the machine listens.
    static_cast<void>(askStatus(made.folder_, preparation.stop.patience));
    return made;
}

Result<std::optional<ClusterSnapshot>> TemporaryCluster::look()
{
    if (preparation_->isAbandoned)
        return Error{Errc::kStale, "the leader has abandoned the change: repeat the command"};
    if (machine_->wait(Nanos{0}))
        return Error{Errc::kIo, "the process that runs the new job " + machine_->exitText()};
    Result<ClusterSnapshot> status = askStatus(folder_, 2s);
    if (!status.ok() || status->partitions.empty()) return std::optional<ClusterSnapshot>();
    for (const PartitionSnapshot& row : status->partitions)
        if (row.state == PartitionState::kFailing && !row.problem.empty())
            FS_TRY_STATUS(noteFailure(row));
    if (startObstacle(*status, {})) return std::optional<ClusterSnapshot>();
    problem_.clear();
    return std::optional(std::move(*status));
}

// A worker retries by itself, and its machine restarts one that has exited.
Status TemporaryCluster::noteFailure(const PartitionSnapshot& row)
{
    const ClusterBackup& cluster = preparation_->next.cluster;
    const auto now = std::chrono::steady_clock::now();
    if (std::exchange(problem_, printable(row.problem)).empty()) {
        failingSince_ = now;
        cluster.say("the new job is retrying: " + problem_);
    }
    if (row.restarts < kTemporaryRestartsMax && now - failingSince_ <= cluster.patience) return {};
    return Error{Errc::kInvalid, "the new job fails: " + problem_};
}

Result<ClusterSnapshot> TemporaryCluster::catchUp(std::optional<Nanos> patience)
{
    const auto began = std::chrono::steady_clock::now();
    auto saidAt = began;
    std::optional<ClusterSnapshot> before;
    for (;; std::this_thread::sleep_for(kLookAtCatchUpEvery)) {
        FS_TRY(std::optional<ClusterSnapshot> now, look());
        if (now && before && hasReadAllOf(*before, *now)) return std::move(*now);
        const auto time = std::chrono::steady_clock::now();
        std::string progress = now ? catchUpProgress(now->source) : "the new job is starting";
        if (!problem_.empty()) progress = "the new job is retrying: " + problem_;
        if (patience && time - began > *patience)
            return Error{Errc::kTimeout, progress}.withAdvice("raise --timeout");
        if (time - saidAt >= kSayCatchUpEvery) {
            saidAt = time;
            preparation_->next.cluster.say(progress);
        }
        before = std::move(now);
    }
}

Status TemporaryCluster::stop()
{
    machine_->terminate();
    if (machine_->wait(kTemporaryStopMax)) return {};
    return Error{Errc::kTimeout, "the process that runs the new job does not stop: try again"};
}

}  // namespace foreshard
