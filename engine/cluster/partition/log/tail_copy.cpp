#include "engine/cluster/partition/log/tail_copy.h"

#include "engine/cluster/partition/log/default_history.h"
#include "engine/cluster/partition/log/tail_records.h"
#include "engine/common/base/mutant.h"

namespace foreshard::partition_log {
namespace {

constexpr Nanos kCopyKeptFor = 5min;         // JetStream syncs every two minutes
constexpr Nanos kParcelsShareSyncFor = 5ms;  // unless a log entry needs them sooner
constexpr std::uint64_t kCopySegmentsMin = 8;

}  // namespace

Status TailCopy::start(Env& env, const Cursor& claimed, const Summary& summary,
                       std::function<void(const Error&)> failed)
{
    env_ = &env;
    failed_ = std::move(failed);
    lastEntry_ = env.strand.now();
    batch_ = summary.end.batch;
    end_ = logEndOf(claimed.epoch, claimed.entry);
    firstStamp_.receipt.number.claim = claimed.entry;
    firstStamp_.receipt.epoch = claimed.epoch;
    firstStamp_.receipt.owner = static_cast<std::uint32_t>(claimed.owner);
    for (const Ownership& one : summary.owners)
        firstStamp_.lastBatches[static_cast<std::uint32_t>(one.owner)] = one.lastBatch;
    if (summary.owners.size() == Summary::kOwnersMax)
        firstStamp_.lastBatches[0] = summary.owners.front().lastBatch;
    const Journal::Options journal{tailJournal(options_.dataDirectory), options_.copySegmentBytes,
                                   true, mutant(Mutant::kCopyWithoutSync) ? Nanos::max() : 0ns};
    FS_TRY(journal_, Journal::open(env, journal, {}));
    return expire();
}

void TailCopy::write(Pieces records, Strand::Task then)
{
    const auto done = [this, then = std::move(then)](const Status& status) {
        status.ok() ? then() : failed_(status.error());
    };
    const Result<JournalPosition> at = journal_->append(std::move(records), lifetime_.guard(done));
    if (!at.ok()) return failed_(at.error());
    if (!lastWritten_.insert_or_assign(at->segment, clock_).second) return;
    if (const Status expired = expire(); !expired.ok()) failed_(expired.error());
}

Status TailCopy::expire()
{
    FS_TRY(const std::uint64_t room, env_->disk.freeBytes(journal_->directory()));
    const auto& segments = journal_->segmentBytes();
    // The two newest segments may have writes under way.
    while (segments.size() > 2) {
        const std::uint64_t oldest = segments.begin()->first;
        const std::uint64_t bytes = journal_->totalBytes();
        const std::uint64_t full = bytes / options_.copySegmentBytes;
        const bool isOld = full > kCopySegmentsMin && clock_ - lastWritten_[oldest] > kCopyKeptFor;
        // Each start adds two small segments.
        const bool isLarge = full >= kCopySegmentsMax || segments.size() > 8 * kCopySegmentsMax
                             || (full > 1 && bytes > room / 4);
        if (!isOld && !isLarge) break;
        lastWritten_.erase(oldest);
        FS_TRY_STATUS(journal_->remove(oldest));
    }
    return {};
}

void TailCopy::keepEntry(Pieces records, std::uint64_t batch, Strand::Task then)
{
    const Instant now = env_->strand.now();
    clock_ += std::min<Nanos>(now - std::exchange(lastEntry_, now), 1s);
    write(std::move(records), [this, batch, then = std::move(then)] {
        batch_ = batch;
        ++end_;
        then();
    });
}

void TailCopy::keep(const std::string& inbox, ParcelNumber number,
                    const std::vector<Bytes>& messages)
{
    Pieces records;
    for (const Bytes& message : messages)
        records.emplace_back(encodeTailRecord(
            {inbox, number, {{}, {}, 0, records.size(), messages.size(), message}}));
    env_->strand.post(lifetime_.guard([this, records = std::move(records)] {
        if (unwritten_.empty())
            env_->strand.postAfter(kParcelsShareSyncFor,
                                   lifetime_.guard([this] { writeParcels(); }));
        unwritten_.insert(unwritten_.end(), records.begin(), records.end());
    }));
}

void TailCopy::writeParcels()
{
    if (unwritten_.empty()) return;
    afterWrites_.emplace_back();
    write(std::exchange(unwritten_, {}), [this] {
        const Strand::Task then = std::move(afterWrites_.front());
        afterWrites_.pop_front();
        if (then) then();
    });
}

void TailCopy::afterParcels(Strand::Task then)
{
    writeParcels();
    if (afterWrites_.empty()) return then();
    FS_CHECK(!afterWrites_.back());
    afterWrites_.back() = std::move(then);
}

ParcelStamp TailCopy::stamp(bool isFirst) const
{
    ParcelStamp made = isFirst ? firstStamp_ : ParcelStamp{firstStamp_.receipt};
    made.receipt.batch = batch_;
    return made;
}

void TailCopy::request(const std::string& inbox, std::vector<RepairRequest> requests)
{
    env_->strand.post(lifetime_.guard([this, inbox, requests = std::move(requests)] {
        requests_[inbox] = requests;
        const auto all = std::make_shared<LossReport>();
        for (const auto& [name, some] : requests_)
            all->requests.insert(all->requests.end(), some.begin(), some.end());
        requested_.store(all);
    }));
}

LossReport TailCopy::report() const
{
    LossReport made = *requested_.load();
    made.logEnds.resize(options_.partition);
    made.logEnds.push_back(end_);
    return made;
}

}  // namespace foreshard::partition_log
