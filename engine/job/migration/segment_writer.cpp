#include "engine/job/migration/segment_writer.h"

#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kSegmentBytes = 16U << 20U;

}  // namespace

SegmentWriter::SegmentWriter(Disk& disk, Random& random, std::string directory,
                             std::uint64_t firstSegment)
    : disk_(disk), random_(random), directory_(std::move(directory))
{
    header_.journal = journalName(directory_);
    header_.segment = firstSegment;
    beginSegment();
}

void SegmentWriter::beginSegment()
{
    header_.salt = random_.next() | 1U;
    segment_ = encodeSegmentHeader(header_);
}

Result<JournalPosition> SegmentWriter::append(BytesView envelopes)
{
    if (segment_.size() >= kSegmentBytes) {
        FS_TRY_STATUS(finish());
        header_.previousBytes = segment_.size();
        header_.previousSalt = header_.salt;
        ++header_.segment;
        beginSegment();
    }
    if (segment_.size() == kSegmentHeaderBytes)
        segment_ += encodeMark({segment_.size(), segment_.size(), header_.salt, 0});
    const JournalPosition at{header_.segment, segment_.size()};
    segment_ += envelopes;
    return at;
}

Status SegmentWriter::finish(std::uint64_t durableBatch)
{
    // The closing mark makes later damage distinguishable from a torn write.
    if (segment_.size() > kSegmentHeaderBytes)
        segment_ += encodeMark({segment_.size(), segment_.size(), header_.salt, durableBatch});
    FS_TRY_STATUS(disk_.createDirectories(directory_));
    return disk_.writeWhole(segmentPath(directory_, header_.segment), segment_);
}

}  // namespace foreshard
