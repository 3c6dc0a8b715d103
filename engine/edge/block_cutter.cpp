#include "engine/edge/block_cutter.h"

#include "engine/base/split_mix.h"
#include "engine/model/key_hashes.h"
#include "engine/wire/column_codec.h"

#include <algorithm>
#include <array>
#include <numeric>

namespace foreshard {
namespace {

// Small blocks are sampled completely; of large ones, one record in at most kSampleStrideMax.
constexpr std::size_t kSamplesWanted = 256;
constexpr std::size_t kSampleStrideMax = 32;
constexpr std::size_t kRowColumnBytes = 8;  // about what the columns of a plain record take

class BlockCutter {
public:
    BlockCutter(const RecordColumns& records, const Routing& routing)
        : records_(records), routing_(routing), rows_(records.size())
    {
    }

    void cut(CutBlock& out)
    {
        hashKeys(records_.keys, rows_, hashes_);
        route();
        weigh();
        sortByShard();
        for (std::size_t first = 0, end = 0; first < rows_; first = end) {
            end = endOfFrame(first);
            const std::size_t bytes = prepareFrame(first, end);
            addFrame(first, end, bytes, out);
        }
        sample(out);
    }

private:
    // What the steps after sorting need of a row, in one place.
    struct SortedRow {
        std::uint64_t hash;
        float nanos;
        std::uint32_t rawBytes;
        std::uint32_t weight;
        std::uint8_t bucket;
        bool data;
    };

    void route();
    void weigh();
    void sortByShard();
    void place(std::uint32_t row, std::size_t at);
    // These take positions in the sorted order.
    std::size_t endOfFrame(std::size_t first) const;
    std::size_t prepareFrame(std::size_t first, std::size_t& end);
    void addFrame(std::size_t first, std::size_t end, std::size_t bytes, CutBlock& out);
    IndexedRecords indexOf(std::size_t first, std::size_t end);
    FrameLoad loadOf(std::size_t first, std::size_t end) const;
    void sample(CutBlock& out) const;

    const RecordColumns& records_;
    const Routing& routing_;
    const std::size_t rows_;
    // By row.
    std::vector<std::uint64_t> hashes_;
    std::vector<CostTable::Cost> costs_;
    std::vector<ShardId> shards_;
    std::vector<std::uint32_t> weights_;  // encoded bytes, about

    std::vector<std::uint32_t> order_;  // rows by shard
    std::unique_ptr<SortedRow[]> sorted_;
    std::array<std::uint64_t, 512> recentKeys_{};
    ColumnEncoder encoder_;
};

void BlockCutter::route()
{
    std::vector<RecordClass> classes;
    records_.classify(classes);
    costs_.resize(rows_);
    const CostTable& table = *routing_.costs;
    for (std::size_t row = 0; row < rows_; ++row)
        costs_[row] = table.of(classes[row]);
    shards_.resize(rows_);
    const std::uint64_t firstTurn = SplitMix64(records_.firstOffset).next() >> 1U;
    routing_.sharder->route({hashes_, costs_, records_.kinds, firstTurn}, shards_);
}

inline void BlockCutter::place(std::uint32_t row, std::size_t at)
{
    order_[at] = row;
    sorted_[at] = {
        hashes_[row],  costs_[row].nanos,  static_cast<std::uint32_t>(records_.raw[row].size()),
        weights_[row], costs_[row].bucket, records_.isData(row)};
}

void BlockCutter::sortByShard()
{
    order_.resize(rows_);
    sorted_ = std::make_unique_for_overwrite<SortedRow[]>(rows_);
    const std::size_t ids = routing_.sharder->highestShard().value + std::size_t{1};
    if (ids > 16 * rows_) {
        std::iota(order_.begin(), order_.end(), 0U);
        std::ranges::stable_sort(order_, {}, [this](auto row) { return shards_[row].value; });
        for (std::size_t at = 0; at < rows_; ++at)
            place(order_[at], at);
        return;
    }
    std::vector<std::uint32_t> next(ids);
    for (const ShardId shard : shards_)
        ++next[shard.value];
    std::exclusive_scan(next.begin(), next.end(), next.begin(), 0U);
    for (std::uint32_t row = 0; row < rows_; ++row)
        place(row, next[shards_[row].value]++);
}

void BlockCutter::weigh()
{
    const std::size_t fixed = kRowColumnBytes + records_.numbers.size() + records_.texts.size();
    const BytesView* const raw = records_.raw.data();
    weights_.resize(rows_);
    for (std::size_t row = 0; row < rows_; ++row)
        weights_[row] = static_cast<std::uint32_t>(fixed + raw[row].size());
    const auto add = [&](const SparseColumn<BytesView>& column) {
        for (std::size_t row = 0, end = column.stored(); row < end; ++row)
            if (!liesWithin(column[row], raw[row]))
                weights_[row] += static_cast<std::uint32_t>(column[row].size());
    };
    for (const auto* column : {&records_.keys, &records_.types, &records_.packedValues})
        add(*column);
    std::ranges::for_each(records_.texts, add);
}

std::size_t BlockCutter::endOfFrame(std::size_t first) const
{
    const std::size_t fields = records_.numbers.size() + records_.texts.size();
    const auto rows = std::span(order_).subspan(
        first, std::min({rows_ - first, kFrameRowsMax, kFrameCellsMax / fields}));
    const auto ofShard = [&](std::uint32_t row) { return shards_[row] == shards_[rows.front()]; };
    const std::size_t most =
        first
        + static_cast<std::size_t>(std::ranges::partition_point(rows, ofShard) - rows.begin());
    std::size_t end = first + 1;
    for (std::uint64_t bytes = sorted_[first].weight; end < most && bytes < routing_.frameBytes;
         ++end)
        bytes += sorted_[end].weight;
    return end;
}

// Returns the encoded size. The weights are estimates, so a frame that would exceed the limit by
// more than its last record is shortened.
std::size_t BlockCutter::prepareFrame(std::size_t first, std::size_t& end)
{
    for (;;) {
        const std::size_t rows = end - first;
        const std::size_t bytes =
            encoder_.prepare(records_, std::span(order_).subspan(first, rows));
        if (rows == 1 || bytes <= routing_.frameBytes + sorted_[end - 1].weight) return bytes;
        end = first + std::max<std::size_t>(1, rows * routing_.frameBytes / bytes);
    }
}

void BlockCutter::addFrame(std::size_t first, std::size_t end, std::size_t bytes, CutBlock& out)
{
    const auto rows = std::span(order_).subspan(first, end - first);
    BoxFrame& frame = out.frames.emplace_back();
    FrameHeader& header = frame.frame.header;
    header.shard = shards_[rows.front()];
    header.firstOffset = records_.offset(rows.front());
    header.lastOffset = records_.offset(rows.back());
    header.records = static_cast<std::uint32_t>(rows.size());
    header.eventTimeMs = records_.streamTimes[rows.back()];
    frame.unsealed = UnsealedFrame(bytes, [this](char* to) { encoder_.write(to); });
    frame.indexed = indexOf(first, end);
    out.loads.push_back(loadOf(first, end));
}

IndexedRecords BlockCutter::indexOf(std::size_t first, std::size_t end)
{
    IndexedRecords indexed;
    indexed.offsets.resize(end - first);
    indexed.keyHashes.resize(end - first);
    std::ranges::transform(std::span(order_).subspan(first, end - first), indexed.offsets.begin(),
                           [this](std::uint32_t row) { return records_.offset(row); });
    // The index needs each key once; a small cache drops most repeats within the frame.
    const std::uint64_t salt = SplitMix64(first).next();
    std::uint64_t* const hashes = indexed.keyHashes.data();
    std::size_t keys = 0;
    for (std::size_t at = first; at < end; ++at) {
        if (!sorted_[at].data && records_.keys[order_[at]].empty()) continue;
        const std::uint64_t hash = hashes[keys] = sorted_[at].hash;
        const std::uint64_t mark = hash ^ salt;
        keys += std::exchange(recentKeys_[hash % recentKeys_.size()], mark) == mark ? 0U : 1U;
    }
    indexed.keyHashes.resize(keys);
    if (keys < (end - first) / 2) indexed.keyHashes.shrink_to_fit();
    return indexed;
}

FrameLoad BlockCutter::loadOf(std::size_t first, std::size_t end) const
{
    FrameLoad load;
    // Most records are in the cheapest bucket, whose sums stay in registers.
    std::uint32_t cheapRecords = 0;
    std::uint32_t cheapBytes = 0;
    double nanos = 0;
    for (const SortedRow& row : std::span(&sorted_[first], end - first)) {
        if (!row.data) continue;
        nanos += static_cast<double>(row.nanos);
        if (row.bucket == 0) {
            ++cheapRecords;
            cheapBytes += row.rawBytes;
        } else {
            ++load.records[row.bucket];
            load.bytes[row.bucket] += row.rawBytes;
        }
    }
    load.records[0] = cheapRecords;
    load.bytes[0] = cheapBytes;
    load.nanos = nanos;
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
                               static_cast<std::uint32_t>(count), costs_[row].nanos,
                               records_.keys[row]});
    }
}

}  // namespace

BlockTimes accumulateStreamTimes(RecordColumns& records)
{
    BlockTimes times;
    std::int64_t* const streamTimes = records.streamTimes.materialize(records.size());
    for (std::size_t row = 0, rows = records.size(); row < rows; ++row) {
        const bool data = records.isData(row);
        times.latestMs = std::max(times.latestMs, data ? records.eventTimes[row] : kNoTime);
        // A source releases a time that it has held back with a blank line.
        const bool moves = data | (records.reasons[row] == RejectReason::kBlankLine);
        times.streamMs = std::max(times.streamMs, moves ? streamTimes[row] : kNoTime);
        streamTimes[row] = times.streamMs;
    }
    return times;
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
