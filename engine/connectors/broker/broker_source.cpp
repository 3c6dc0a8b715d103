#include "engine/connectors/broker/broker_source.h"

#include "engine/connectors/broker/feed_runner.h"
#include "engine/connectors/broker/partition_times.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/arrival_notifier.h"
#include "engine/connectors/source/pacer.h"
#include "engine/connectors/source/stream_member.h"
#include "engine/connectors/source/time_check.h"

#include <algorithm>
#include <span>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kSightEvery = 100ms;

// Checks each run of one partition's rows. A broker's rows are never held back for later ones.
class PartitionTimeChecks {
public:
    PartitionTimeChecks(const TimeCheck& first, std::function<WallMillis()> wallNow)
        : first_(first), wallNow_(std::move(wallNow))
    {
    }

    void check(std::span<const FeedChunk::Entry> entries, std::size_t row, ParsedBatch& out)
    {
        const TimeCheck::Outlook outlook{{}, true, wallNow_()};
        for (auto entry = entries.begin(); entry != entries.end();) {
            const std::size_t partition = entry->partition;
            const std::size_t first = row;
            for (; entry != entries.end() && entry->partition == partition; ++entry)
                row += entry->rowBytes > 0 ? 1U : 0U;
            checks_.try_emplace(partition, first_).first->second.check(out, first, row, outlook);
        }
    }

private:
    TimeCheck first_;
    std::function<WallMillis()> wallNow_;
    std::map<std::size_t, TimeCheck> checks_;
};

// At a start, the retention under which earlier batches were traced is unknown.
bool endangersTraces(const FeedState& before, const FeedState& now)
{
    if (!now.replayable || !now.retention) return false;
    return before.retention ? *now.retention < *before.retention : !isReliable(*now.retention);
}

class BrokerSource final : public Source, public ArrivalNotifier {
public:
    BrokerSource(const SourceRequest& request, std::unique_ptr<RecordFormat> format,
                 const TimeCheck& check)
        : uri_(request.schema.source),
          reader_(std::move(format)),
          times_(check, request.help.wallNow),
          pacer_(request.ratePerSecond),
          position_(request.resumeAt),
          holds_(request, state_)
    {
        traits_.wallNow = request.help.wallNow;
        if (request.help.doors != nullptr)
            traits_.onTracesAtRisk = request.help.doors->onTracesAtRisk;
    }
    Status start(FeedSetup setup);

    Result<Batch> read(std::size_t bytesMax, Instant now) override;
    void durable(const SourcePosition& position) override;
    std::string describe() const override { return uri_; }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }
    bool announceArrivals(std::function<void()> notice) override
    {
        if (feed_.hasThread()) feed_.queue().announceArrivals(std::move(notice));
        return feed_.hasThread();
    }

    // These three are for a pushed table, whose stream is the only partition.
    void noteIn(CommitCut& cut, std::size_t index);
    void takeOnlyBefore(std::uint64_t position) { limit_ = position; }
    bool isAtLimit() const { return !entriesLeft_.empty() && isBeyondLimit(entriesLeft_.front()); }

private:
    using Entries = std::span<const FeedChunk::Entry>;
    struct Traits {
        bool rowsAreJson = false;
        bool isShare = false;
        std::uint64_t firstOffset = 0;  // sequence numbers begin at 1
        std::function<WallMillis()> wallNow;
        std::function<void()> onTracesAtRisk;
    };

    bool isBeyondLimit(const FeedChunk::Entry& entry) const
    {
        return entry.rowBytes > 0 && entry.after.next > 0 && entry.after.next - 1 > limit_;
    }
    bool hasEntries();
    std::int64_t eventTimeOf(BytesView row);
    void takeEntries(std::size_t rowsMax, ParsedBatch& out);
    void trace(Entries entries, ParsedBatch& out) const;
    void addHeader(ParsedBatch& out);
    void follow(Entries entries, std::size_t firstRow, ParsedBatch& out);
    SourceSight sight() const;

    std::string uri_;
    RowReader reader_;
    PartitionTimeChecks times_;
    Pacer pacer_;
    SourcePosition position_;
    Bytes headerLine_;
    Traits traits_;
    FeedState state_;  // with the places of what was handed to the edge
    PartitionTimes holds_;
    FeedChunk chunk_;
    Entries entriesLeft_;  // of chunk_
    BytesView rowsLeft_;   // likewise
    std::vector<RowCut> cuts_;
    Instant nextSight_;
    std::uint64_t limit_ = UINT64_MAX;
    FeedRunner feed_;
};

Status BrokerSource::start(FeedSetup setup)
{
    headerLine_ = setup.rows.headerLine();
    traits_.rowsAreJson = setup.rowsAreJson();
    traits_.isShare = setup.options.share.isPartitioned();
    traits_.firstOffset = setup.options.address.traits().firstOffset;
    if (position_.nextOffset > 0) {
        FS_TRY(state_.partitions, decodeCursor(position_.cursor));
        durable(position_);
    }
    return feed_.start(std::move(setup), state_.partitions, position_.nextOffset);
}

Result<Source::Batch> BrokerSource::read(std::size_t bytesMax, Instant now)
{
    Batch batch;
    feed_.poll();
    const std::size_t rowsMax = pacer_.allowed(now);
    batch.due = pacer_.due(now);
    const RecordColumns& records = batch.parsed.records;
    const std::uint64_t begin = position_.byte;
    while (hasEntries() && !isAtLimit() && records.size() < rowsMax
           && position_.byte - begin < bytesMax)
        takeEntries(rowsMax - records.size(), batch.parsed);
    pacer_.take(records.size());
    batch.times.push_back(holds_.passTime(now));
    if ((entriesLeft_.empty() || isAtLimit()) && state_.outcome) {
        batch.end = state_.outcome->ok();
        if (!batch.end && records.empty()) return state_.outcome->error();
    }
    if (!records.empty()) position_.cursor = encodeCursor(state_.partitions);
    batch.after = position_;
    if (traits_.isShare && state_.waitingFor.empty()) {
        // A partition that seems idle adopts the stream time of the others.
        const bool hasMore = std::ranges::any_of(state_.partitions, PartitionTimes::hasMore);
        batch.hasBacklog = !batch.end && (!state_.surveyed || hasMore);
        if (state_.surveyed && state_.partitions.empty())
            batch.times.front().inputs = InputTime::Inputs::kAbsent;
    }
    batch.timesChecked = true;
    batch.parsed.absentField = reader_.format().absentField();
    if (now >= nextSight_ || batch.end) {
        nextSight_ = now + kSightEvery;
        batch.sight = sight();
    }
    return batch;
}

void BrokerSource::durable(const SourcePosition& position)
{
    feed_.queue().setDurable(position);
}

void BrokerSource::noteIn(CommitCut& cut, std::size_t index)
{
    hasEntries();
    const std::uint64_t next = state_.partitions.empty() ? 0 : state_.partitions[0].place.next;
    cut.note(index, state_.table, std::max<std::uint64_t>(next, 1) - 1);
}

bool BrokerSource::hasEntries()
{
    FeedQueue::Taken taken = feed_.queue().take(entriesLeft_.empty());
    if (taken.state) {
        if (position_.nextOffset > 0 && traits_.onTracesAtRisk
            && endangersTraces(state_, *taken.state))
            traits_.onTracesAtRisk();
        std::vector<LogPartition>& theirs = taken.state->partitions;
        state_.partitions.resize(theirs.size());
        for (std::size_t i = 0; i < theirs.size(); ++i)
            theirs[i].place = state_.partitions[i].place;
        state_ = std::move(*taken.state);
        holds_.noteState();
        for (std::size_t i = 0; i < state_.partitions.size(); ++i)
            if (holds_.needsLastRow(i))
                holds_.noteLastRow(i, eventTimeOf(state_.partitions[i].last->row));
    }
    if (taken.chunk) {
        chunk_ = std::move(*taken.chunk);
        entriesLeft_ = chunk_.entries;
        rowsLeft_ = chunk_.rows;
    }
    return !entriesLeft_.empty();
}

std::int64_t BrokerSource::eventTimeOf(BytesView row)
{
    if (row.empty()) return kNoTime;
    ParsedBatch parsed;
    SourcePosition position = position_;
    cuts_ = {{row.size(), RejectReason::kNone, true, traits_.rowsAreJson}};
    reader_.read(parsed.arena.store(row), cuts_, position, parsed);
    return parsed.records.streamTimes[0];
}

void BrokerSource::takeEntries(std::size_t rowsMax, ParsedBatch& out)
{
    cuts_.clear();
    std::size_t count = 0;
    std::size_t bytes = 0;
    for (; count < entriesLeft_.size() && cuts_.size() < rowsMax; ++count) {
        const FeedChunk::Entry& entry = entriesLeft_[count];
        if (isBeyondLimit(entry)) break;
        if (entry.rowBytes > 0)
            cuts_.push_back({entry.rowBytes, entry.reason, true, traits_.rowsAreJson});
        bytes += entry.rowBytes;
    }
    if (bytes > 0 && position_.nextOffset == 0 && !headerLine_.empty()) addHeader(out);
    const bool whole = bytes == chunk_.rows.size() && bytes >= ByteArena::kAdoptedMin;
    const BytesView block = whole ? out.arena.adopt(std::exchange(chunk_.rows, {}))
                                  : out.arena.store(rowsLeft_.substr(0, bytes));
    const std::size_t firstRow = out.records.size();
    trace(entriesLeft_.first(count), out);
    reader_.read(block, cuts_, position_, out);
    times_.check(entriesLeft_.first(count), firstRow, out);
    follow(entriesLeft_.first(count), firstRow, out);
    entriesLeft_ = entriesLeft_.subspan(count);
    rowsLeft_.remove_prefix(bytes);
}

// Notes the rows that are parsed next. A batch with the header, a loss or a message that may become
// decodable later gets no trace.
void BrokerSource::trace(Entries entries, ParsedBatch& out) const
{
    if (!state_.replayable) return out.trace.reset();
    if (state_.retention && !staysReadable(*state_.retention, chunk_.oldestMs, traits_.wallNow()))
        return out.trace.reset();
    if (out.records.empty()) out.trace = std::make_shared<InputTrace>();
    if (!out.trace) return;
    std::vector<InputRun>& runs = out.trace->runs;
    std::optional<std::uint32_t> previous;
    for (const FeedChunk::Entry& entry : entries) {
        if (entry.rowBytes == 0) continue;
        if (entry.reason == RejectReason::kLostInput || entry.reason == RejectReason::kUndecodable)
            return out.trace.reset();
        if (entry.partition == FeedChunk::kNoPartition) {
            runs.push_back({{}, 0, 0, 0, 0, previous.has_value(), "\n", entry.reason});
        } else if (previous != entry.partition) {
            const PartitionId& id = state_.partitions[entry.partition].id;
            runs.push_back({id.topic, id.number, entry.after.next - 1, 0, 0, previous.has_value()});
        }
        previous = entry.partition;
        runs.back().end = entry.after.next;
        ++runs.back().rows;
        out.trace->bytes += entry.rowBytes;
    }
}

void BrokerSource::addHeader(ParsedBatch& out)
{
    out.trace.reset();
    RecordView header;
    header.kind = RecordKind::kHeader;
    header.raw = out.arena.store(headerLine_);
    out.records.append(header);
    out.lines.push_back(1);
    pass(position_, header.raw, {});
}

// Moves the partitions on, and gives each record what depends on its partition.
void BrokerSource::follow(Entries entries, std::size_t firstRow, ParsedBatch& out)
{
    RecordColumns& records = out.records;
    std::size_t next = firstRow;
    std::size_t heldFor = FeedChunk::kNoPartition;
    std::int64_t heldAtMs = kNoTime;
    for (const FeedChunk::Entry& entry : entries) {
        if (entry.partition == FeedChunk::kNoPartition) {
            ++next;
            continue;
        }
        LogPartition& partition = state_.partitions[entry.partition];
        partition.place = entry.after;
        if (entry.rowBytes == 0) continue;
        const std::size_t row = next++;
        if (traits_.rowsAreJson && isFault(records.reasons[row])) {
            position_.byte -= records.raw[row].size();
            nameFaultyRow(out, row, partition.id, entry.after.next - 1);
            position_.byte += records.raw[row].size();
        }
        const std::int64_t ms = records.streamTimes[row];
        if (ms == kNoTime) continue;
        if (std::exchange(heldFor, entry.partition) != entry.partition)
            heldAtMs = holds_.heldBackAtMs(heldFor);
        holds_.noteRow(heldFor, ms);
        records.streamTimes.set(row, std::min(ms, heldAtMs));
    }
}

SourceSight BrokerSource::sight() const
{
    SourceSight sight{{}, "messages", state_.waitingFor};
    for (const LogPartition& one : state_.partitions) {
        const std::uint64_t next = one.place.next;
        const char* state = next < one.end ? "reading" : "at its end";
        const std::uint64_t first = traits_.firstOffset;
        sight.parts.push_back({one.id.name(), std::max(next, first) - first,
                               std::max({next, one.end, first}) - first,
                               one.waits ? "waiting" : state});
    }
    const MessageRetention retention = state_.retention.value_or(kNotRetained);
    constexpr WallMillis kPlausibleMs = INT64_MAX / 2;
    if (retention != kNotRetained && retention.count() < kPlausibleMs && chunk_.oldestMs > 0
        && chunk_.oldestMs < kPlausibleMs)
        sight.expiresMs = chunk_.oldestMs + retention.count();
    return sight;
}

// Reads a pushed table only up to the cut that it shares with the job's other pushed tables.
class PushedSource final : public Source, public ArrivalNotifier, public StreamMember {
public:
    // Tables with the same `log` have one commit log.
    PushedSource(std::unique_ptr<BrokerSource> source, std::string log)
        : source_(std::move(source)), log_(std::move(log))
    {
    }

    Result<Batch> read(std::size_t bytesMax, Instant now) override
    {
        source_->noteIn(*cut_, index_);
        if (index_ == 0) cut_->advance();
        source_->takeOnlyBefore(cut_->limit(index_));
        FS_TRY(Batch batch, source_->read(bytesMax, now));
        source_->noteIn(*cut_, index_);
        batch.endsInTransaction = cut_->isOpen();
        batch.hasBacklog = batch.hasBacklog || source_->isAtLimit();
        if (standing() != Standing::kAtCommit) batch.times.front().behind = true;
        return batch;
    }
    void durable(const SourcePosition& position) override { source_->durable(position); }
    std::string describe() const override { return source_->describe(); }
    std::uint64_t openRowLine() const override { return 0; }
    bool replayable() const override { return true; }
    bool comparable() const override { return false; }
    bool continues() const override { return false; }
    bool announceArrivals(std::function<void()> notice) override
    {
        return source_->announceArrivals(std::move(notice));
    }

    Result<bool> join(Source& first) override
    {
        const auto* const other = dynamic_cast<PushedSource*>(&first);
        if (other == nullptr || other->log_ != log_) return false;
        cut_ = other->cut_;
        index_ = cut_->add();
        return true;
    }
    Standing standing() const override
    {
        if (!cut_->isKnown()) return Standing::kUnknown;
        return cut_->isOpen() ? Standing::kInTransaction : Standing::kAtCommit;
    }

private:
    std::unique_ptr<BrokerSource> source_;
    std::string log_;
    std::shared_ptr<CommitCut> cut_ = std::make_shared<CommitCut>();
    std::size_t index_ = cut_->add();
};

// Empty unless the source follows one pushed table.
std::string commitLogOf(const FeedOptions& options)
{
    if (!options.ranges.wholeWrites || options.finishAtEnd || !options.share.owns(0)
        || options.ranges.streams.count > 0 || !options.subject.empty())
        return {};
    const std::string& stream = options.topics.front();
    return serverList(options.address) + '/' + stream.substr(0, stream.rfind('_'));
}

Result<std::unique_ptr<Source>> startBrokerSource(FeedSetup setup, const SourceRequest& request)
{
    FS_TRY(std::unique_ptr<RecordFormat> format, setup.makeFormat(request));
    FS_TRY(TimeCheck check, TimeCheck::of(request.schema, request.help.only.value_or(0)));
    check.setLatest(std::min(request.resumeAt.latestMs, request.resumeAt.streamTimeMs));
    auto source = std::make_unique<BrokerSource>(request, std::move(format), check);
    std::string log = commitLogOf(setup.options);
    FS_TRY_STATUS(source->start(std::move(setup)));
    if (log.empty()) return std::unique_ptr<Source>(std::move(source));
    return {std::make_unique<PushedSource>(std::move(source), std::move(log))};
}

}  // namespace

Result<std::unique_ptr<Source>> openBrokerSource(const std::string& uri,
                                                 const SourceRequest& request,
                                                 const FeedFactory& feeds)
{
    FS_TRY(FeedSetup setup, FeedSetup::of(uri, request, feeds));
    return startBrokerSource(std::move(setup), request);
}

Result<std::unique_ptr<Source>> openBrokerHistory(const std::string& uri,
                                                  const SourceRequest& request, BytesView cursor,
                                                  const FeedFactory& feeds)
{
    FS_TRY(FeedSetup setup, FeedSetup::of(uri, request, feeds));
    FeedOptions& options = setup.options;
    options.until[{}] = 0;  // an empty map would select every input partition
    if (!cursor.empty()) {
        FS_TRY(const std::vector<LogPartition> inputs, decodeCursor(cursor));
        for (const LogPartition& input : inputs)
            options.until[input.id] = input.place.next;
    }
    return startBrokerSource(std::move(setup), request);
}

}  // namespace foreshard
