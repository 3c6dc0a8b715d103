#pragma once
// What a sealed segment of a buffer box carries beside it, so that "which frame holds it?" is
// answered without reading the segment: its frames, the exact offsets of each shard, and a filter
// of its keys. Pure; one object belongs to one strand. FORMAT.md gives the bytes.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/storage/correlation/bloom_filter.h"
#include "engine/storage/correlation/offset_set.h"
#include "engine/common/model/rows/frame_place.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <tsl/robin_set.h>
#include <vector>

namespace foreshard {

// Movable, not copyable.
class SegmentIndex {
public:
    // False: no record of the segment has this key. True for less than 1.5 % of absent keys.
    bool mayHoldKey(BytesView key) const { return blind_ || keys_.mayContain(key); }
    // The frame that holds the record with this offset; exact, no maybe.
    std::optional<FrameEntry> frameOfOffset(Offset offset) const;
    // In the order of the segment.
    const std::vector<FrameEntry>& frames() const { return frames_; }
    Offset firstOffset() const { return firstOffset_; }  // 0 without frames
    Offset lastOffset() const { return lastOffset_; }    // inclusive; 0 without frames
    // Length of the segment's file when the index was made; 0: not known.
    std::uint64_t segmentBytes() const { return segmentBytes_; }
    // Number of different keys.
    std::uint64_t keyCount() const { return keyCount_; }

    // One sealed envelope of type kSegmentIndex.
    Bytes encode() const;
    // `box` and `segment` go into the places of its frames: the bytes do not say whose index it is.
    // Errors as openEnvelope(); kUnsupported for another type or version.
    static Result<SegmentIndex> decode(BytesView envelope, BoxId box = {},
                                       std::uint64_t segment = 0);
    // Reads only the frames of an encoded index, in small pieces, and returns its segmentBytes().
    // After an error, the visited frames must be discarded.
    using Read = std::function<Result<Bytes>(std::uint64_t position, std::size_t length)>;
    static Result<std::uint64_t> visitFrames(const Read& read, BoxId box, std::uint64_t segment,
                                             const std::function<void(const FrameEntry&)>& visit);

private:
    friend class SegmentIndexBuilder;

    std::vector<FrameEntry> frames_;
    std::map<ShardId, OffsetSet> offsets_;  // distances from firstOffset_
    BloomFilter keys_;
    std::uint64_t keyCount_ = 0;
    std::uint64_t segmentBytes_ = 0;
    Offset firstOffset_ = 0;
    Offset lastOffset_ = 0;
    bool blind_ = false;  // a frame's records could not be walked: every key may be there
};

// What an index wants of a frame's records when it is known without unpacking them.
struct IndexedRecords {
    std::vector<std::uint32_t> distances;  // of each record's offset from the frame's first
    std::vector<std::uint64_t> keyHashes;  // keyHash() of each key, once or more
};

class SegmentIndexBuilder {
public:
    SegmentIndexBuilder();
    // `packedRecords` as in the frame (wire/record_codec.h). When they do not unpack, the frame is
    // listed, what could be unpacked is indexed, and mayHoldKey() will say maybe to everything.
    void add(const FrameHeader& header, const FramePlace& place, BytesView packedRecords);
    // The records of a long frame are only kept here, and looked at by build().
    void add(const FrameHeader& header, const FramePlace& place, IndexedRecords records);
    // The index of a segment file of this length. The builder is empty afterwards.
    SegmentIndex build(std::uint64_t segmentBytes = 0);

private:
    struct BesideSlot {  // the low bits are the slot, of which a box has but a few
        std::size_t operator()(std::uint64_t hash) const { return hash >> 12U; }
    };

    struct Kept {
        std::size_t frame = 0;
        IndexedRecords records;
    };

    void addOffset(const FrameEntry& frame, Offset offset);
    void addKey(std::uint64_t hash)
    {
        // Most keys come again soon: then the large set need not be touched.
        std::uint64_t& last = lately_[placeOf(hash)];
        if (last == hash) return;
        last = hash;
        keyHashes_.insert(hash);
    }
    static std::size_t placeOf(std::uint64_t hash) { return (hash >> 12U) % kLately; }

    static constexpr std::size_t kLately = 1024;

    std::vector<FrameEntry> frames_;
    std::vector<Kept> kept_;
    std::map<ShardId, std::vector<Offset>> offsets_;  // of the frames that are not kept
    tsl::robin_set<std::uint64_t, BesideSlot> keyHashes_;
    std::vector<std::uint64_t> lately_;  // by placeOf(): a hash of that place, or of another
    bool blind_ = false;
};

}  // namespace foreshard
