#include "engine/server/generation/generation_switch.h"

#include "engine/cluster/jobs/job_catalog.h"
#include "engine/cluster/membership/generation_change.h"
#include "engine/cluster/membership/partition_count.h"
#include "engine/cluster/partition/savepoint/generation_coordinator.h"
#include "engine/common/base/crash_point.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/open_repository.h"
#include "engine/job/migration/migration.h"
#include "engine/server/generation/generation_note.h"
#include "engine/server/generation/left_slots.h"
#include "engine/server/generation/reprocessing_job.h"
#include "engine/server/local_cluster/readiness.h"
#include "engine/server/machine/cluster_client.h"
#include "engine/server/partition/predecessor.h"

#include <future>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kSwitchPoll = 200ms;
constexpr Nanos kRenewChangeEvery = 1s;

class GenerationSwitch {
public:
    GenerationSwitch(const NextGeneration& next, GenerationNote note, std::string folder)
        : next_(next),
          cluster_(next.cluster),
          old_(next.cluster.here.roster),
          note_(std::move(note)),
          folder_(std::move(folder))
    {
    }

    Status run(const std::function<Status(const GenerationWork&)>& prepare)
    {
        if (next_.task && next_.task->replacesFailingJob) FS_TRY_STATUS(endStuckChange());
        FS_TRY_STATUS(begin());
        GenerationWork preparation{next_, cluster_, isAbandoned_, afterSwitch_};
        preparation.stop.to = folder_;
        preparation.stop.sayProgress = cluster_.say;
        preparation.stop.say = [](const std::string& /*text*/) {};
        Status status = renew();
        if (status.ok()) status = whileRenewing([this] { return replaceNote(); });
        if (status.ok()) status = whileRenewing([&] { return prepare(preparation); });
        if (isCancelled())
            status = Error{Errc::kStale, "cancelled: the previous job keeps running"};
        if (!status.ok()) return abandon(status.error());
        crashPoint("change.built");
        const Result<Roster> switched = ask(GenerationStep::kSwitched, next_.roster.settings);
        if (!switched.ok()) FS_TRY_STATUS(abandon(switched.error()));
        crashPoint("change.committed");
        for (const auto& step : std::exchange(afterSwitch_, {}))
            if (const Status done = step(); !done.ok()) cluster_.say(done.error().message);
        // The next command ignores the note of another previous generation.
        static_cast<void>(GenerationNote::remove(cluster_.folder));
        dropLeftSlots(next_, next_.leftSlots);
        removeFolder();
        if (next_.task) {
            cluster_.say("the cluster switches to the new version");
            return {};
        }
        cluster_.say("the cluster has switched to generation "
                     + generationName(next_.roster.generation));
        FS_TRY_STATUS(awaitPartitions());
        cluster_.say("the streams and checkpoints of generation " + generationName(storageOf(old_))
                     + " stay for a rollback, until three newer ones have been replaced");
        return {};
    }

private:
    Result<Roster> ask(GenerationStep step, const Bytes& settings = {}) const
    {
        const Roster& roster = next_.roster;
        const GenerationChange change{step, roster.generation, roster.partitions, roster.runStream};
        return askLeader(cluster_.folder.keys(), old_,
                         GenerationAsked{old_.generation, change, settings}, cluster_.patience);
    }

    bool isCancelled() const { return next_.task && next_.task->isCancelled(); }

    // The previous change waits for partitions that will never run. It may end unless they have yet
    // to empty the sinks of an edit, whose rows a worker would then take for its own.
    Status endStuckChange() const
    {
        GenerationAsked asked{old_.generation, old_.change};
        if (std::exchange(asked.change.step, GenerationStep::kNone) == GenerationStep::kNone)
            return {};
        for (std::uint32_t i = 0; i < old_.partitions; ++i) {
            FS_TRY(const auto repository,
                   openRepository(old_.checkpoints, repositoryStreamOf(old_, i)));
            FS_TRY(const std::vector<std::string> objects, repository->list());
            if (std::ranges::count(objects, kReplacedSinksObject) > 0)
                return Error{Errc::kBusy, "the previous change has not emptied its sinks yet"}
                    .withAdvice("make them reachable, and try again");
        }
        FS_TRY_STATUS(askLeader(cluster_.folder.keys(), old_, asked, cluster_.patience));
        return {};
    }

    // The change of a killed command ends by itself.
    Status begin() const
    {
        const auto deadline = std::chrono::steady_clock::now() + cluster_.patience;
        for (;; std::this_thread::sleep_for(kSwitchPoll)) {
            const Result<Roster> begun = ask(GenerationStep::kPreparing, old_.settings);
            if (begun.ok()) return {};
            if (begun.error().code != Errc::kBusy || std::chrono::steady_clock::now() > deadline)
                return begun.error();
        }
    }

    // The leader has accepted this change, so any other change of this generation was abandoned.
    Status replaceNote() const
    {
        FS_TRY(const std::shared_ptr<void> lock, lockNextFolder(folder_));
        const std::optional<GenerationNote> earlier = GenerationNote::read(cluster_.folder);
        if (earlier && earlier->previous == note_.previous) deleteAbandoned(*earlier);
        FS_TRY_STATUS(removeTree(folder_));
        return note_.write(cluster_.folder);
    }

    // Until the outcome is known, the next command needs the folder to find the new job's slots.
    void removeFolder() const
    {
        if (const Status removed = removeTree(folder_); !removed.ok())
            cluster_.say(removed.error().message);
    }

    void deleteAbandoned(const GenerationNote& note) const
    {
        dropLeftSlots(next_, slotsOfAbandoned({folder_, cluster_.folder.home()}, note.generation));
        const Status deleted = note.deleteGeneration(old_);
        if (deleted.ok()) return;
        cluster_.say(deleted.error().message);
        sayUnused(note.generation);
    }

    // Fails only if the leader refuses.
    Status renew() const
    {
        Command renewal =
            jobSavepointCommand(SavepointAction::kCreate, switchSavepoint(next_.roster.generation));
        renewal.dryRun = true;
        const Result<CommandReply> reply = cluster_.ask(renewal);
        const auto mayPass = {Errc::kBusy, Errc::kUnavailable, Errc::kTimeout};
        if (reply.ok() || std::ranges::count(mayPass, reply.error().code) > 0) return {};
        return reply.error();
    }

    Status whileRenewing(const std::function<Status()>& work)
    {
        std::future<Status> outcome = std::async(std::launch::async, work);
        for (Nanos rest = kRenewChangeEvery; outcome.wait_for(rest) != std::future_status::ready;) {
            const auto began = std::chrono::steady_clock::now();
            if (isCancelled()) isAbandoned_ = true;
            const Status renewed = renew();
            if (!renewed.ok() && renewed.error().code == Errc::kStale) isAbandoned_ = true;
            // An overloaded leader grants a longer lease, and is asked less often.
            rest = std::clamp<Nanos>(4 * (std::chrono::steady_clock::now() - began),
                                     kRenewChangeEvery, 3 * kRenewChangeEvery);
        }
        return outcome.get();
    }

    // Succeeds if the switch was committed after all.
    Status abandon(const Error& cause)
    {
        afterSwitch_.clear();
        const Result<Roster> roster = ask(GenerationStep::kAbandoned);
        if (!roster.ok()) {
            cluster_.say(
                "the next leader resumes the previous generation, unless the switch was "
                "committed: see `foreshard ctl events`");
            return cause;
        }
        if (roster->generation == next_.roster.generation) return {};
        cluster_.say("the cluster keeps its job and its partitions");
        // The next command deletes what a worker may still be writing.
        const Result<std::shared_ptr<void>> lock = lockNextFolder(folder_);
        if (!lock.ok()) return cause;
        // Otherwise the cluster may have used the generation, and replaced it since.
        if (roster->generation == old_.generation) deleteAbandoned(note_);
        removeFolder();
        return cause;
    }

    void sayUnused(std::uint64_t generation) const
    {
        cluster_.say("any internal streams and checkpoints of generation "
                     + generationName(generation)
                     + " can be deleted: see docs/jobs/changing-a-job.md");
    }

    Status awaitPartitions() const
    {
        const auto deadline = std::chrono::steady_clock::now() + cluster_.patience;
        for (; std::chrono::steady_clock::now() < deadline;
             std::this_thread::sleep_for(kSwitchPoll)) {
            FS_TRY(const Membership now, cluster_.folder.read());
            const GenerationChange& change = now.roster.change;
            const bool isStarting =
                change.step == GenerationStep::kSwitched && change.generation == storageOf(old_);
            if (now.roster.generation != old_.generation && !isStarting) return {};
        }
        const Result<ClusterSnapshot> status = askStatus(cluster_.folder, kRenewChangeEvery);
        const auto obstacle = status.ok() ? startObstacle(*status, {}) : std::nullopt;
        return Error{Errc::kTimeout, "not all new partitions run yet"
                                         + (obstacle ? ": " + obstacle->text : std::string())}
            .withAdvice("the switch is committed, so watch `foreshard cluster status`");
    }

    const NextGeneration& next_;
    const ClusterBackup& cluster_;
    const Roster& old_;
    GenerationNote note_;
    std::string folder_;
    std::vector<std::function<Status()>> afterSwitch_;
    std::atomic<bool> isAbandoned_{false};
};

}  // namespace

Result<SavepointCut> GenerationWork::stopSources() const
{
    ClusterBackup request = stop;
    // The savepoint of a failing partition is repeated until the patience ends.
    request.ask = [this](const Command& command) -> Result<CommandReply> {
        if (isAbandoned) return Error{Errc::kStale, "the change was abandoned: repeat the command"};
        return stop.ask(command);
    };
    return takeSavepoint(request, switchSavepoint(next.roster.generation));
}

Status switchToGeneration(const NextGeneration& next,
                          const std::function<Status(const GenerationWork&)>& prepare)
{
    const DataDirectory data = next.cluster.folder.path;
    PosixDisk disk;
    disk.keepPrivate(data.path());
    FS_TRY(const std::shared_ptr<void> lock,
           disk.lock(data.at("next.lock")).during("another `cluster settings` is running"));
    FS_TRY(GenerationNote note, GenerationNote::of(next));
    return GenerationSwitch(next, std::move(note), data.at(kNextGenerationFolder)).run(prepare);
}

}  // namespace foreshard
