#include "engine/cluster/partition/savepoint/savepoint_coordinator.h"

#include "engine/common/model/plain_text.h"
#include "engine/control/view/command_reply.h"
#include "engine/storage/control_log/savepoints.h"

namespace foreshard {
namespace {

constexpr unsigned kRoundBitsPerTerm = 32;
constexpr Nanos kBetweenRounds = 3ms;
// The rounds of a long savepoint are further apart, and prolong it by at most this fraction.
constexpr int kRoundsPerAge = 20;
constexpr Nanos kBetweenRoundsMax = 500ms;
constexpr Nanos kRepeatRequestAfter = 90ms;
// Even with progress. Clients wait for a reply for ten minutes.
constexpr Nanos kSavepointMax = 8min;
// A round that takes longer lacks a worker, and the others must not pause for it.
constexpr Nanos kRoundMax = 1s;
// Before the sources stay stopped, watermarks get so long to close their windows.
constexpr Nanos kCalmBeforeStop = 1s;

bool hasMovingPartition(const PartitionTable& table)
{
    return std::ranges::any_of(table.rows, [](const auto& row) { return !row.target.empty(); });
}

}  // namespace

SavepointCoordinator::SavepointCoordinator(CoordinatorPort port)
    : port_(std::move(port)),
      ask_{std::max(port_.log.term() << kRoundBitsPerTerm, *port_.lastSeq)},
      listener_(port_.services.listen(kSavepointService, port_.env.strand,
                                      std::bind_front(&SavepointCoordinator::heard, this)))
{
}

Status SavepointCoordinator::hold(const std::string& name)
{
    if (name.empty() || name.size() > Savepoint::kNameBytesMax || printable(name) != name)
        return Error{Errc::kInvalid, "the savepoint name is invalid: use printable text"};
    if (holders_.size() >= kHoldersMax && !holders_.contains(name))
        return Error{Errc::kBusy, "too many backups are in progress: wait for one to finish"};
    holders_[name] = port_.env.strand.now() + kSavepointLease;
    return {};
}

bool SavepointCoordinator::wasTaken(const std::string& name) const
{
    const auto& blobs = port_.log.state().blobs;
    const auto isIn = [&](const char* key) {
        return blobs.contains(key) && blobs.at(key).ends_with(name);
    };
    return holders_.contains(name) || isIn(kJobSavepointKey) || isIn(kStoppedJobKey);
}

Result<bool> SavepointCoordinator::take(const std::string& client, const Command& command)
{
    const auto* const asked = std::get_if<SavepointCommand>(&command.body);
    if (asked == nullptr || asked->shard != kNoShard || command.partition != kNoPartition)
        return false;
    const bool creates = asked->action == SavepointAction::kCreate;
    if (command.dryRun || asked->action == SavepointAction::kRelease) {
        // A dry run needs no operator, so it must not start a hold of its own.
        if (creates && wasTaken(asked->name)) FS_TRY_STATUS(hold(asked->name));
        if (!command.dryRun) holders_.erase(asked->name);
        if (!command.dryRun && !cleanUp_) cleanUp_ = SavepointStep::kRelease;
        port_.clients.send(client, creates ? renewed(command) : accepted({}, command, "released"));
        return true;
    }
    if (task_ && creates && task_->name == asked->name && task_->step != SavepointStep::kResume) {
        // The client has connected again.
        task_->client = client;
        task_->command = command;
        return true;
    }
    if (task_) return Error{Errc::kBusy, "another savepoint is being taken: try again"};
    if (creates) FS_TRY_STATUS(hold(asked->name));
    task_ = Task{client, command, asked->name, port_.env.strand.now(),
                 creates ? SavepointStep::kRetain : SavepointStep::kResume};
    beginRound();
    return true;
}

CommandReply SavepointCoordinator::renewed(const Command& command) const
{
    CommandReply reply = accepted({}, command, "renewed");
    if (task_ && task_->pausedAt)
        reply.history = "the sources have paused for "
                        + std::to_string((port_.env.strand.now() - *task_->pausedAt) / 1s)
                        + " s: " + task_->finder.obstacle();
    return reply;
}

// An overloaded job drains its backlog slowly, so only the time without progress counts.
bool SavepointCoordinator::isOverdue(const Task& task) const
{
    const Instant now = port_.env.strand.now();
    const Instant progressAt = hasFailingPartition(port_.view)
                                   ? task.began
                                   : std::max(task.began, task.finder.changedAt());
    return now - progressAt >= port_.view.stretch(kPatience) || now - task.began >= kSavepointMax;
}

void SavepointCoordinator::complete(ClusterSnapshot& status)
{
    if (!port_.log.state().blobs.contains(kStoppedJobKey)) return;
    const char* const text = kStoppedByBackup;
    for (PartitionSnapshot& row : status.partitions)
        if (row.problem.empty()) row.problem = text;
    if (status.partitions.empty() && status.source.problem.empty()) status.source.problem = text;
}

std::optional<SavepointStep> SavepointCoordinator::wantedStep() const
{
    // A worker that missed the end of an earlier stop must not stay stopped.
    const bool mayWait = task_ && task_->step != SavepointStep::kRetain;
    if (cleanUp_ == SavepointStep::kResume && !mayWait) return cleanUp_;
    if (task_) return task_->step;
    return holders_.empty() ? cleanUp_ : SavepointStep::kRetain;
}

void SavepointCoordinator::tick()
{
    const Instant now = port_.env.strand.now();
    if (std::erase_if(holders_, [now](const auto& one) { return one.second <= now; }) > 0
        && !cleanUp_)
        cleanUp_ = SavepointStep::kRelease;
    if (task_ && !task_->commits && isOverdue(*task_)) return finish(timeout());
    if (now - askedAt_ < port_.view.stretch(kRepeatRequestAfter)) return;
    if (now - roundAt_ < port_.view.stretch(kRoundMax)) return ask();
    if (task_ && roundIsOpen_ && task_->step == SavepointStep::kPause)
        task_->step = SavepointStep::kRetain;
    beginRound();
}

void SavepointCoordinator::beginRound()
{
    const std::optional<SavepointStep> step = wantedStep();
    // The answers to an unfinished round stay valid, however late they are.
    if (roundIsOpen_ && step == ask_.step && step != SavepointStep::kRetain) return ask();
    roundIsOpen_ = step.has_value();
    if (!step) return;
    ask_ = {ask_.round + 1, *step};
    *port_.lastSeq = std::max(*port_.lastSeq, ask_.round);
    reports_.clear();
    roundAt_ = port_.env.strand.now();
    ask();
}

void SavepointCoordinator::ask()
{
    askedAt_ = port_.env.strand.now();
    ask_.pauseLease = port_.view.stretch(kPauseLease);
    for (const PartitionAssignment& row : port_.view.table().rows)
        if (roundIsOpen_ && !reports_.contains(row.partition))
            port_.services.send({{}, row.partition}, kSavepointService, ask_.encode());
}

void SavepointCoordinator::heard(const ServicePeer& from, const SharedBytes& message)
{
    const std::optional<SavepointReport> report = SavepointReport::decode(message);
    const std::vector<PartitionAssignment>& rows = port_.view.table().rows;
    if (!report || !roundIsOpen_ || report->round != ask_.round || from.partition >= rows.size())
        return;
    // The log of a replaced worker may have grown without that worker noticing.
    const PartitionAssignment& row = rows[from.partition];
    if (row.owner != from.machine || row.epoch != report->epoch) return;
    reports_[from.partition] = *report;
    if (reports_.size() < rows.size()) return;
    std::vector<SavepointReport> all;
    all.reserve(rows.size());
    for (const auto& [partition, one] : reports_)
        all.push_back(one);
    roundIsOpen_ = false;
    endRound(std::move(all));
}

void SavepointCoordinator::endRound(std::vector<SavepointReport> reports)
{
    const Instant now = port_.env.strand.now();
    const bool obeyed = std::ranges::all_of(reports, &SavepointReport::obeys);
    if (obeyed && cleanUp_ == ask_.step) cleanUp_.reset();
    if (obeyed && ask_.step == SavepointStep::kResume)
        port_.log.propose(BlobWritten{kStoppedJobKey, {}}, 0, [](const auto& /*outcome*/) {});
    if (!task_ || task_->commits) return;
    const Nanos rest =
        std::clamp((now - task_->began) / kRoundsPerAge, kBetweenRounds, kBetweenRoundsMax);
    port_.env.strand.postAfter(rest, lifetime_.guard([this, round = ask_.round] {
        if (round == ask_.round) beginRound();
    }));
    if (task_->step != ask_.step) return;
    if (task_->step == SavepointStep::kResume) {
        if (obeyed) finish(std::string("the sources are being read"));
    } else if (task_->step != SavepointStep::kRetain) {
        if (const auto cut = task_->finder.take(std::move(reports), now)) commit(*cut);
    } else if (obeyed) {
        const bool stops = task_->name.starts_with(kStoppingSavepoint);
        // A move that ends after the stop would write past the cut.
        if (stops && hasMovingPartition(port_.view.table())
            && now - task_->began < port_.view.stretch(kPatience / 2))
            return;
        task_->step = stops ? SavepointStep::kStop : SavepointStep::kPause;
        task_->finder = CutFinder(stops ? kCalmBeforeStop : Nanos{0});
        task_->pausedAt = now;
    }
}

// The commit proves that this machine still leads, and so that the reports were the owners'.
void SavepointCoordinator::commit(const SavepointCut& cut)
{
    FS_CHECK(task_ && task_->pausedAt);
    const std::string text =
        "savepoint '" + task_->name + "' of the whole job is taken: "
        + (task_->step == SavepointStep::kStop
               ? "the sources stay stopped"
               : "the sources paused for "
                     + std::to_string((port_.env.strand.now() - *task_->pausedAt) / 1ms) + " ms");
    const char* const key = task_->step == SavepointStep::kStop ? kStoppedJobKey : kJobSavepointKey;
    task_->commits = true;
    task_->step = SavepointStep::kRetain;
    beginRound();
    const Bytes encoded = encodeSavepointCut(cut);
    auto done = [this, text, encoded](const Result<ControlLog::Applied>& stored) {
        if (!stored.ok())
            return finish(Error{Errc::kUnavailable, "the leader has changed: try again"});
        port_.note({EventSeverity::kInfo, EventCode::kSavepointCreated, text});
        finish(text, encoded);
    };
    port_.log.propose(BlobWritten{key, encoded + task_->name}, 0, lifetime_.guard(std::move(done)));
}

void SavepointCoordinator::finish(const Result<std::string>& outcome, Bytes cut)
{
    FS_CHECK(task_.has_value());
    const Task task = *std::exchange(task_, std::nullopt);
    if (!outcome.ok()) {
        holders_.erase(task.name);
        const bool resumes =
            task.step == SavepointStep::kStop || task.step == SavepointStep::kResume;
        if (resumes || !cleanUp_)
            cleanUp_ = resumes ? SavepointStep::kResume : SavepointStep::kRelease;
    }
    CommandReply reply = outcome.ok() ? accepted({}, task.command, *outcome)
                                      : refused({}, task.command, outcome.error());
    reply.history = std::move(cut);
    port_.clients.send(task.client, reply);
    beginRound();
}

Error SavepointCoordinator::timeout() const
{
    FS_CHECK(task_.has_value());
    std::string cause = task_->pausedAt ? task_->finder.obstacle() : "a partition cannot commit";
    for (const PartitionAssignment& row : port_.view.table().rows) {
        if (port_.view.workerState(row.partition) != PartitionState::kRunning)
            cause = partitionName(row.partition) + " is not running";
    }
    const char* const task = task_->step == SavepointStep::kResume
                                 ? "not all sources have resumed yet: "
                                 : "no savepoint was taken: ";
    return Error{Errc::kTimeout, task + cause}.withAdvice(
        "see `foreshard cluster status`, and try again");
}

bool hasFailingPartition(const CoordinatorView& view)
{
    return std::ranges::any_of(view.table().rows, [&view](const PartitionAssignment& row) {
        return view.workerState(row.partition) == PartitionState::kFailing;
    });
}

}  // namespace foreshard
