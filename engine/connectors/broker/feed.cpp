#include "engine/connectors/broker/feed.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kChunkBytes = 120U << 10U;
constexpr Nanos kStateEvery = 50ms;
constexpr Nanos kBookmarkEvery = 10s;

}  // namespace

FeedWriter::FeedWriter(FeedOptions options, MessageRows rows, std::shared_ptr<FeedQueue> queue,
                       std::vector<LogPartition> stored, Offset records)
    : options_(std::move(options)),
      rows_(std::move(rows)),
      queue_(std::move(queue)),
      begun_(records > 0),
      records_(begun_ || rows_.headerLine().empty() ? records : 1),
      partitionsMax_(kPartitionsMax + countMissing(stored))
{
    if (!options_.registry.empty())
        decoder_.emplace(options_, rows_, [shared = queue_] { return shared->waitForClose(0ms); });
    state_.replayable = options_.makesTraces();
    state_.partitions = std::move(stored);
    for (std::size_t i = 0; i < state_.partitions.size(); ++i)
        indexes_[state_.partitions[i].id] = i;
}

std::chrono::milliseconds FeedWriter::blockingPatience() const
{
    constexpr Nanos kIdleAfter = 2s;
    constexpr std::chrono::milliseconds kIdlePatience = 500ms;
    const bool isIdle = options_.share.isPartitioned() && !options_.finishAtEnd
                        && FeedClock::now() - pushedAt_ >= kIdleAfter && state_.waitingFor.empty()
                        && std::ranges::none_of(state_.partitions, &LogPartition::waits);
    return isIdle ? std::max(patience(), std::min(kIdlePatience, options_.periods.refresh))
                  : patience();
}

Status FeedWriter::begin(const std::map<PartitionId, LogBounds>& logs)
{
    begun_ = true;
    for (const auto& [id, bounds] : logs) {
        FS_TRY(const std::size_t index, indexOf(id));
        passTo(index, options_.startAtLatest ? bounds.end : bounds.first);
    }
    // A later start would find another "latest", and leave out what has come between.
    movedWithoutRow_ = options_.startAtLatest;
    return {};
}

Result<std::size_t> FeedWriter::indexOf(const PartitionId& id)
{
    if (const auto found = indexes_.find(id); found != indexes_.end()) return found->second;
    const std::size_t index = state_.partitions.size();
    if (index >= partitionsMax_)
        return Error{Errc::kUnsupported,
                     id.name() + " cannot be read: a source supports up to "
                         + std::to_string(kPartitionsMax)
                         + " partitions: divide the topics among several engines"};
    state_.partitions.push_back({id});
    nextState_ = {};  // the source must know it before its first entry
    return indexes_[id] = index;
}

void FeedWriter::show(std::size_t index, std::uint64_t end, bool waits, bool active)
{
    LogPartition& partition = state_.partitions[index];
    // What lags or waits holds the stream time back.
    const bool changes =
        end != partition.end || waits != partition.waits || active != partition.active;
    if (changes && (options_.timed || partition.end == 0)) nextState_ = {};
    partition.end = end;
    partition.waits = waits;
    partition.active = active;
}

void FeedWriter::setRetention(MessageRetention retention)
{
    if (std::exchange(state_.retention, retention) != retention) nextState_ = {};
}

void FeedWriter::showTable(const TableSight& table)
{
    if (std::exchange(state_.table, table).record != table.record) nextState_ = {};
}

Result<BrokerMessage> FeedWriter::decode(const BrokerMessage& message)
{
    for (Nanos pause = kFeedRetry;; pause = std::min<Nanos>(2 * pause, 2s)) {
        Result<BrokerMessage> decoded = decoder_->decode(message);
        if (decoded.ok() || decoded.error().code != Errc::kUnavailable) return decoded;
        if (!options_.timed) pushChunks();
        queue_->publish({state_.partitions, decoded.error().message, {}});
        if (queue_->waitForClose(pause)) return decoded;
    }
}

void FeedWriter::add(std::size_t index, const BrokerMessage& message)
{
    if (!failure_.ok()) return;
    std::optional<Result<BrokerMessage>> decoded;
    if (decoder_ && !decoded.emplace(decode(message)).ok()) {
        failure_ = decoded->error().during("decode " + state_.partitions[index].id.name() + '@'
                                           + std::to_string(message.offset));
        return;
    }
    const std::size_t before = chunk_.rows.size();
    const RejectReason reason = rows_.write(decoded ? decoded->value() : message, chunk_.rows);
    FeedPlace& place = state_.partitions[index].place;
    place = {message.offset + 1, message.offset + 1, message.checksum(), false,
             place.syncedAtSeconds};
    addEntry(index, chunk_.rows.size() - before, reason);
    if (message.timeMs) chunk_.oldestMs = std::min(chunk_.oldestMs, *message.timeMs);
    if (chunk_.rows.size() < kChunkBytes) return;
    const std::size_t entries = chunk_.entries.size();
    full_.push_back(std::exchange(chunk_, {}));
    if (!options_.timed) pushChunks();
    chunk_.rows.reserve(kChunkBytes + kChunkBytes / 16);
    chunk_.entries.reserve(entries + entries / 16);
}

void FeedWriter::passTo(std::size_t index, std::uint64_t next)
{
    FeedPlace& place = state_.partitions[index].place;
    if (next <= place.next || !failure_.ok()) return;
    place.next = next;
    addEntry(index, 0, RejectReason::kNone);
}

Status FeedWriter::lose(std::size_t index, const LogLoss& loss)
{
    FS_TRY_STATUS(failure_);
    LogPartition& partition = state_.partitions[index];
    if (loss.kind == LogLoss::Kind::kReplaced && partition.place.missing) {
        // The deletion is already recorded, so this is a new partition with the same name.
        partition.place = {};
        addEntry(index, 0, RejectReason::kNone);
        return {};
    }
    const std::string what = describeLoss(partition, loss);
    if (options_.ranges.wholeWrites && options_.onLoss == OnLoss::kStop)
        return lostTableRows().during(partition.id.name());
    if (loss.kind == LogLoss::Kind::kReplaced && options_.onLoss != OnLoss::kReread)
        return Error{Errc::kStale, what
 + ": use another --data, or add on-loss=reread to the source to process all of its current "
   "messages as new"};
    if (options_.onLoss == OnLoss::kStop)
        return Error{Errc::kGap,
                     what + ": add on-loss=skip to the source to continue without them"};
    if (loss.kind == LogLoss::Kind::kReplaced) partition.place = {};
    if (loss.kind == LogLoss::Kind::kDeleted)
        partition.place.missing = true;
    else
        partition.place.next = loss.goOnAt;
    chunk_.rows.append(what).push_back('\n');
    addEntry(index, what.size() + 1, RejectReason::kLostInput);
    if (loss.kind == LogLoss::Kind::kRemoved || loss.kind == LogLoss::Kind::kCompacted) return {};
    recordsAtLoss_ = records_;
    durableCursor_.clear();
    return {};
}

void FeedWriter::recognise(std::size_t index)
{
    if (std::exchange(state_.partitions[index].place.missing, false))
        addEntry(index, 0, RejectReason::kNone);
}

void FeedWriter::noteLast(std::size_t index, const BrokerMessage& message)
{
    if (!options_.keepOpen || !message.timeMs) return;
    LastMessage last{*message.timeMs, {}};
    const Result<BrokerMessage> decoded = decoder_ ? decoder_->decode(message) : message;
    if (decoded.ok() && rows_.write(*decoded, last.row) != RejectReason::kNone) last.row.clear();
    state_.partitions[index].last = std::make_shared<const LastMessage>(std::move(last));
    nextState_ = {};
}

void FeedWriter::setSyncedAt(std::size_t index, std::uint32_t seconds)
{
    FeedPlace& place = state_.partitions[index].place;
    if (std::exchange(place.syncedAtSeconds, seconds) != seconds && place.behindLast > 0)
        addEntry(index, 0, RejectReason::kNone);
}

const Bytes& FeedWriter::durableCursor()
{
    std::optional<SourcePosition> position = queue_->takeDurable();
    if (position && position->nextOffset >= recordsAtLoss_)
        durableCursor_ = std::move(position->cursor);
    return durableCursor_;
}

void FeedWriter::addEntry(std::size_t index, std::size_t rowBytes, RejectReason reason)
{
    chunk_.entries.push_back({state_.partitions[index].place, static_cast<std::uint32_t>(index),
                              static_cast<std::uint32_t>(rowBytes), reason});
    movedWithoutRow_ = rowBytes == 0;
    if (rowBytes > 0) ++records_;
}

// A cursor becomes durable only with a record. Without one, offsets that held nothing to take
// would be missed once retention has passed them.
void FeedWriter::addBookmark()
{
    if (!std::exchange(movedWithoutRow_, false)) return;
    // A pushed table has no retention, and its readers count on one record for each edit.
    if (options_.ranges.wholeWrites && !options_.startAtLatest) return;
    nextBookmark_ = FeedClock::now() + kBookmarkEvery;
    chunk_.rows.push_back('\n');
    chunk_.entries.push_back({{}, FeedChunk::kNoPartition, 1, RejectReason::kBlankLine});
    ++records_;
}

void FeedWriter::pushChunks()
{
    if (const auto now = FeedClock::now(); now >= nextState_ || options_.simulated) {
        state_.surveyed = true;
        nextState_ = now + kStateEvery;
        queue_->publish(state_);
    }
    if (!full_.empty() || !chunk_.entries.empty()) pushedAt_ = FeedClock::now();
    for (FeedChunk& chunk : full_)
        queue_->push(std::move(chunk));
    full_.clear();
    if (!chunk_.entries.empty()) queue_->push(std::exchange(chunk_, {}));
}

void FeedWriter::flush()
{
    if (FeedClock::now() >= nextBookmark_ || options_.simulated) addBookmark();
    pushChunks();
}

void FeedWriter::finish(const Status& outcome)
{
    if (outcome.ok()) addBookmark();
    pushChunks();
    state_.waitingFor.clear();
    state_.outcome = outcome;
    queue_->publish(state_);
}

void stepFeed(Feed& feed, FeedWriter& out, Nanos patience)
{
    feed.confirm(false);
    if (out.isOver()) return;
    Status status = feed.step(out.queue().waitForRoom(patience));
    if (!out.failure().ok()) status = out.failure();
    if (!status.ok() || (out.options().finishAtEnd && feed.isAtEnd()))
        out.finish(status);
    else
        out.flush();
}

void runFeed(Feed& feed, FeedWriter& out)
{
    // A partition gathers a trickle of messages instead of waking for each one.
    constexpr Offset kTrickleRecords = 256;
    for (Nanos pause{0}; !out.queue().waitForClose(pause);) {
        const Offset before = out.records();
        stepFeed(feed, out, kFeedWait);
        const Offset taken = out.records() - before;
        const bool gathers =
            out.options().share.isPartitioned() && taken > 0 && taken < kTrickleRecords;
        pause = out.isOver() ? kFeedWait : gathers ? 2ms : 0ms;
    }
    feed.confirm(true);
}

}  // namespace foreshard
