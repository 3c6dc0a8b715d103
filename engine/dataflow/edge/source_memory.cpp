#include "engine/dataflow/edge/source_memory.h"

#include "engine/connectors/source/files/source_file.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <map>
#include <utility>

namespace foreshard {
namespace {

// A save waits for the disk, so saves get rarer as the source grows. After a kill, a later run can
// compare what came behind the last save by the boxes' hash only, not say where it differs.
constexpr std::uint64_t kSaveStep = 4096;
constexpr std::uint64_t kLong = 256ULL << 20U;  // up to this length a start compares every byte
constexpr std::uint64_t kLongShare = 8;
// A file that yields batches of this size is read as fast as the disk writes. A save would wait for
// all those writes, and a start after a kill can hash the unsaved part of the file again.
constexpr std::uint64_t kBulkBatchBytes = 1U << 20U;

struct KeptRecord {
    Bytes raw;
    RecordKind kind = RecordKind::kData;
    RejectReason reason = RejectReason::kNone;
};

// A damaged frame is skipped: who needs it for replay reports the damage.
void unpackInto(std::map<Offset, KeptRecord>& records, BytesView sealed)
{
    const Result<Frame> frame = decodeFrame(sealed);
    if (!frame.ok()) return;
    RecordUnpacker unpacker(frame->records);
    RecordView record;
    while (unpacker.next(record))
        records[record.offset] = {Bytes(record.raw), record.kind, record.reason};
}

}  // namespace

SourceMemory::SourceMemory(Disk& disk, DataDirectory dataDirectory)
    : disk_(disk),
      prefixPath_(dataDirectory.sourcePrefix()),
      fingerprintPath_(dataDirectory.sourceFingerprint())
{
}

Status SourceMemory::load(BoxStore& boxes, std::uint64_t recordBytesMax)
{
    const SourcePosition& position = boxes.sourcePosition();
    if (position.byte == 0) return {};
    const Result<Bytes> kept = disk_.readWhole(prefixPath_);
    if (kept.ok()) {
        const auto prefix = openSourceFile(kPrefixMagic, *kept, "the beginning of the source");
        if (!prefix.ok()) return prefix.error().during("read " + prefixPath_);
        stored_.prefix = prefix->substr(0, position.byte);
    } else if (kept.error().code != Errc::kNotFound) {
        return kept.error();
    }
    const Result<Bytes> known = disk_.readWhole(fingerprintPath_);
    if (known.ok()) {
        FS_TRY(stored_.fingerprint,
               SourceFingerprint::decode(*known).during("read " + fingerprintPath_));
        saved_ = stored_.fingerprint.bytes();
        // The source may hold other bytes behind the boxes' position by now: save again.
        if (saved_ > position.byte) saved_ = 0;
        stored_.fingerprint.cutTo(position.byte);
    } else if (known.error().code != Errc::kNotFound) {
        return known.error();
    }
    return loadLastBatch(boxes, recordBytesMax);
}

Status SourceMemory::loadLastBatch(BoxStore& boxes, std::uint64_t recordBytesMax)
{
    std::map<Offset, KeptRecord> records;
    for (const FrameEntry& frame : boxes.lastBatchFound()) {
        const Result<SharedBytes> sealed = boxes.read(frame);
        if (sealed.ok()) unpackInto(records, *sealed);
    }
    const Offset next = boxes.sourcePosition().nextOffset;
    if (records.empty() || records.rbegin()->first + 1 != next) return {};
    const KeptRecord& last = records.rbegin()->second;
    stored_.insideLongLine =
        last.kind == RecordKind::kRejected
        && (last.reason == RejectReason::kTooLong
            || (last.reason == RejectReason::kUnclosedQuote && last.raw.size() == recordBytesMax));
    // Takes the records that reach the end without a gap: a frame of the batch may be missing.
    auto first = records.end();
    for (Offset expected = next; first != records.begin(); --expected) {
        if (std::prev(first)->first + 1 != expected) break;
        --first;
    }
    for (; first != records.end(); ++first)
        stored_.lastBatch += first->second.raw;
    return {};
}

Status SourceMemory::take(Source::Batch& batch, std::uint64_t from, const Source& source)
{
    if (batch.after.byte == from) return {};  // rows that are fed again
    batch.after.hash = 0;
    const bool pipe = !source.replayable() && source.comparable();
    if (pipe) FS_TRY_STATUS(growPrefix(batch.parsed, from));
    // After a kill the fingerprint may end before `from`, where a pipe goes on: it cannot grow
    // then.
    if (!source.comparable() || stored_.fingerprint.bytes() != from) return {};
    for (const BytesView piece : batch.parsed.pieces)
        stored_.fingerprint.add(piece);
    batch.after.hash = stored_.fingerprint.hash();
    const bool bulk =
        saved_ > 0 && source.replayable() && batch.after.byte - from >= kBulkBatchBytes;
    if (stored_.fingerprint.bytes() < std::max(saveAt_, bulk ? saved_ + kLong : 0)) return {};
    const Status status = save();
    // No room is no error: the batches wait for room themselves, and the fingerprint only helps.
    return !status.ok() && status.error().code == Errc::kNoSpace ? Status{} : status;
}

Status SourceMemory::save()
{
    const std::uint64_t bytes = stored_.fingerprint.bytes();
    if (bytes == saved_) return {};
    FS_TRY_STATUS(disk_.writeWhole(fingerprintPath_, stored_.fingerprint.encode()));
    saved_ = bytes;
    saveAt_ = bytes + std::max(kSaveStep, bytes < kLong ? bytes : bytes / kLongShare);
    return {};
}

Status SourceMemory::growPrefix(const ParsedBatch& parsed, std::uint64_t from)
{
    // Batches may be small, so the prefix grows over several, but never across a gap.
    Bytes& prefix = stored_.prefix;
    if (prefix.size() >= kResumePrefixBytes || prefix.size() != from) return {};
    Bytes grown = prefix;
    for (const BytesView piece : parsed.pieces)
        grown.append(piece.substr(0, kResumePrefixBytes - grown.size()));
    FS_TRY_STATUS(disk_.writeWhole(prefixPath_, sealSourceFile(kPrefixMagic, grown)));
    prefix = std::move(grown);
    return {};
}

}  // namespace foreshard
