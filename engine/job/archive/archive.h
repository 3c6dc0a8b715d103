#pragma once
// Archive reads a data directory as it lies on disk, without an engine and without changing it: the
// frames of all buffer boxes, in the order of the original stream. What a running engine has not
// yet made whole is left out, so it may be used beside one.
#include "engine/common/base/work_count.h"
#include "engine/storage/box/box_catalog.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/segment_reader.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/wire/linked_frame.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class Archive {
public:
    // kNotFound when `dataDirectory` holds no buffer boxes; kCorrupt names file and offset.
    static Result<Archive> open(Disk& disk, DataDirectory dataDirectory);

    // Hands out the records [from, to) in order, each once. kGap names the first offset that is not
    // there; kCorrupt file and offset. `work` counts the bytes that are read for it.
    Status rebuild(Offset from, Offset to, const std::function<Status(const RecordView&)>& record,
                   WorkCount* work = nullptr) const;
    // end(): one past the newest whole record. begin(): retention has removed no record from there
    // on (of older ones some may be left: each box loses its oldest segments by itself).
    Offset end() const { return end_; }
    Offset begin() const { return begin_; }
    // Whether retention has left every record and every stage's rows.
    bool replaysFromStart() const
    {
        return begin_ == 0 && std::ranges::none_of(catalog_.segments(), &CatalogSegment::isExpired);
    }
    // One past the newest record that was ever acknowledged as far as the checkpoints know; above
    // end() when the end of a box has been lost.
    Offset promisedEnd() const { return std::max(end_, checkpointedEnd_); }
    // kGap names the box whose end is missing, when the marks in others prove that there was more.
    Status endHolds() const { return lostEnd_ ? Status{*lostEnd_} : Status{}; }
    // The write batch that begin() belongs to.
    std::uint64_t firstBatch() const { return firstBatch_; }

    // Whole batches only.
    const BoxCatalog& catalog() const { return catalog_; }
    // The dead-letter log, by offset.
    const std::map<Offset, DeadLetter>& deadLetters() const { return deadLetters_; }
    // Whether a replay gives `record` to the operator.
    bool applies(const RecordView& record) const
    {
        return record.kind == RecordKind::kData && !deadLetters_.contains(record.offset);
    }
    // Tells whether the record at an offset is a dead letter. Empty if there are none.
    std::function<bool(Offset)> deadOffsets() const
    {
        if (deadLetters_.empty()) return {};
        return [this](Offset offset) { return deadLetters_.contains(offset); };
    }
    // The newest frame, which has the position of the source.
    const std::optional<FrameEntry>& lastFrame() const { return lastFrame_; }
    // In stream order. Needs memory for the whole history: prefer catalog().
    Result<std::vector<FrameEntry>> allFrames() const
    {
        return catalog_.framesOfBatches(0, UINT64_MAX);
    }
    Result<Frame> read(const FrameEntry& frame) const;
    Disk& disk() const { return *disk_; }
    const DataDirectory& directory() const { return dataDirectory_; }
    std::string pathOf(const FramePlace& place) const;

private:
    Archive(Disk& disk, DataDirectory dataDirectory)
        : disk_(&disk),
          dataDirectory_(std::move(dataDirectory)),
          catalog_(disk, dataDirectory_.boxes())
    {
    }
    static Result<Archive> openOnce(Disk& disk, DataDirectory dataDirectory);
    Status openBox(BoxId box, const std::vector<SegmentFile>& files);
    Status findRange();
    Status findOffsets();
    Result<std::uint64_t> bytesOf(Offset from, Offset to) const;
    Status readNotes(const std::vector<std::string>& boxes);
    void noteLostEnd();
    Status noteLostFrames();

    Disk* disk_;
    DataDirectory dataDirectory_;
    // By box: frames are read in an order that goes through all boxes side by side.
    mutable std::map<BoxId, OpenSegment> reading_;
    mutable LinkedFrameReader links_;
    BoxCatalog catalog_;
    std::optional<FrameEntry> lastFrame_;
    std::map<Offset, DeadLetter> deadLetters_;
    Offset begin_ = 0;
    Offset end_ = 0;
    Offset checkpointedEnd_ = 0;        // one past what any listed checkpoint contains
    std::map<ShardId, FrameNo> saved_;  // by their newest checkpoints; empty: not known of all
    std::uint64_t firstBatch_ = 0;
    std::uint64_t provenBatch_ = 0;  // the newest that the marks prove durable
    std::optional<Error> lostEnd_;
    std::string tornEnd_;           // "file at offset N" of a box whose last record is unfinished
    std::string lostSegment_;       // of a box: others of its segments lie before and behind it
    std::string firstSegmentGone_;  // of a box: its oldest segment is not there
    bool emptied_ = false;          // retention has left no frame of a box
};

}  // namespace foreshard
