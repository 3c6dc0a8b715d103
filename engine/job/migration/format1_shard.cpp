#include "engine/job/migration/format1_shard.h"

#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/output_codec.h"
#include "engine/storage/checkpoint/checkpoint_store.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace foreshard {
namespace {

Error damagedCheckpoint(const CheckpointInfo& info)
{
    return {Errc::kCorrupt, "checkpoint " + std::to_string(info.id.value) + " in " + info.file
                                + " is not in format 1: restore the file from a backup"};
}

Format1Totals takeTotals(NumberReader& reader)
{
    return {reader.take<std::uint64_t>(), reader.take<double>(), reader.take<double>(),
            reader.take<double>()};
}

// Collects output rows frame by frame, and packs them for format 2.
class PendingOutputs {
public:
    void addRow(Offset offset, BytesView key, const Format1Totals& totals)
    {
        rows_.add(offset, key,
                  {totals.count, Number{totals.sum}, Number{totals.min}, Number{totals.max}});
    }
    void endFrame(FrameNo n)
    {
        if (rows_.count() == 0) return;
        appendNumber(frames_, n);
        appendNumber(frames_, std::exchange(last_, n));
        appendNumber(frames_, rows_.count());
        const Bytes packed = rows_.take();
        appendNumber<std::uint64_t>(frames_, packed.size());
        frames_ += packed;
        ++frameCount_;
    }
    // False: it is no outputs blob of format 1.
    bool load(BytesView blob)
    {
        if (blob.empty()) return true;
        NumberReader reader(blob);
        if (reader.take<std::uint32_t>() != 1) return false;
        const auto frames = reader.take<std::uint32_t>();
        const auto last = reader.take<FrameNo>();
        for (std::uint32_t i = 0; i < frames && reader.ok(); ++i) {
            const auto n = reader.take<FrameNo>();
            last_ = reader.take<FrameNo>();
            const auto count = reader.take<std::uint32_t>();
            NumberReader rows(reader.takeBytes(reader.take<std::uint64_t>()));
            while (rows.ok() && !rows.rest().empty()) {
                const auto offset = rows.take<Offset>();
                const Format1Totals totals = takeTotals(rows);
                addRow(offset, rows.takeBytes(rows.take<std::uint32_t>()), totals);
            }
            if (!rows.ok() || rows_.count() != count) return false;
            endFrame(n);
        }
        last_ = last;
        return reader.ok() && reader.rest().empty();
    }
    Bytes blob() const
    {
        constexpr std::uint32_t kFormat2Version = 2;
        Bytes head;
        appendNumber(head, kFormat2Version);
        appendNumber(head, frameCount_);
        appendNumber(head, last_);
        return head + frames_;
    }

private:
    OutputPacker rows_;
    Bytes frames_;
    std::uint32_t frameCount_ = 0;
    FrameNo last_ = 0;
};

bool loadState(Format1Shard& shard, BytesView state)
{
    NumberReader reader(state);
    while (reader.ok() && !reader.rest().empty()) {
        const Format1Totals totals = takeTotals(reader);
        const auto keyLength = reader.take<std::uint32_t>();
        if (reader.take<std::uint32_t>() != 0) return false;
        shard.keys[Bytes(reader.takeBytes(keyLength))] = totals;
    }
    return reader.ok();
}

const Format1Totals& apply(Format1Shard& shard, const Format1Record& record)
{
    auto entry = shard.keys.find(record.key);
    if (entry == shard.keys.end())
        entry =
            shard.keys.emplace(record.key, Format1Totals{0, 0, record.value, record.value}).first;
    Format1Totals& totals = entry->second;
    ++totals.count;
    totals.sum += record.value;
    totals.min = std::min(totals.min, record.value);
    totals.max = std::max(totals.max, record.value);
    return totals;
}

// An empty chain starts before frame 1.
Result<Format1Shard> recoverFrom(Disk& disk, const Format1Directory& old,
                                 const std::vector<CheckpointInfo>& chain,
                                 const std::vector<Format1Frame>& frames)
{
    Format1Shard shard;
    PendingOutputs outputs;
    for (const CheckpointInfo& info : chain) {
        const auto load = [&](const CheckpointData& data) -> Status {
            const bool newest = info.id == chain.back().id;
            if (loadState(shard, data.state) && (!newest || outputs.load(data.outputs))) return {};
            return damagedCheckpoint(info);
        };
        FS_TRY_STATUS(CheckpointStore::read(disk, old.path, info, load));
        shard.lastFrame = info.n;
    }
    OpenSegment open;
    for (const Format1Frame& entry : frames) {
        if (entry.n <= shard.lastFrame) continue;
        if (entry.n != shard.lastFrame + 1) break;
        FS_TRY(const Frame frame, readFormat1Frame(disk, old.path, entry, open));
        FS_TRY(const std::vector<Format1Record> records, format1Records(frame));
        for (const Format1Record& record : records) {
            if (!record.isData || old.deadLetters.contains(record.offset)) continue;
            const Format1Totals& totals = apply(shard, record);
            if (old.hasSink) outputs.addRow(record.offset, record.key, totals);
        }
        outputs.endFrame(entry.n);
        shard.lastFrame = entry.n;
    }
    if (old.hasSink) shard.outputs = outputs.blob();
    return shard;
}

}  // namespace

Result<Format1Shard> recoverFormat1Shard(Disk& disk, const Format1Directory& old, ShardId shard,
                                         const std::vector<Format1Frame>& frames)
{
    FrameNo lastFrame = frames.empty() ? 0 : frames.back().n;
    std::vector<std::vector<CheckpointInfo>> chains(1);
    for (const CheckpointInfo& info : old.checkpoints.of(shard)) {
        lastFrame = std::max(lastFrame, info.n);
        if (info.state != CheckpointState::kInvalidated)
            chains.push_back(old.checkpoints.chain(shard, info.id));
    }
    std::optional<Error> firstError;
    for (; !chains.empty(); chains.pop_back()) {
        Result<Format1Shard> recovered = recoverFrom(disk, old, chains.back(), frames);
        if (recovered.ok() && recovered->lastFrame == lastFrame) return recovered;
        if (firstError) continue;
        firstError = !recovered.ok()
                         ? recovered.error()
                         : Error{Errc::kGap, nameOf(shard) + " lacks frame "
                                                 + std::to_string(recovered->lastFrame + 1)
                                                 + ": restore the data directory from a backup"};
    }
    return *firstError;
}

}  // namespace foreshard
