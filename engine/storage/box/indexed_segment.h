#pragma once
// A segment of a buffer box with its index (correlation/segment_index.h): read from the file beside
// it when that is sound and was made of this very segment, else made from the segment itself.
// Changes nothing on the disk.
#include "engine/storage/box/segment_summary.h"
#include "engine/storage/correlation/segment_index.h"
#include "engine/storage/journal/segment_reader.h"

#include <cstdint>
#include <string>

namespace foreshard {

// "box/0/000000000007.idx" beside "box/0/000000000007.seg".
std::string indexPath(const std::string& boxDirectory, std::uint64_t segment);

// Adds every frame of the box that it is shown to `builder`, which must outlive it.
RecordVisitor indexing(SegmentIndexBuilder& builder, BoxId box);

// The content of an index file: the index, then its summary.
Bytes encodeIndexFile(const SegmentIndex& index);

class IndexedSegment {
public:
    struct Scanned {
        SegmentIndex index;
        ScanEnd end;
    };

    // `disk` must outlive it.
    IndexedSegment(Disk& disk, const std::string& boxDirectory, BoxId box, const SegmentFile& file);

    // What the file beside it holds. kCorrupt when that was made of a segment of another length: it
    // was left behind by one that was cut since. Otherwise errors as SegmentIndex::decode().
    Result<SegmentIndex> decode(BytesView sealed) const;
    // decode() of the file; errors as Disk::readWhole() too. kNotFound is usual: the newest segment
    // has none yet.
    Result<SegmentIndex> read() const;
    // Made from the segment; errors as scanSegment().
    Result<Scanned> scan() const;

    // These three need far less time and memory than the complete index.
    // Fails if there is no valid index file.
    Result<SegmentSummary> readSummary() const;
    // From the index file if that is valid, else from the segment.
    Result<FrameList> frames() const;
    // Ignores frames that were appended after the segment was listed.
    Result<ScanEnd> scanFrames(FrameList& frames) const;

    std::uint64_t bytes() const { return file_.bytes; }
    const std::string& segmentFile() const { return segmentPath_; }
    const std::string& indexFile() const { return indexPath_; }

private:
    Result<FrameList> readFrames() const;

    Disk& disk_;
    std::string segmentPath_;
    std::string indexPath_;
    BoxId box_;
    SegmentFile file_;
};

}  // namespace foreshard
