#include "engine/job/edit/table_order.h"

#include "engine/common/model/job/job.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/record_codec.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/job/archive/stored_batch.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kLedgersOfSource = 16;  // connectors/source/FORMAT.md

SourceKind kindOfFirstSource(const StreamSchema& schema)
{
    return parseSourceUri(sourceText(schema, 0)).value().kind;
}

}  // namespace

std::optional<std::size_t> TableOrder::numberOf(std::size_t stored) const
{
    return sql::indexOfName(edit_.plan.sources, edit_.storedPlan.sources.at(stored).name);
}

Result<SourcePosition> TableOrder::renumber(SourcePosition position) const
{
    position.cursor = Bytes(withoutRowOrigins(position.cursor));
    const std::size_t count = edit_.storedPlan.sources.size();
    // Retention may have deleted the frame that has the cursor.
    if (position.nextOffset == 0 || (count > 1 && position.cursor.empty())) return position;
    std::vector<SourceCursor> stored = {{position, insideLongLine_}};
    bool interleaves =
        !position.cursor.empty() || kindOfFirstSource(edit_.storedSchema) != SourceKind::kFile;
    if (count > 1) {
        FS_TRY(stored, readSourceCursors(position.cursor, count));
        interleaves = isInterleaved(position.cursor);
    }
    if (edit_.tables.size() == 1) {
        SourcePosition only = stored.at(edit_.tables.front().value_or(0)).position;
        only.nextOffset = position.nextOffset;
        only.streamTimeMs = std::min(only.streamTimeMs, position.streamTimeMs);
        return only;
    }
    position.cursor = interleaves ? kInterleavedMagic : BytesView();
    position.hash = 0;
    for (const std::optional<std::size_t> old : edit_.tables) {
        appendSourceCursor(position.cursor, old ? stored[*old] : SourceCursor{});
        // Every table resumes at this time, and the rows of a new one must not be late.
        if (!old) position.streamTimeMs = kNoTime;
    }
    return position;
}

Status TableOrder::renumber(Frame& frame) const
{
    RecordColumns records;
    FS_TRY_STATUS(decodeRecords(frame.records, records));
    for (std::size_t row = 0; row < records.size(); ++row) {
        const std::optional<std::size_t> number = numberOf(records.sources[row]);
        if (!number) {
            RecordView empty;
            reject(empty, RejectReason::kComment);
            records.setParsed(row, empty);
            records.raw[row] = records.raw[row].substr(0, 0);
        }
        records.sources.set(row, static_cast<std::uint8_t>(number.value_or(0)));
    }
    frame.records = encodeRecords(records);
    return {};
}

Result<SourcePosition> TableOrder::renumber(std::vector<Frame>& frames)
{
    if (!edit_.changesTables()) return frames.back().header.sourceAfter;
    StoredBatch batch{{Frame{frames.back().header, {}}}, {}};
    for (const Frame& frame : frames) {
        RecordUnpacker unpacker(frame.records);
        for (RecordView record; unpacker.next(record);)
            batch.records.push_back(record);
        FS_TRY_STATUS(unpacker.status());
    }
    if (!batch.records.empty()) insideLongLine_ = endsInsideLongLine(batch.records.back());
    FS_TRY(SourcePosition position, renumber(batch.after()));
    RowOrigins rows = batch.origins(edit_.storedSchema, kindOfFirstSource(edit_.storedSchema));
    const bool hadOne = edit_.storedPlan.sources.size() == 1;
    const bool hasOne = edit_.tables.size() == 1;
    for (RowOrigin& origin : rows.origins) {
        const auto table = numberOf(hadOne ? 0 : sourceOfOrigin(origin.number));
        const std::uint64_t mark =
            hadOne ? std::max<std::uint64_t>(origin.number, 1) : markOfOrigin(origin.number);
        origin.number = hasOne ? mark : originNumber(table.value_or(0), mark);
        if (table && origin.name.empty()) origin.name = edit_.plan.sources[*table].name;
    }
    // Of the jobs with one table, only that on a set of files lists origins.
    if (!batch.records.empty() && !position.cursor.empty()
        && (!hasOne || kindOfFirstSource(edit_.schema) == SourceKind::kFile))
        position.cursor = withRowOrigins(position.cursor, rows, batch.records.front().offset);
    for (Frame& frame : frames)
        if (frame.header.records > 0) FS_TRY_STATUS(renumber(frame));
    return position;
}

std::string TableOrder::nameOfAid(const std::string& name) const
{
    if (!edit_.changesTables()) return name;
    const auto ledger = [](std::size_t table, std::size_t generation) {
        return "source.files." + std::to_string(table * kLedgersOfSource + generation);
    };
    for (std::size_t table = 0; table < edit_.tables.size(); ++table) {
        const std::optional<std::size_t> old = edit_.tables[table];
        if (!old) continue;
        for (const char* stem : {"source.prefix", "source.skipped"})
            if (name == pathForSource(stem, *old)) return pathForSource(stem, table);
        for (std::size_t i = 0; i < kLedgersOfSource; ++i)
            if (name == ledger(*old, i)) return ledger(table, i);
    }
    return {};
}

}  // namespace foreshard
