#include "engine/job/archive/tracing/record_trace.h"

#include "engine/common/model/command.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/record_codec.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/format/json/json_scan.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/merged_source.h"
#include "engine/job/archive/stored_batch.h"

namespace foreshard {
namespace {

// Empty unless the source is a broker.
std::vector<LogPartition> brokerPlaces(const StreamSchema& schema, BytesView cursor,
                                       std::size_t source)
{
    const auto places =
        decodeCursor(schema.sources.empty() ? Bytes(withoutRowOrigins(cursor))
                                            : positionOfSource(cursor, source).cursor);
    return places.ok() ? *places : std::vector<LogPartition>();
}

// That of the stream's start if the earlier batch is gone, which only widens the ranges.
Bytes cursorBefore(const Archive& archive, std::uint64_t batch)
{
    if (batch <= 1) return {};
    const auto frames = archive.catalog().framesOfBatches(batch - 1, batch - 1);
    if (!frames.ok() || frames->empty()) return {};
    const Result<Frame> last = archive.read(frames->back());
    return last.ok() ? last->header.sourceAfter.cursor : Bytes();
}

// Only the positions after each batch are stored. They give a message's exact offset if the batch
// has consecutive messages of one partition, and otherwise the ranges that contain it.
std::string placeAtBroker(const InquiryScope& scope, const StoredBatch& batch,
                          const RecordView& record)
{
    JsonScan kept({"_partition", "_offset"});
    if (kept.read(record.raw) && kept.at(0).isPlain() && kept.at(1).isPlain())
        return printable("partition " + Bytes(kept.at(0).text) + " offset "
                         + Bytes(kept.at(1).text));
    std::uint64_t messages = 0;
    std::uint64_t earlier = 0;
    for (const RecordView& one : batch.records) {
        if (one.source != record.source || one.kind == RecordKind::kHeader) continue;
        ++messages;
        if (one.offset < record.offset) ++earlier;
    }
    const Bytes cursor = cursorBefore(scope.archive, batch.frames[0].header.batch);
    const auto before = brokerPlaces(scope.schema, cursor, record.source);
    std::string ranges;
    std::string exact;
    for (const LogPartition& one :
         brokerPlaces(scope.schema, batch.after().cursor, record.source)) {
        const auto old = std::ranges::find(before, one.id, &LogPartition::id);
        const std::uint64_t lowest = one.id.number == PartitionId::kWhole ? 1 : 0;
        const std::uint64_t first = old == before.end() ? lowest : old->place.next;
        const std::uint64_t end = one.place.behindLast;
        if (end <= first) continue;
        const std::string name = one.id.name() + " offset ";
        const bool isExact = ranges.empty() && (end - first == messages || earlier + 1 == messages);
        exact = isExact ? name + std::to_string(end - messages + earlier) : "";
        ranges.append(ranges.empty() ? "" : " or ").append(name) += std::to_string(first);
        if (end > first + 1) ranges += " to " + std::to_string(end - 1);
    }
    return exact.empty() ? ranges : exact;
}

Result<std::string> placeInSource(const InquiryScope& scope, const StoredBatch& batch,
                                  std::size_t row)
{
    const RecordView& record = batch.records[row];
    FS_TRY(const SourceUri uri, parseSourceUri(sourceText(scope.schema, record.source)));
    if (uri.kind == SourceKind::kServer) return placeAtBroker(scope, batch, record);
    const RowOrigins from = batch.origins(scope.schema, uri.kind);
    const RowOrigin& origin = from.origins.at(from.ofRow.at(row));
    std::uint64_t line = origin.lines + 1;
    for (std::size_t i = 0; i < row; ++i)
        if (from.ofRow[i] == from.ofRow[row]) line += lineFeeds(batch.records[i].raw);
    const std::string& file = origin.name.find('/') == std::string::npos ? uri.path : origin.name;
    return printable(file.substr(file.rfind('/') + 1)) + " line " + std::to_string(line);
}

bool holdsOffset(const Frame& frame, Offset offset)
{
    RecordUnpacker records(frame.records);
    for (RecordView record; records.next(record);)
        if (record.offset == offset) return true;
    return false;
}

void addReaders(const InquiryScope& scope, const RecordView& record, std::uint64_t batch,
                Findings& found)
{
    for (std::uint32_t stage = 1; stage <= scope.plan.stages.size(); ++stage) {
        const std::vector<sql::StageInput>& inputs = scope.plan.stages[stage - 1].inputs;
        for (std::uint32_t i = 0; i < inputs.size(); ++i)
            if (inputs[i].fromSource && inputs[i].from == record.source && !inputs[i].isSeed)
                found.leads.push_back({InquiryKind::kEffect,
                                       {},
                                       stage,
                                       i,
                                       {},
                                       {record.offset},
                                       batch,
                                       scope.inquiry.partition});
    }
}

}  // namespace

std::string shownRecord(BytesView raw)
{
    return printable(
        raw.substr(0, std::min(raw.find_last_not_of("\r\n") + 1, LocateHit::kLineBytes)));
}

Result<Findings> traceRecord(const InquiryScope& scope)
{
    const Offset offset = scope.inquiry.origins.front();
    const BoxCatalog& catalog = scope.archive.catalog();
    std::uint64_t number = 0;
    FS_TRY_STATUS(catalog.forEachFrame(
        BoxCatalog::withOffsets(offset, offset + 1), [&](const FrameEntry& frame) {
            if (frame.records > 0 && frame.firstOffset <= offset && offset <= frame.lastOffset)
                number = frame.batch;
        }));
    FS_TRY(const auto entries, catalog.framesOfBatches(number, number));
    FS_TRY(const StoredBatch batch, readBatch(scope.archive, entries));
    const auto record = std::ranges::find(batch.records, offset, &RecordView::offset);
    Findings found;
    if (record == batch.records.end()) return found;
    TraceStep& step = found.steps.emplace_back();
    for (std::size_t i = 0; i < entries.size(); ++i)
        if (holdsOffset(batch.frames[i], offset)) step = scope.stepAt(entries[i], batch.frames[i]);
    FS_TRY(step.place,
           placeInSource(scope, batch, static_cast<std::size_t>(record - batch.records.begin())));
    if (record->source < scope.plan.sources.size())
        step.table = scope.plan.sources[record->source].name;
    step.offset = offset;
    step.rows = {shownRecord(record->raw)};
    if (record->kind != RecordKind::kData)
        step.fate = isFault(record->reason) ? RowFate::kRejected : RowFate::kFiltered;
    else if (scope.inquiry.kind == InquiryKind::kOffset)
        addReaders(scope, *record, number, found);
    if (isFault(record->reason)) step.rows.emplace_back(rejectReasonText(record->reason));
    return found;
}

}  // namespace foreshard
