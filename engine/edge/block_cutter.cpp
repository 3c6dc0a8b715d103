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
        sortByShard();
        weigh();
        for (std::span<const std::uint32_t> rest = order_; !rest.empty();) {
            const std::size_t count = rowsOfNextFrame(rest);
            addFrame(rest.first(count), out);
            rest = rest.subspan(count);
        }
        sample(out);
    }

private:
    void route();
    void sortByShard();
    void weigh();
    std::size_t rowsOfNextFrame(std::span<const std::uint32_t> rows) const;
    void addFrame(std::span<const std::uint32_t> rows, CutBlock& out);
    IndexedRecords indexOf(std::span<const std::uint32_t> rows);
    FrameLoad loadOf(std::span<const std::uint32_t> rows) const;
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
    for (std::uint32_t row = 0; row < rows_; ++row)
        order_[next[shards_[row].value]++] = row;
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

std::size_t BlockCutter::rowsOfNextFrame(std::span<const std::uint32_t> rows) const
{
    const std::size_t fields = records_.numbers.size() + records_.texts.size();
    const std::size_t most = std::min({rows.size(), kFrameRowsMax, kFrameCellsMax / fields});
    const ShardId shard = shards_[rows.front()];
    std::size_t count = 1;
    for (std::uint64_t bytes = weights_[rows.front()];
         count < most && bytes < routing_.frameBytes && shards_[rows[count]] == shard; ++count)
        bytes += weights_[rows[count]];
    return count;
}

void BlockCutter::addFrame(std::span<const std::uint32_t> rows, CutBlock& out)
{
    BoxFrame& frame = out.frames.emplace_back();
    FrameHeader& header = frame.frame.header;
    header.shard = shards_[rows.front()];
    header.firstOffset = records_.offset(rows.front());
    header.lastOffset = records_.offset(rows.back());
    header.records = static_cast<std::uint32_t>(rows.size());
    header.eventTimeMs = records_.streamTimes[rows.back()];
    frame.unsealed =
        UnsealedFrame(encoder_.prepare(records_, rows), [this](char* to) { encoder_.write(to); });
    frame.indexed = indexOf(rows);
    out.loads.push_back(loadOf(rows));
}

IndexedRecords BlockCutter::indexOf(std::span<const std::uint32_t> rows)
{
    IndexedRecords indexed;
    indexed.offsets.resize(rows.size());
    indexed.keyHashes.resize(rows.size());
    // The index needs each key once; a small cache drops most repeats within the frame.
    const std::uint64_t salt = SplitMix64(rows.front()).next();
    std::size_t keys = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const std::uint32_t row = rows[i];
        indexed.offsets[i] = records_.offset(row);
        if (!records_.isData(row) && records_.keys[row].empty()) continue;
        const std::uint64_t hash = indexed.keyHashes[keys] = hashes_[row];
        const std::uint64_t mark = hash ^ salt;
        keys += std::exchange(recentKeys_[hash % recentKeys_.size()], mark) == mark ? 0U : 1U;
    }
    indexed.keyHashes.resize(keys);
    if (keys < rows.size() / 2) indexed.keyHashes.shrink_to_fit();
    return indexed;
}

FrameLoad BlockCutter::loadOf(std::span<const std::uint32_t> rows) const
{
    FrameLoad load;
    double nanos = 0;
    for (const std::uint32_t row : rows) {
        if (!records_.isData(row)) continue;
        const CostTable::Cost cost = costs_[row];
        ++load.records[cost.bucket];
        load.bytes[cost.bucket] += static_cast<std::uint32_t>(records_.raw[row].size());
        nanos += static_cast<double>(cost.nanos);
    }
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
