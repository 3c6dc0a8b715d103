#include "engine/cluster/partition/log/tail_records.h"

#include "engine/cluster/partition/log/log_entry.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/varint.h"
#include "engine/dataflow/shuffle/parcel_stamp.h"
#include "engine/storage/journal/segment_reader.h"

namespace foreshard::partition_log {
namespace {

constexpr auto kTailRecordType = static_cast<std::uint16_t>(WireType::kTailRecord);

// Returns only the errors of `visit`. Whoever needs an unreadable record reports it as lost.
Status scanTailSegment(Disk& disk, const DataDirectory& data, std::uint64_t segment,
                       const std::function<Status(const TailRecord&)>& visit)
{
    Status visited;
    const auto decode = [&](JournalPosition, BytesView envelope) -> Status {
        FS_TRY(const TailRecord record, decodeTailRecord(envelope));
        visited = visit(record);
        return visited;
    };
    static_cast<void>(findDamage(disk, segmentPath(tailJournal(data), segment), segment, decode));
    return visited;
}

Result<std::uint64_t> findTailEnd(Disk& disk, const DataDirectory& data, bool syncs)
{
    FS_TRY(const auto segments, listSegments(disk, tailJournal(data)));
    std::uint64_t end = 0;
    const auto note = [&end](const TailRecord& record) {
        if (record.inbox.empty() && record.isLast())
            end = logEndOf(record.piece.writer.epoch, record.piece.writer.entry + 1);
        return Status{};
    };
    for (auto segment = segments.rbegin(); end == 0 && segment != segments.rend(); ++segment) {
        if (syncs) {
            FS_TRY(const auto file,
                   disk.open(segmentPath(tailJournal(data), segment->number), OpenMode::kAppend));
            FS_TRY_STATUS(file->truncate(file->size()));
        }
        FS_TRY_STATUS(scanTailSegment(disk, data, segment->number, note));
    }
    return end;
}

}  // namespace

Bytes encodeTailRecord(const TailRecord& record)
{
    constexpr std::size_t kFieldBytesMax = 160;
    const Piece& piece = record.piece;
    Bytes out(kEnvelopeHeadBytes, '\0');
    out.reserve(kFieldBytesMax + piece.bytes.size());
    appendSized(out, record.inbox);
    appendParcelNumber(out, record.parcel);
    appendCursor(out, piece.writer);
    for (const std::uint64_t number : {piece.claimant, piece.index, piece.count})
        appendVarint(out, number);
    appendSized(out, piece.bytes);
    appendVarint(out, record.position);
    appendVarint(out, std::uint64_t{record.isAnchor});
    return sealInPlace(kTailRecordType, std::move(out));
}

Result<TailRecord> decodeTailRecord(BytesView envelope)
{
    FS_TRY(const EnvelopeView view, openEnvelope(envelope));
    NumberReader in(view.payload);
    const TailRecord record{
        takeSized(in),
        takeParcelNumber(in),
        {takeCursor(in), {}, takeVarint(in), takeVarint(in), takeVarint(in), takeSized(in)},
        takeVarint(in),
        takeVarint(in) != 0};
    if (view.type == kTailRecordType && in.ok() && record.piece.bytes.size() <= kPieceBytes)
        return record;
    return Error{Errc::kCorrupt, "a record of the local copy is invalid: check the disk"};
}

Pieces recordsOfEntry(const Cursor& before, const Cursor& after, BytesView entry, bool hasSnapshot)
{
    FS_CHECK(after.entry == before.entry + 1);
    TailRecord record{.position = after.position - 1, .isAnchor = hasSnapshot || before.entry == 0};
    Piece& piece = record.piece;
    piece.writer = before;
    piece.writer.epoch = after.epoch;
    piece.claimant = entry.empty() ? after.owner : 0;
    piece.count = (entry.size() + kPieceBytes - 1) / kPieceBytes;
    Pieces records;
    do {
        piece.bytes = entry.substr(piece.index * kPieceBytes, kPieceBytes);
        records.emplace_back(encodeTailRecord(record));
    } while (++piece.index < piece.count);
    return records;
}

std::string tailJournal(const DataDirectory& data) { return data.at("copy/messages"); }

Status scanTail(Disk& disk, const DataDirectory& data,
                const std::function<Status(const TailRecord&)>& visit)
{
    FS_TRY(const auto segments, listSegments(disk, tailJournal(data)));
    for (const SegmentFile& segment : segments)
        FS_TRY_STATUS(scanTailSegment(disk, data, segment.number, visit));
    return {};
}

Result<std::uint64_t> tailEnd(Disk& disk, const DataDirectory& data)
{
    return findTailEnd(disk, data, false);
}

Result<std::uint64_t> syncTail(Disk& disk, const DataDirectory& data)
{
    return findTailEnd(disk, data, true);
}

}  // namespace foreshard::partition_log
