#include "engine/dataflow/edge/block_cutter.h"

#include "engine/common/base/split_mix.h"
#include "engine/common/model/rows/key_hashes.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <array>
#include <numeric>

namespace foreshard {
namespace {

// Small blocks are sampled completely; of large ones, one record in at most kSampleStrideMax.
constexpr std::size_t kSamplesWanted = 256;
constexpr std::size_t kSampleStrideMax = 32;
constexpr std::size_t kOverheadSamples = 61;      // a prime, to follow no period of the stream
constexpr std::size_t kTypicalFrameBytes = 4096;  // a shorter frame says little about the others
constexpr std::size_t kSizeStep = 32;             // size classes change at its multiples
constexpr std::size_t kRowColumnBytes = 8;        // about what the columns of a plain record take

class BlockCutter {
public:
    BlockCutter(RecordColumns& records, const Routing& routing)
        : records_(records),
          routing_(routing),
          rows_(records.size()),
          keys_(records.keys.materialize(rows_))
    {
        for (std::size_t i = 0; i < costBySize_.size(); ++i)
            costBySize_[i] = routing.costs->of(recordClassOf({}, i * kSizeStep));
    }

    void cut(CutBlock& out)
    {
        hashKeys(records_.keys, rows_, hashes_);
        route();
        sortByShard();
        overhead_ = meanOverhead();
        for (std::size_t first = 0, end = 0; first < rows_; first = end) {
            end = endOfShard(first);
            end = endOfFrame(first, end);
            const std::size_t bytes = prepareFrame(first, end);
            addFrame(first, end, bytes, out);
        }
        sample(out);
    }

private:
    CostTable::Cost costOf(std::size_t row, std::size_t rawBytes) const
    {
        const std::size_t step = rawBytes / kSizeStep;
        if (row >= records_.types.stored() && step < costBySize_.size()) [[likely]]
            return costBySize_[step];
        return routing_.costs->of(recordClassOf(records_.types[row], rawBytes));
    }
    CostTable::Cost costOf(std::size_t row) const { return costOf(row, records_.raw[row].size()); }
    void route();
    // About how many encoded bytes a row takes beyond its raw bytes.
    std::size_t overheadOf(std::size_t row) const;
    std::size_t meanOverhead() const;
    void sortByShard();
    // These take positions in the sorted order.
    std::size_t endOfShard(std::size_t first) const;
    std::size_t endOfFrame(std::size_t first, std::size_t most) const;
    std::size_t prepareFrame(std::size_t first, std::size_t& end);
    void addFrame(std::size_t first, std::size_t end, std::size_t bytes, CutBlock& out);
    IndexedRecords indexOf(std::span<const std::uint32_t> rows);
    // REQUIRES: the encoder has prepared these rows.
    FrameLoad loadOf(std::span<const std::uint32_t> rows) const;
    void sample(CutBlock& out) const;

    const RecordColumns& records_;
    const Routing& routing_;
    const std::size_t rows_;
    const BytesView* const keys_;
    std::array<CostTable::Cost, 16> costBySize_;  // of records without a type
    // By row.
    std::vector<std::uint64_t> hashes_;
    std::vector<ShardId> shards_;

    std::size_t overhead_ = 0;
    bool compress_ = routing_.compress;
    std::vector<std::uint32_t> order_;  // rows by shard
    std::array<std::uint64_t, 1024> recentKeys_{};
    std::vector<std::uint64_t> frameKeys_;
    ColumnEncoder encoder_;
};

void BlockCutter::route()
{
    std::vector<CostTable::Cost> costs(routing_.sharder->isSequential() ? rows_ : 0);
    for (std::size_t row = 0; row < costs.size(); ++row)
        costs[row] = costOf(row);
    shards_.resize(rows_);
    const std::uint64_t firstTurn = SplitMix64(records_.firstOffset).next() >> 1U;
    routing_.sharder->route({hashes_, costs, records_.kinds, firstTurn}, shards_);
}

void BlockCutter::sortByShard()
{
    order_.resize(rows_);
    const std::size_t ids = routing_.sharder->highestShard().value + std::size_t{1};
    if (ids > 16 * rows_) {
        std::iota(order_.begin(), order_.end(), 0U);
        std::ranges::stable_sort(order_, {}, [this](auto row) { return shards_[row].value; });
        return;
    }
    std::vector<std::uint32_t> next(ids);
    for (const ShardId shard : shards_)
        ++next[shard.value];
    std::exclusive_scan(next.begin(), next.end(), next.begin(), 0U);
    std::uint32_t row = 0;
    for (const ShardId shard : shards_)
        order_[next[shard.value]++] = row++;
}

std::size_t BlockCutter::overheadOf(std::size_t row) const
{
    const auto outside = [&](const SparseColumn<BytesView>& column) {
        return liesWithin(column[row], records_.raw[row]) ? 0 : column[row].size();
    };
    std::size_t bytes = kRowColumnBytes + records_.numbers.size() + records_.texts.size()
                        + outside(records_.keys) + outside(records_.types)
                        + outside(records_.packedValues);
    for (const SparseColumn<BytesView>& column : records_.texts)
        bytes += outside(column);
    return bytes;
}

// Of a sample.
std::size_t BlockCutter::meanOverhead() const
{
    const std::size_t count = std::min(rows_, kOverheadSamples);
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < count; ++i)
        bytes += overheadOf(i * rows_ / count);
    return bytes / std::max<std::size_t>(1, count);
}

// Or earlier, where the format limits a frame's rows.
std::size_t BlockCutter::endOfShard(std::size_t first) const
{
    const std::size_t fields = records_.numbers.size() + records_.texts.size();
    const auto rows = std::span(order_).subspan(
        first, std::min({rows_ - first, kFrameRowsMax, kFrameCellsMax / fields}));
    const auto ofShard = [&](std::uint32_t row) { return shards_[row] == shards_[rows.front()]; };
    return first
           + static_cast<std::size_t>(std::ranges::partition_point(rows, ofShard) - rows.begin());
}

std::size_t BlockCutter::endOfFrame(std::size_t first, std::size_t most) const
{
    std::size_t end = first;
    for (std::uint64_t bytes = 0; end == first || (end < most && bytes < routing_.frameBytes);) {
        // The rows of a frame are scattered. Their keys are needed next, and wait for memory too.
        __builtin_prefetch(keys_ + order_[end]);
        bytes += records_.raw[order_[end++]].size() + overhead_;
    }
    return end;
}

// Returns the encoded size. The overhead is an estimate, so a frame that would exceed the limit by
// more than its last record is shortened.
std::size_t BlockCutter::prepareFrame(std::size_t first, std::size_t& end)
{
    for (;;) {
        const std::size_t rows = end - first;
        const std::size_t bytes =
            encoder_.prepare(records_, std::span(order_).subspan(first, rows));
        const std::size_t last = order_[end - 1];
        const bool fits =
            bytes <= routing_.frameBytes + records_.raw[last].size() + overheadOf(last);
        if (fits || rows == 1) return bytes;
        end = first + std::max<std::size_t>(1, rows * routing_.frameBytes / bytes);
    }
}

void BlockCutter::addFrame(std::size_t first, std::size_t end, std::size_t bytes, CutBlock& out)
{
    FS_CHECK(first < end && end <= order_.size());
    const auto rows = std::span(order_).subspan(first, end - first);
    BoxFrame& frame = out.frames.emplace_back();
    FrameHeader& header = frame.frame.header;
    header.shard = shards_[rows.front()];
    header.firstOffset = records_.offset(rows.front());
    header.lastOffset = records_.offset(rows.back());
    header.records = static_cast<std::uint32_t>(rows.size());
    header.eventTimeMs = records_.streamTimes[rows.back()];
    frame.indexed = indexOf(rows);
    out.loads.push_back(loadOf(rows));
    frame.unsealed = UnsealedFrame(bytes, [this](char* to) { encoder_.write(to); });
    // The frames of a block are alike, and a failed attempt is the most expensive one.
    if (compress_) compress_ = frame.unsealed.compress() || bytes < kTypicalFrameBytes;
}

IndexedRecords BlockCutter::indexOf(std::span<const std::uint32_t> rows)
{
    IndexedRecords indexed;
    FS_CHECK(records_.offset(rows.back()) - records_.offset(rows.front()) <= UINT32_MAX);
    indexed.distances.resize(rows.size());
    records_.skipped.withReader(rows_, [&](auto skippedAt) {
        const std::uint64_t first = rows.front() + skippedAt(rows.front());
        std::ranges::transform(rows, indexed.distances.begin(), [=](std::uint32_t row) {
            return static_cast<std::uint32_t>(row + skippedAt(row) - first);
        });
    });
    // The index needs each key once; a small cache drops most repeats within the frame.
    const std::uint64_t salt = SplitMix64(rows.front()).next();
    if (frameKeys_.size() < rows.size()) frameKeys_.resize(rows.size());
    std::uint64_t* to = frameKeys_.data();
    records_.kinds.withReader(rows_, [&, hashes = hashes_.data()](auto kindOf) {
        constexpr std::size_t kRowsAhead = 32;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            __builtin_prefetch(hashes + rows[std::min(i + kRowsAhead, rows.size() - 1)]);
            const std::uint32_t row = rows[i];
            if (kindOf(row) != RecordKind::kData && keys_[row].empty()) continue;
            const std::uint64_t hash = *to = hashes[row];
            const std::uint64_t mark = hash ^ salt;
            to += std::exchange(recentKeys_[hash % recentKeys_.size()], mark) == mark ? 0 : 1;
        }
    });
    indexed.keyHashes.assign(frameKeys_.data(), to);
    return indexed;
}

[[gnu::noinline]] FrameLoad BlockCutter::loadOf(std::span<const std::uint32_t> rows) const
{
    FrameLoad load;
    // Most records are in the cheapest bucket. Its sums are local to the loop, so that they stay in
    // registers.
    records_.kinds.withReader(rows_, [&, raw = encoder_.raw()](auto kindOf) {
        std::uint32_t cheapRecords = 0;
        std::uint32_t cheapBytes = 0;
        double nanos = 0;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            if (kindOf(rows[i]) != RecordKind::kData) continue;
            const CostTable::Cost cost = costOf(rows[i], raw[i].size());
            const auto bytes = static_cast<std::uint32_t>(raw[i].size());
            nanos += static_cast<double>(cost.nanos);
            if (cost.bucket == 0) {
                ++cheapRecords;
                cheapBytes += bytes;
            } else {
                ++load.records[cost.bucket];
                load.bytes[cost.bucket] += bytes;
            }
        }
        load.records[0] = cheapRecords;
        load.bytes[0] = cheapBytes;
        load.nanos = nanos;
    });
    return load;
}

void BlockCutter::sample(CutBlock& out) const
{
    const std::size_t stride = std::clamp<std::size_t>(rows_ / kSamplesWanted, 1, kSampleStrideMax);
    // A fixed position in each stride could follow a period of the stream.
    SplitMix64 random(records_.firstOffset);
    out.samples.reserve(rows_ / stride + 1);
    for (std::size_t first = 0; first < rows_; first += stride) {
        const std::size_t count = std::min(stride, rows_ - first);
        const std::size_t row = first + random.below(count);
        if (!records_.isData(row)) continue;
        out.samples.push_back({shards_[row], slotOfHash(hashes_[row]),
                               static_cast<std::uint32_t>(count), costOf(row).nanos,
                               records_.keys[row]});
    }
}

}  // namespace

BlockTimes accumulateStreamTimes(RecordColumns& records)
{
    const std::size_t rows = records.size();
    std::int64_t* const streamTimes = records.streamTimes.materialize(rows);
    const std::int64_t* const eventTimes = records.eventTimes.materialize(rows);
    std::int64_t firstMs = kNoTime;
    for (std::size_t row = 0; row < rows && firstMs == kNoTime; ++row)
        firstMs = records.timeOf(row);
    std::int64_t latestMs = firstMs;
    std::int64_t streamMs = kNoTime;
    std::int64_t stepMaxMs = 0;
    for (std::size_t row = 0; row < rows; ++row) {
        const bool timed = eventTimes[row] != 0 || records.isData(row);
        if (timed) {
            stepMaxMs = std::max(stepMaxMs, eventTimes[row] - latestMs);
            latestMs = std::max(latestMs, eventTimes[row]);
        }
        // A source releases a time that it has held back with a blank line.
        if (timed || records.reasons[row] == RejectReason::kBlankLine)
            streamMs = std::max(streamMs, streamTimes[row]);
        streamTimes[row] = streamMs;
    }
    return {latestMs, streamMs, firstMs, stepMaxMs};
}

BlockTimes accumulateTableTimes(RecordColumns& records)
{
    const std::size_t rows = records.size();
    std::int64_t* const streamTimes = records.streamTimes.materialize(rows);
    const std::int64_t* const eventTimes = records.eventTimes.materialize(rows);
    std::vector<std::int64_t> bySource(UINT8_MAX + 1, kNoTime);
    std::int64_t latestMs = kNoTime;
    for (std::size_t row = 0; row < rows; ++row) {
        std::int64_t& streamMs = bySource[records.sources[row]];
        const bool timed = eventTimes[row] != 0 || records.isData(row);
        if (timed) latestMs = std::max(latestMs, eventTimes[row]);
        if (timed || records.reasons[row] == RejectReason::kBlankLine)
            streamMs = std::max(streamMs, streamTimes[row]);
        streamTimes[row] = streamMs;
    }
    return {latestMs, std::ranges::max(bySource)};
}

CutBlock cutBlock(RecordColumns& records, const Routing& routing)
{
    CutBlock out;
    out.sharder = routing.sharder;
    if (routing.timed) out.times = accumulateStreamTimes(records);
    BlockCutter(records, routing).cut(out);
    return out;
}

}  // namespace foreshard
