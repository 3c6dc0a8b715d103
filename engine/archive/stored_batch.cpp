#include "engine/archive/stored_batch.h"

#include "engine/source/file_ledger.h"
#include "engine/source/merged_source.h"
#include "engine/wire/record_codec.h"

namespace foreshard {

RowOrigin StoredBatch::originOf(const StreamSchema& schema, SourceKind kind,
                                std::size_t source) const
{
    if (source < schema.sources.size())
        return {source, schema.sources[source].name, linesOfSource(after().cursor, source)};
    // A single file that becomes a set is its first mark.
    if (kind != SourceKind::kFile || after().cursor.empty()) return {1, {}, after().line};
    const auto [number, mark] = FileLedger::currentOf(after().cursor);
    return {number, mark.file.path, mark.line};
}

std::span<const FrameEntry> takeBatch(std::span<const FrameEntry>& frames)
{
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
