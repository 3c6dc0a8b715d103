#include "engine/storage/box/indexed_segment.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"

namespace foreshard {

std::string indexPath(const std::string& boxDirectory, std::uint64_t segment)
{
    std::string path = segmentPath(boxDirectory, segment);
    path.replace(path.size() - 4, 4, ".idx");
    return path;
}

RecordVisitor indexing(SegmentIndexBuilder& builder, BoxId box)
{
    return [&builder, box](JournalPosition at, BytesView envelope) -> Status {
        FS_TRY(const Frame frame, decodeFrame(envelope));
        builder.add(frame.header, {box, at.segment, at.position, envelope.size()}, frame.records);
        return {};
    };
}

Bytes encodeIndexFile(const SegmentIndex& index)
{
    FrameList frames;
    for (const FrameEntry& frame : index.frames())
        frames.add(frame);
    return index.encode() + encodeSummary(summarize(frames), index.segmentBytes());
}

IndexedSegment::IndexedSegment(Disk& disk, const std::string& boxDirectory, BoxId box,
                               const SegmentFile& file)
    : disk_(disk),
      segmentPath_(segmentPath(boxDirectory, file.number)),
      indexPath_(indexPath(boxDirectory, file.number)),
      box_(box),
      file_(file)
{
}

Result<SegmentIndex> IndexedSegment::decode(BytesView sealed) const
{
    FS_TRY(SegmentIndex index, SegmentIndex::decode(sealed, box_, file_.number));
    if (index.segmentBytes() == file_.bytes) {
        sealed.remove_prefix(kEnvelopeHeadBytes + peekEnvelope(sealed)->payloadLength);
        if (!sealed.empty()) FS_TRY_STATUS(decodeSummary(sealed, file_.bytes));
        return index;
    }
    return Error{Errc::kCorrupt, "it was built from a segment of "
                                     + std::to_string(index.segmentBytes())
                                     + " bytes, the segment has " + std::to_string(file_.bytes)};
}

Result<SegmentIndex> IndexedSegment::read() const
{
    FS_TRY(const Bytes sealed, disk_.readWhole(indexPath_));
    return decode(sealed);
}

Result<IndexedSegment::Scanned> IndexedSegment::scan() const
{
    SegmentIndexBuilder builder;
    FS_TRY(const ScanEnd end,
           scanSegment(disk_, segmentPath_, file_.number, indexing(builder, box_), file_.proof));
    return Scanned{builder.build(file_.bytes), end};
}

Result<SegmentSummary> IndexedSegment::readSummary() const
{
    constexpr std::uint64_t kSmallIndexBytes = 16U << 10U;  // cheap enough to verify completely
    FS_TRY(const std::unique_ptr<File> file, disk_.open(indexPath_, OpenMode::kRead));
    FS_TRY(const Bytes start, file->read(0, kEnvelopeHeadBytes));
    FS_TRY(const EnvelopeHead head, peekEnvelope(start));
    const std::uint64_t summaryAt = kEnvelopeHeadBytes + head.payloadLength;
    if (summaryAt >= file->size()) {
        FS_TRY(const FrameList frames, readFrames());
        return summarize(frames);
    }
    if (summaryAt <= kSmallIndexBytes) FS_TRY_STATUS(readFrames());
    FS_TRY(const Bytes summary, file->read(summaryAt, file->size() - summaryAt));
    return decodeSummary(summary, file_.bytes);
}

Result<FrameList> IndexedSegment::readFrames() const
{
    FS_TRY(const std::unique_ptr<File> file, disk_.open(indexPath_, OpenMode::kRead));
    FrameList frames;
    const auto read = [&file](std::uint64_t at, std::size_t bytes) {
        return file->read(at, bytes);
    };
    const auto add = [&frames](const FrameEntry& frame) { frames.add(frame); };
    FS_TRY(const std::uint64_t bytes, SegmentIndex::visitFrames(read, box_, file_.number, add));
    if (bytes == file_.bytes) return frames;
    return Error{Errc::kCorrupt, indexPath_ + " does not match its segment"};
}

Result<FrameList> IndexedSegment::frames() const
{
    if (Result<FrameList> indexed = readFrames(); indexed.ok()) return indexed;
    FrameList scanned;
    FS_TRY_STATUS(scanFrames(scanned));
    return scanned;
}

Result<ScanEnd> IndexedSegment::scanFrames(FrameList& frames) const
{
    const auto add = [&](JournalPosition at, BytesView envelope) -> Status {
        if (at.position + envelope.size() > file_.bytes) return {};
        FS_TRY(const FrameHeader header, decodeFrameHeader(envelope));
        frames.add(entryOf(header, {box_, at.segment, at.position, envelope.size()}));
        return {};
    };
    return scanSegment(disk_, segmentPath_, file_.number, add, file_.proof);
}

}  // namespace foreshard
