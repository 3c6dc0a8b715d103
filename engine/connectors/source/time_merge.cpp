#include "engine/connectors/source/time_merge.h"

#include "engine/connectors/source/source_cursors.h"

namespace foreshard {
namespace {

constexpr std::size_t kMergeBudgetBytes = 16U << 20U;  // of input, in the first chunks of all lanes
constexpr std::size_t kChunkBytesMin = 4U << 10U;
constexpr std::size_t kChunkGrowth = 8;
constexpr std::size_t kReadsPerBatch = 2048;
// With more lanes, one whose turn has not come keeps only its first time.
constexpr std::size_t kWaitingLanesMax = 64;

// Each row gets the latest time of its input so far, which does not depend on where batches end.
void raiseToFloors(const MergedRows& rows, RecordColumns& records)
{
    std::vector<std::int64_t> latestMs;  // by input
    for (const MergedRows::Part& part : rows.parts) {
        if (!part.floorMs) return;
        latestMs.resize(std::max<std::size_t>(latestMs.size(), part.input + 1), kNoTime);
        latestMs[part.input] = *part.floorMs;
    }
    if (records.streamTimes.empty()) return;
    std::int64_t* const times = records.streamTimes.materialize(records.size());
    for (std::size_t row = 0; row < records.size(); ++row) {
        std::int64_t& ms = latestMs[rows.parts[rows.picks[row].batch].input];
        times[row] = ms = std::max(ms, records.timeOf(row));
    }
}

void gatherMerged(const MergedRows& rows, RecordColumns& records)
{
    std::vector<const RecordColumns*> batches;
    batches.reserve(rows.parts.size());
    for (const MergedRows::Part& part : rows.parts)
        batches.push_back(&part.chunk->parsed.records);
    gatherFields(batches, rows.picks, records);
    const auto sourceOf = [&rows](PickedRow pick) {
        return static_cast<std::uint8_t>(sourceOfOrigin(rows.parts[pick.batch].input));
    };
    if (rows.ofSources)
        std::ranges::transform(rows.picks, records.sources.materialize(records.size()), sourceOf);
    raiseToFloors(rows, records);
    const auto isHeld = [](const MergedRows::Part& part) { return part.heldBackAtMs != kNeverMs; };
    if (std::ranges::none_of(rows.parts, isHeld)) return;
    std::int64_t* const times = records.streamTimes.materialize(0);
    for (std::size_t row = 0; row < records.streamTimes.stored(); ++row)
        times[row] = std::min(times[row], rows.parts[rows.picks[row].batch].heldBackAtMs);
}

}  // namespace

RowOrigins MergedRows::origins() const
{
    RowOrigins all;
    for (const Part& part : parts) {
        const ParsedBatch& parsed = part.chunk->parsed;
        all.origins.push_back({part.input, parsed.origin, parsed.lines[part.first] - 1});
    }
    const auto isWholeSource = [](const Part& part) { return markOfOrigin(part.input) == 1; };
    if (ofSources && std::ranges::all_of(parts, isWholeSource)) {
        RowOrigins bySource;
        for (auto one = all.origins.rbegin(); one != all.origins.rend(); ++one) {
            if (bySource.origins.size() <= one->number) bySource.origins.resize(one->number + 1);
            bySource.origins[one->number] = *one;
        }
        return bySource;
    }
    all.ofRow.resize(picks.size());
    std::ranges::transform(picks, all.ofRow.begin(), &PickedRow::batch);
    return all;
}

void MergedRows::holdBackAt(std::int64_t ms)
{
    for (Part& part : parts)
        part.heldBackAtMs = ms;
}

void MergedRows::finish(ParsedBatch& out, std::size_t deferBytesMin) &&
{
    for (const Part& part : parts) {
        const ParsedBatch& from = part.chunk->parsed;
        out.borrowed.push_back(part.chunk);
        if (out.absentField.empty()) out.absentField = from.absentField;
        if (part.first > 0) continue;
        out.invalidUtf8 += from.invalidUtf8;
        out.slowRows += from.slowRows;
        out.timesUnreadable += from.timesUnreadable;
        out.repeated.seen = out.repeated.seen || from.repeated.seen;
    }
    if (bytes < deferBytesMin) return gatherMerged(*this, out.records);
    out.deferred.emplace_back(
        [rows = std::move(*this)](ParsedBatch& batch) { gatherMerged(rows, batch.records); });
}

MergeQueue& TimeMerge::add(std::uint64_t input, const TimeCheck& check,
                           std::optional<std::uint64_t> rank)
{
    const std::size_t bytes = kind_ == Kind::kFiles ? kChunkBytesMin : kMergeBudgetBytes;
    Lane lane{input, rank.value_or(input), MergeQueue(check), bytes};
    return lanes_.emplace(input, std::move(lane)).first->second.queue;
}

std::int64_t TimeMerge::reachedMs(std::uint64_t input) const
{
    const auto due = std::ranges::find(due_, lanes_.at(input).rank, &Due::rank);
    return due == due_.end() ? queue(input).latestMs() : std::min(due->turnMs, latestMs_);
}

void TimeMerge::wake(std::uint64_t input)
{
    Lane& lane = lanes_.at(input);
    lane.caughtUp = false;
    if (!std::exchange(lane.active, true)) unprepared_.push_back(&lane);
}

Result<MergedRows> TimeMerge::merge(const Limits& limits, ParsedBatch& out)
{
    FS_CHECK(out.records.empty());
    MergedRows rows;
    rows.ofSources = kind_ == Kind::kSources;
    readsLeft_ = kReadsPerBatch;
    for (;;) {
        for (; !unprepared_.empty(); unprepared_.pop_back()) {
            Lane& lane = *unprepared_.back();
            if (prepare(lane, limits, out)) continue;
            if (lane.failure && rows.picks.empty()) return *lane.failure;
            return rows;
        }
        if (due_.empty() || rows.picks.size() >= limits.records
            || rows.bytes + out.letBytes >= limits.bytes)
            return rows;
        takeTurn(limits, rows, out);
    }
}

// With `parseAfter`, the worker that finishes that batch also parses the new chunk.
bool TimeMerge::read(Lane& lane, const Limits& limits, ParsedBatch* parseAfter)
{
    if (lane.failure || readsLeft_ == 0) return false;
    --readsLeft_;
    const std::size_t share = std::max(kChunkBytesMin, kMergeBudgetBytes / (reached_ + 1));
    const std::size_t bytes = std::min({lane.readBytes, share, limits.bytes});
    Result<MergeInputs::Rows> got = inputs_.readInput(lane.input, bytes);
    if (!got.ok()) {
        lane.failure = got.error();
        return false;
    }
    lane.readBytes = bytes * kChunkGrowth;
    lane.caughtUp = got->next == MergeInputs::Next::kCaughtUp;
    if (got->parsed.records.empty()) return got->next != MergeInputs::Next::kBlocked;
    const auto chunk = std::make_shared<MergeChunk>(std::move(got->parsed), got->firstByte);
    if (parseAfter != nullptr && chunk->large)
        parseAfter->deferred.emplace_back([chunk](ParsedBatch&) { chunk->readFields(); });
    lane.queue.push(chunk);
    return true;
}

bool TimeMerge::prepare(Lane& lane, const Limits& limits, ParsedBatch& out)
{
    MergeQueue& queue = lane.queue;
    for (;;) {
        const MergeQueue::State state = queue.prepare(lane.caughtUp, limits.nowMs);
        if (state == MergeQueue::State::kReady) break;
        if (state == MergeQueue::State::kParsing) return false;
        if (lane.caughtUp) {
            lane.active = false;
            if (std::exchange(lane.reached, false)) --reached_;
            return true;
        }
        if (!read(lane, limits, nullptr)) return false;
    }
    schedule(lane);
    const bool isSpare = !lane.reached && queue.latestMs() == kNoTime
                         && due_.size() + unprepared_.size() > kWaitingLanesMax;
    if (isSpare && !lane.failure && inputs_.rewindInput(lane.input)) {
        queue.clear();
        lane.caughtUp = false;
        lane.readBytes = kChunkBytesMin;
    } else if (!lane.caughtUp && queue.chunks() == 1 && queue.chunk()->large) {
        read(lane, limits, &out);
    }
    return true;
}

void TimeMerge::schedule(Lane& lane)
{
    const std::int64_t turnMs = kind_ == Kind::kFiles ? lane.queue.firstTurn() : lane.queue.turn();
    due_.push_back({turnMs, lane.rank, &lane});
    std::push_heap(due_.begin(), due_.end());
}

void TimeMerge::takeTurn(const Limits& limits, MergedRows& rows, ParsedBatch& out)
{
    std::pop_heap(due_.begin(), due_.end());
    Lane& lane = *due_.back().lane;
    due_.pop_back();
    MergeQueue& queue = lane.queue;
    if (!std::exchange(lane.reached, true)) ++reached_;
    if (queue.chunks() == 0 || queue.rejectsStart(latestMs_, limits.nowMs))
        return unprepared_.push_back(&lane);
    if (lane.part >= rows.parts.size() || rows.parts[lane.part].chunk != queue.chunk()) {
        lane.part = static_cast<std::uint32_t>(rows.parts.size());
        rows.parts.push_back({lane.input, queue.chunk(), queue.row(), queue.row()});
    }
    const std::int64_t untilMs =
        due_.empty() ? kNeverMs : due_.front().turnMs - (due_.front().rank < lane.rank ? 1 : 0);
    rows.bytes +=
        queue.take({untilMs, limits.records - rows.picks.size(), limits.bytes - rows.bytes}, out);
    for (std::size_t& row = rows.parts[lane.part].end; rows.picks.size() < out.records.size();)
        rows.picks.push_back({lane.part, static_cast<std::uint32_t>(row++)});
    latestMs_ = std::max(latestMs_, queue.latestMs());
    if (queue.row() > 0) return schedule(lane);
    unprepared_.push_back(&lane);
}

}  // namespace foreshard
