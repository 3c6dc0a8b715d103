#include "engine/dataflow/edge/stages/stage_framer.h"

#include "engine/common/base/append_computed.h"
#include "engine/common/base/split_mix.h"
#include "engine/common/model/rows/key_hash.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/linked_frame.h"
#include "engine/query/pipeline/row_classes.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace foreshard {
namespace {

constexpr std::uint64_t kSourceFrameFactor = 2;  // like kStageFrameFactor
// Frames with short rows are mostly packed numbers, which do not compress.
constexpr std::size_t kCompressibleRowBytes = 48;
// A linked frame is read together with all source frames of its batch, so it must be worth that.
constexpr std::size_t kLinkedFrameBytes = 16U << 10U;
constexpr std::size_t kLinkedRowBytes = 32;

// The rows of one input, sorted by shard.
class RowsByShard {
public:
    RowsByShard(const sql::RowBatch& batch, const Sharder& sharder) : order_(batch.size())
    {
        if (order_.empty()) return;
        ends_.resize(sharder.highestShard().value + std::size_t{1});
        std::vector<ShardId> shards;
        batch.slots.withReader(order_.size(), [&, owners = sharder.owners().data()](auto slotAt) {
            appendComputed(shards, order_.size(), [=](auto row) { return owners[slotAt(row)]; });
        });
        for (const ShardId shard : shards)
            ++ends_[shard.value];
        std::exclusive_scan(ends_.begin(), ends_.end(), ends_.begin(), 0U);
        for (std::uint32_t row = 0; row < order_.size(); ++row)
            order_[ends_[shards[row].value]++] = row;
    }

    sql::RowList of(ShardId shard) const
    {
        if (order_.empty()) return {};
        const std::size_t first = shard.value == 0 ? 0 : ends_[shard.value - 1];
        return sql::RowList(order_).subspan(first, ends_[shard.value] - first);
    }

private:
    std::vector<std::uint32_t> order_;
    std::vector<std::uint32_t> ends_;
};

class StageFramer {
public:
    StageFramer(FramedStage stage, std::span<const sql::RowBatch> inputs,
                const RecordColumns* records, const Routing& routing, CutBlock& out)
        : stage_(stage), inputs_(inputs), records_(records), routing_(routing), out_(out)
    {
    }

    // Halves the rows until they fit into a frame.
    void add(ShardId shard, const std::vector<sql::RowList>& rows)
    {
        std::size_t count = 0;
        for (const sql::RowList list : rows)
            count += list.size();
        if (count == 0) return;
        if (count <= stage_.frameRowsMax) {
            const std::size_t bytes = encoder_.prepare(inputs_, rows);
            if (count == 1 || bytes <= kStageFrameFactor * routing_.frameBytes) {
                out_.loads.push_back(loadOf(rows, count, bytes));
                return addPrepared(shard, count, bytes);
            }
        }
        std::vector<sql::RowList> rest = rows;
        add(shard, takeFirst(rest, count / 2));
        add(shard, rest);
    }

private:
    std::vector<sql::RowList> takeFirst(std::vector<sql::RowList>& rows, std::size_t count) const
    {
        const std::vector<sql::RowList> all = rows;
        const auto rank = [&](const sql::RowList& list) -> std::uint64_t {
            if (list.empty()) return UINT64_MAX;
            const auto input = static_cast<std::size_t>(&list - rows.data());
            return records_ != nullptr ? inputs_[input].origins[list.front()] : input;
        };
        for (; count > 0; --count) {
            sql::RowList& next = *std::ranges::min_element(rows, {}, rank);
            next = next.subspan(1);
        }
        std::vector<sql::RowList> taken(all.size());
        for (std::size_t i = 0; i < all.size(); ++i)
            taken[i] = all[i].first(all[i].size() - rows[i].size());
        return taken;
    }

    Bytes link(BytesView plain) const
    {
        constexpr std::size_t kTextBytesMin = 12;
        FrameLinker linker;
        encoder_.forEachText([&](std::size_t at, BytesView text, Offset origin) {
            if (text.size() < kTextBytesMin) return;
            const std::uint64_t record = origin - records_->firstOffset;
            const BytesView raw = records_->raw[record];
            if (liesWithin(text, raw))
                linker.link(at, text.size(), record,
                            static_cast<std::size_t>(text.data() - raw.data()));
        });
        return linker.finish(plain);
    }

    void addPrepared(ShardId shard, std::size_t rows, std::size_t bytes)
    {
        BoxFrame& frame = out_.frames.emplace_back();
        frame.frame.header.shard = shard;
        frame.unsealed = UnsealedFrame(bytes, [this](char* to) { encoder_.write(to); });
        if (links_ && routing_.links
            && bytes >= std::max(kLinkedFrameBytes, rows * kLinkedRowBytes)) {
            frame.linked = link(frame.unsealed.records());
            links_ = !frame.linked.empty();
        }
        if (compress_ && frame.linked.empty() && bytes >= rows * kCompressibleRowBytes)
            compress_ = frame.unsealed.compress();
    }

    // The frame's bytes are divided among the buckets by their rows.
    FrameLoad loadOf(const std::vector<sql::RowList>& rows, std::size_t count,
                     std::size_t bytes) const
    {
        FrameLoad load;
        for (std::size_t i = 0; i < rows.size(); ++i) {
            for (const sql::RowClass& one :
                 sql::classifyRows(stage_.number, i, inputs_[i], rows[i])) {
                const std::size_t share = bytes * one.rows / count;
                load.records[one.bucket()] += one.rows;
                load.bytes[one.bucket()] += static_cast<std::uint32_t>(share);
                if (routing_.costs) load.nanos += one.rows * one.nanosIn(*routing_.costs);
                bytes -= share;
                count -= one.rows;
            }
        }
        return load;
    }

    FramedStage stage_;
    std::span<const sql::RowBatch> inputs_;
    const RecordColumns* records_;
    bool links_ = records_ != nullptr;
    const Routing& routing_;
    CutBlock& out_;
    bool compress_ = routing_.compress;
    sql::StageFrameEncoder encoder_;
};

void sampleSlots(const sql::RowBatch& batch, const Sharder& sharder, CutBlock& out)
{
    constexpr std::size_t kSamples = 128;
    if (batch.origins.empty()) return;
    const std::size_t stride = batch.size() / kSamples + 1;
    // A fixed position in each stride could follow a period of the stream.
    SplitMix64 random(batch.origins.front());
    for (std::size_t first = 0; first < batch.size(); first += stride) {
        const std::size_t count = std::min(stride, batch.size() - first);
        const std::uint32_t slot = batch.slots[first + random.below(count)];
        out.samples.push_back(
            {sharder.owners()[slot], slot, static_cast<std::uint32_t>(count), 0, {}});
    }
}

// Returns the end of the frame that begins at row `first`.
std::size_t measureSourceFrame(const RecordColumns& records, std::size_t first,
                               const Routing& routing, FrameLoad& load)
{
    const std::size_t most = std::min(records.size(), first + kFrameRowsMax);
    const std::uint64_t limit = kSourceFrameFactor * routing.frameBytes;
    std::size_t end = first;
    std::uint32_t count = 0;
    std::uint32_t dataBytes = 0;
    for (std::uint64_t bytes = 0; end < most && bytes <= limit; ++end) {
        const std::size_t size = records.raw[end].size();
        bytes += size + records.packedValues[end].size();
        if (!records.isData(end)) continue;
        ++count;
        dataBytes += static_cast<std::uint32_t>(size);
    }
    const float nanos = routing.costs->of(recordClassOf({}, dataBytes / std::max(1U, count))).nanos;
    load = {{count}, {dataBytes}, static_cast<double>(nanos) * count};
    return end;
}

}  // namespace

void addSourceFrames(RecordColumns& records, const Routing& routing, CutBlock& out)
{
    FS_CHECK(records.skipped[records.size() - 1] == 0);
    auto fields = std::exchange(records.texts, {});
    const std::vector<std::uint32_t> all = sql::allRows(records.size());
    const std::uint64_t noKey = keyHash({});
    ColumnEncoder encoder;
    bool compress = routing.compress;
    for (std::size_t first = 0, end = 0; first < all.size(); first = end) {
        end = measureSourceFrame(records, first, routing, out.loads.emplace_back());
        const sql::RowList rows = sql::RowList(all).subspan(first, end - first);
        BoxFrame& frame = out.frames.emplace_back();
        FrameHeader& header = frame.frame.header;
        header.shard = routing.sharder->owners()[slotOfHash(noKey)];
        header.firstOffset = records.offset(first);
        header.lastOffset = records.offset(end - 1);
        header.records = static_cast<std::uint32_t>(rows.size());
        header.eventTimeMs = records.streamTimes[end - 1];
        frame.indexed.distances.assign(all.data(), all.data() + rows.size());
        if (out.loads.back().records[0] > 0) frame.indexed.keyHashes = {noKey};
        frame.unsealed =
            UnsealedFrame(encoder.prepare(records, rows), [&](char* to) { encoder.write(to); });
        compress = compress && frame.unsealed.compress();
    }
    records.texts = std::move(fields);
}

void addStageFrames(FramedStage stage, std::span<const sql::RowBatch> inputs,
                    const RecordColumns* records, const Routing& routing, CutBlock& out)
{
    FS_CHECK(routing.sharder != nullptr);
    std::vector<RowsByShard> sorted;
    sorted.reserve(inputs.size());
    for (const sql::RowBatch& input : inputs) {
        sorted.emplace_back(input, *routing.sharder);
        sampleSlots(input, *routing.sharder, out);
    }
    StageFramer framer(stage, inputs, records, routing, out);
    std::vector<sql::RowList> rows(inputs.size());
    for (ShardId shard; shard <= routing.sharder->highestShard(); ++shard.value) {
        for (std::size_t i = 0; i < inputs.size(); ++i)
            rows[i] = sorted[i].of(shard);
        framer.add(shard, rows);
    }
}

UnsealedFrame emptyStageFrame()
{
    sql::StageFrameEncoder encoder;
    return {encoder.prepare({}, {}), [&](char* to) { encoder.write(to); }};
}

}  // namespace foreshard
