#include "engine/cluster/partition/log/partition_writer.h"

#include "engine/cluster/partition/log/default_history.h"
#include "engine/cluster/partition/log/tail_records.h"
#include "engine/storage/box/whole_batches.h"
#include "engine/storage/control_log/savepoints.h"

#include <algorithm>

namespace foreshard::partition_log {
namespace {

// Small groups are this far apart on average, but a short burst does not wait.
constexpr Nanos kGroupSpacing = 5ms;
constexpr Nanos kGroupBurst = 8 * kGroupSpacing;
constexpr Nanos kRetryStep = 20ms;
constexpr Nanos kIdleCheckEvery = 5s;
constexpr int kRetryStepsMax = 16;
constexpr int kQuietFailures = 2;
constexpr std::uint64_t kSnapshotMessages = 256;
constexpr WallMillis kSnapshotMs = 600'000;

// 0: no limit.
std::uint64_t historyBytesOf(const PartitionLogOptions& options)
{
    const bool isSet = options.retainBytes > 0 || options.retainAge.count() > 0;
    const std::uint64_t wanted = isSet ? options.retainBytes : kDefaultHistoryBytes;
    const std::uint64_t allowed = options.budget->historyBytes;
    return wanted == 0 || allowed == 0 ? std::max(wanted, allowed) : std::min(wanted, allowed);
}

bool isFinal(Errc code)
{
    return code == Errc::kStale || code == Errc::kCorrupt || code == Errc::kUnsupported;
}

// The old checkpoint that `change` makes recovery depend on; null if there is none.
const CheckpointInfo* revivedBy(const ControlChange& change, const ControlState& state)
{
    if (const auto* savepoint = std::get_if<SavepointChanged>(&change))
        return state.checkpoints.find(savepoint->shard, savepoint->checkpoint);
    const auto* listed = std::get_if<CheckpointListed>(&change);
    return listed != nullptr && listed->info.setsBack ? &listed->info : nullptr;
}

}  // namespace

// Belongs to the log's thread from send() until sent().
struct PartitionWriter::Group {
    FencedLog writer;
    Cursor anchor;
    Entry entry;
    std::vector<ReplicaBatch> batches;
    Bytes encoded = {};
    int failures = 0;
    Cursor before = writer.cursor();
    Pieces records = {};  // for the local copy

    Status appendTo(BrokerLog& log)
    {
        if (encoded.empty()) {
            for (const ReplicaBatch& batch : batches) {
                FS_TRY(entry.batches.emplace_back(), toLogged(batch));
            }
            FS_TRY(encoded, encodeLogEntry(entry));
        }
        Status status = writer.append(log, encoded, anchor);
        if (status.ok())
            records = recordsOfEntry(before, writer.cursor(), encoded, !entry.snapshot.empty());
        if (status.ok() || status.error().code != Errc::kNotFound) return status;
        return lostMessages("the log does not exist");
    }
};

Status PartitionWriter::start(Env& env, const Cursor& claimed, Summary summary, Events events)
{
    FS_CHECK(claimed.owner != 0 && !summary.marks.empty());
    strand_ = &env.strand;
    cursor_ = claimed;
    summary_ = std::move(summary);
    events_ = std::move(events);
    lastBatch_ = summary_.end.batch;
    FS_TRY(journal_, SingleControlLog::open(env, options_.dataDirectory, options_.keepCheckpoints,
                                            options_.logSnapshotBytesMin));
    const auto replicate = [this](const SharedBytes& entries) {
        control_ += BytesView(entries);
        flushWhenDue();
        return Status{};
    };
    journal_->replicateBy(replicate, [this] { return term(); });
    checkWhileIdle(0);
    return copy_.start(env, claimed, summary_, [this](const Error& error) { fail(error); });
}

// Without appends, a loss would stay unnoticed until the local copy may be gone too.
void PartitionWriter::checkWhileIdle(std::uint64_t lastPosition)
{
    auto back = lifetime_.guard([this, position = cursor_.position](bool isLost) {
        if (isLost) return fail(lostMessages("the log has become shorter"));
        strand_->postAfter(kIdleCheckEvery,
                           lifetime_.guard([this, position] { checkWhileIdle(position); }));
    });
    if (sending_ || cursor_.position != lastPosition) return back(false);
    log_.workLater(
        [lastPosition, back](BrokerLog& log) mutable -> Disk::Then {
            const Result<LogExtent> extent = log.extent();
            const bool isLost = extent.ok()
                                    ? extent->end < lastPosition || extent->first == extent->end
                                    : extent.error().code == Errc::kNotFound;
            return [back, isLost]() mutable { back(isLost); };
        },
        *strand_);
}

void PartitionWriter::publish(ReplicaBatch batch)
{
    if (batch.batch != ++lastBatch_) {
        return fail({Errc::kCorrupt,
                     "the buffer boxes do not end where the log ends: their files changed after "
                     "the restore: delete "
                         + options_.dataDirectory});
    }
    batches_.push_back(std::move(batch));
    flushWhenDue();
}

void PartitionWriter::propose(ControlChange change, LogIndex expectVersion, Done done)
{
    const CheckpointInfo* old = revivedBy(change, state());
    if (old == nullptr) return journal_->propose(std::move(change), expectVersion, std::move(done));
    summary_.forgetBefore(options_.budget->logStart);
    // The local boxes may reach further back than the log, but a successor has only the log.
    if (old->n < frameNumberOf(summary_.marks.front().frames, old->shard)) {
        return done(Error{Errc::kStale,
                          "retention has deleted the records after this checkpoint from the "
                          "partition log: choose a newer checkpoint"});
    }
    ++holds_;
    journal_->propose(std::move(change), expectVersion,
                      [this, done = std::move(done)](const Result<Applied>& applied) {
                          FS_CHECK(holds_ > 0);
                          --holds_;
                          done(applied);
                      });
}

RaftSnapshot PartitionWriter::view() const
{
    RaftSnapshot view = journal_->view();
    view.term = term();
    return view;
}

Status PartitionWriter::transferLeadership(std::uint32_t /*member*/)
{
    return Error{Errc::kInvalid, "a partition has no leader election: move the partition instead"};
}

void PartitionWriter::flushWhenDue()
{
    if (sending_ || failed_ || (control_.empty() && batches_.empty())) return;
    FS_CHECK(strand_ != nullptr);
    const Instant now = strand_->now();
    if (now < nextGroup_ && batches_.size() < kBatchesInFlightMax / 2)
        return flushAfter(nextGroup_ - now);
    std::vector<ReplicaBatch> batches;
    if (!batches_.empty() && limit_.admitsBatches(summary_, state(), now)) batches.swap(batches_);
    if (control_.empty() && batches.empty()) return flushAfter(kRetryStep);
    nextGroup_ = std::clamp(nextGroup_, now - kGroupBurst, now) + kGroupSpacing;
    sending_ = true;
    const Cursor anchor = summary_.marks.back().cursor;
    Entry entry{snapshotIfDue(), std::exchange(control_, {}), {}};
    const auto group = std::make_shared<Group>(
        Group{FencedLog(cursor_), anchor, std::move(entry), std::move(batches)});
    // Once the log records a parcel as sent, only the local copy can send it again.
    copy_.afterParcels(lifetime_.guard([this, group] { send(group); }));
}

void PartitionWriter::flushAfter(Nanos delay)
{
    if (std::exchange(timerSet_, true)) return;
    strand_->postAfter(delay, lifetime_.guard([this] {
        timerSet_ = false;
        flushWhenDue();
    }));
}

Bytes PartitionWriter::snapshotIfDue()
{
    const Mark& last = summary_.marks.back();
    const WallMillis now = strand_->wallNow();
    const std::uint64_t bytes = summary_.end.bytes - last.bytes;
    const bool far = bytes >= options_.snapshotBytes
                     || cursor_.position - last.cursor.position >= kSnapshotMessages;
    const bool due = (far && bytes >= 2 * snapshotBytes_) || last.wallMs <= now - kSnapshotMs;
    if (!due || state().index == 0) return {};
    // Fails while committed entries are being written locally; a later group tries again.
    Result<Bytes> control = journal_->snapshot();
    if (!control.ok()) return {};
    summary_.control = std::move(*control);
    for (const auto& [shard, owner] : state().assignment.ended)
        summary_.end.frames.erase(shard);
    summary_.addMark(cursor_, now);
    summary_.forgetBefore(options_.budget->logStart);
    if (holds_ == 0 && !holdsJobSavepoint(state()))
        summary_.expire(Floors(state()).kept, historyBytesOf(options_), options_.retainAge);
    Bytes snapshot = encodeSummary(summary_);
    snapshotBytes_ = snapshot.size();
    return snapshot;
}

void PartitionWriter::send(const std::shared_ptr<Group>& group)
{
    FS_CHECK(sending_);
    auto back = lifetime_.guard([this, group](const Status& status) { sent(group, status); });
    log_.workLater(
        [group, back](BrokerLog& log) mutable -> Disk::Then {
            return [back, status = group->appendTo(log)]() mutable { back(status); };
        },
        *strand_);
}

void PartitionWriter::sent(const std::shared_ptr<Group>& group, const Status& status)
{
    cursor_ = group->writer.cursor();
    if (failed_) return;
    if (!status.ok()) {
        if (isFinal(status.error().code)) return fail(status.error());
        if (++group->failures >= kQuietFailures) events_.unavailable(status.error().message);
        return strand_->postAfter(kRetryStep * std::min(group->failures, kRetryStepsMax),
                                  lifetime_.guard([this, group] { send(group); }));
    }
    if (group->failures >= kQuietFailures) events_.unavailable({});
    const Entry& entry = group->entry;
    if (const Status applied = summary_.apply(entry, group->encoded.size()); !applied.ok())
        return fail(applied.error());
    copy_.keepEntry(std::move(group->records), summary_.end.batch,
                    lifetime_.guard([this, group] { commit(group->entry); }));
}

void PartitionWriter::commit(const Entry& entry)
{
    if (failed_) return;
    if (!entry.batches.empty()) events_.committed(summary_.end.batch);
    if (!entry.control.empty()) {
        journal_->takeCommitted(entry.control, [this](const Status& stored) {
            if (!stored.ok()) fail(stored.error());
        });
    }
    if (!entry.snapshot.empty()) trim();
    sending_ = false;
    flushWhenDue();
}

// Trims only what a committed snapshot has released, which is safe even for a fenced writer.
void PartitionWriter::trim()
{
    const std::uint64_t before = summary_.marks.front().cursor.position;
    if (before <= trims_.position) return;
    auto back = lifetime_.guard([this, before](const Status& status) {
        trims_.failures = status.ok() ? 0 : trims_.failures + 1;
        if (status.ok()) trims_.position = before;
        // A missing permission looks like an outage, except that it lasts while appends succeed.
        if (trims_.failures == kQuietFailures && options_.log)
            options_.log(LogLevel::kWarning,
                         "the partition log keeps growing because trimming fails: "
                             + status.error().message);
    });
    log_.workLater(
        [before, back](BrokerLog& log) mutable -> Disk::Then {
            return [back, status = log.trim(before)]() mutable { back(status); };
        },
        *strand_);
}

void PartitionWriter::fail(const Error& error)
{
    if (!std::exchange(failed_, true)) events_.failed(error);
}

}  // namespace foreshard::partition_log
