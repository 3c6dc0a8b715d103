#include "engine/job/archive/stored_batch.h"

#include "engine/common/wire/record_codec.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/merged_source.h"

namespace foreshard {

RowOrigins StoredBatch::origins(const StreamSchema& schema, SourceKind kind) const
{
    if (records.empty()) return {};
    const Bytes& cursor = after().cursor;
    const Offset first = records.front().offset;
    const std::optional<RowOrigins> listed = rowOriginsIn(cursor, first, first + records.size());
    if (listed && !listed->ofRow.empty()) return *listed;
    RowOrigins all{{}, std::vector<std::uint32_t>(records.size())};
    if (listed) {
        all.origins = listed->origins;
    } else if (!schema.sources.empty()) {
        for (std::size_t i = 0; i < schema.sources.size(); ++i)
            all.origins.push_back({i, schema.sources[i].name, positionOfSource(cursor, i).line});
    } else if (kind != SourceKind::kFile || cursor.empty()) {
        // A single file that becomes a set is its first mark.
        all.origins = {{1, {}, after().line}};
    } else if (withoutRowOrigins(cursor).size() < cursor.size()) {
        all.origins.resize(1);  // retried rows, or what retention has left of a batch
    } else {
        const auto [number, mark] = FileLedger::currentOf(cursor);
        all.origins = {{number, mark.file.path, mark.line}};
    }
    // Without a table, lines are counted back from the end of the batch.
    for (std::size_t row = 0; row < records.size(); ++row) {
        if (records[row].source < all.origins.size()) all.ofRow[row] = records[row].source;
        if (!listed) all.origins[all.ofRow[row]].lines -= lineFeeds(records[row].raw);
    }
    return all;
}

std::span<const FrameEntry> takeBatch(std::span<const FrameEntry>& frames)
{
    FS_CHECK(!frames.empty());
    const auto end = std::ranges::find_if(
        frames, [&frames](const FrameEntry& frame) { return frame.batch != frames[0].batch; });
    const std::span<const FrameEntry> batch(frames.begin(), end);
    frames = frames.subspan(batch.size());
    return batch;
}

Result<StoredBatch> readBatch(const Archive& archive, std::span<const FrameEntry> entries)
{
    StoredBatch batch;
    batch.frames.resize(entries.size());
    for (std::size_t i = 0; i < entries.size(); ++i) {
        FS_TRY(batch.frames[i], archive.read(entries[i]));
        RecordUnpacker unpacker(batch.frames[i].records);
        for (RecordView record; unpacker.next(record);)
            batch.records.push_back(record);
        FS_TRY_STATUS(unpacker.status());
    }
    std::ranges::sort(batch.records, {}, &RecordView::offset);
    return batch;
}

}  // namespace foreshard
