#include "engine/storage/correlation/segment_index.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <string>
#include <utility>

namespace foreshard {

namespace {

constexpr std::uint32_t kVersion = 2;
constexpr std::size_t kFrameEntryBytes = 72;

void encodeFrameEntry(const FrameEntry& entry, Bytes& out)
{
    appendNumber(out, entry.shard.value);
    appendNumber(out, entry.records);
    appendNumber(out, entry.epoch.value);
    appendNumber(out, entry.n);
    appendNumber(out, entry.batch);
    appendNumber(out, entry.part);
    appendNumber(out, entry.parts);
    appendNumber(out, entry.firstOffset);
    appendNumber(out, entry.lastOffset);
    appendNumber(out, entry.place.position);
    appendNumber(out, entry.place.size);
}

FrameEntry decodeFrameEntry(NumberReader& reader, BoxId box, std::uint64_t segment)
{
    FrameEntry entry;
    entry.shard.value = reader.take<std::uint32_t>();
    entry.records = reader.take<std::uint32_t>();
    entry.epoch.value = reader.take<std::uint64_t>();
    entry.n = reader.take<std::uint64_t>();
    entry.batch = reader.take<std::uint64_t>();
    entry.part = reader.take<std::uint32_t>();
    entry.parts = reader.take<std::uint32_t>();
    entry.firstOffset = reader.take<std::uint64_t>();
    entry.lastOffset = reader.take<std::uint64_t>();
    entry.place.box = box;
    entry.place.segment = segment;
    entry.place.position = reader.take<std::uint64_t>();
    entry.place.size = reader.take<std::uint64_t>();
    return entry;
}

Error damaged(const char* what)
{
    return {Errc::kCorrupt, std::string("read segment index: ") + what
                                + ": the index is damaged: rebuild it from its segment"};
}

}  // namespace

std::optional<FrameEntry> SegmentIndex::frameOfOffset(Offset offset) const
{
    if (offset < firstOffset_ || offset > lastOffset_) return std::nullopt;
    for (const auto& entry : frames_) {
        if (entry.records == 0 || offset < entry.firstOffset || offset > entry.lastOffset) continue;
        const auto set = offsets_.find(entry.shard);
        if (set != offsets_.end() && set->second.contains(offset - firstOffset_)) return entry;
    }
    return std::nullopt;
}

Bytes SegmentIndex::encode() const
{
    Bytes envelope(kEnvelopeHeadBytes, '\0');
    appendNumber(envelope, kVersion);
    appendNumber(envelope, std::uint32_t{blind_ ? 1U : 0U});
    appendNumber(envelope, firstOffset_);
    appendNumber(envelope, lastOffset_);
    appendNumber(envelope, keyCount_);
    appendNumber(envelope, segmentBytes_);
    appendNumber(envelope, static_cast<std::uint32_t>(frames_.size()));
    appendNumber(envelope, static_cast<std::uint32_t>(offsets_.size()));
    for (const auto& entry : frames_)
        encodeFrameEntry(entry, envelope);
    for (const auto& [shard, set] : offsets_) {
        appendNumber(envelope, shard.value);
        set.encodeTo(envelope);
    }
    const Bytes bits = keys_.encode();
    appendNumber(envelope, static_cast<std::uint32_t>(bits.size()));
    envelope.append(bits);
    return sealInPlace(static_cast<std::uint16_t>(WireType::kSegmentIndex), std::move(envelope));
}

Result<std::uint64_t> SegmentIndex::visitFrames(const Read& read, BoxId box, std::uint64_t segment,
                                                const std::function<void(const FrameEntry&)>& visit)
{
    constexpr std::size_t kEntriesAt = kEnvelopeHeadBytes + 48;
    constexpr std::uint64_t kPieceBytes = 1024 * kFrameEntryBytes;
    FS_TRY(const Bytes start, read(0, kEntriesAt));
    FS_TRY(const EnvelopeHead head, peekEnvelope(start));
    NumberReader fields(BytesView(start).substr(kEnvelopeHeadBytes));
    // An envelope's checksum covers its type, flags and length, then its payload.
    std::uint32_t crc = crc32c(fields.rest(), crc32c(BytesView(start).substr(4, 8)));
    const auto version = fields.take<std::uint32_t>();
    fields.takeBytes(28);  // blind, firstOffset, lastOffset, keyCount
    const auto segmentBytes = fields.take<std::uint64_t>();
    auto left = fields.take<std::uint32_t>();
    if (!fields.ok() || version != kVersion
        || head.type != static_cast<std::uint16_t>(WireType::kSegmentIndex))
        return damaged("its header is invalid");
    const std::uint64_t end = kEnvelopeHeadBytes + head.payloadLength;
    for (std::uint64_t at = kEntriesAt; at < end; at += kPieceBytes) {
        FS_TRY(const Bytes piece, read(at, std::min(kPieceBytes, end - at)));
        crc = crc32c(piece, crc);
        for (NumberReader entries(piece); left > 0 && entries.rest().size() >= kFrameEntryBytes;
             --left)
            visit(decodeFrameEntry(entries, box, segment));
    }
    if (left > 0 || crc != head.crc) return damaged("its checksum is invalid");
    return segmentBytes;
}

Result<SegmentIndex> SegmentIndex::decode(BytesView envelope, BoxId box, std::uint64_t segment)
{
    FS_TRY(const EnvelopeView opened, openEnvelope(envelope));
    if (opened.type != static_cast<std::uint16_t>(WireType::kSegmentIndex))
        return Error{Errc::kUnsupported, "read segment index: type " + std::to_string(opened.type)
                                             + " is not an index: rebuild the index"};
    NumberReader reader(opened.payload);
    if (const auto version = reader.take<std::uint32_t>(); reader.ok() && version != kVersion)
        return Error{Errc::kUnsupported, "read segment index: version " + std::to_string(version)
                                             + " is unknown: rebuild the index"};
    SegmentIndex index;
    index.blind_ = reader.take<std::uint32_t>() != 0;
    index.firstOffset_ = reader.take<std::uint64_t>();
    index.lastOffset_ = reader.take<std::uint64_t>();
    index.keyCount_ = reader.take<std::uint64_t>();
    index.segmentBytes_ = reader.take<std::uint64_t>();
    const auto frames = reader.take<std::uint32_t>();
    const auto shards = reader.take<std::uint32_t>();
    if (!reader.ok() || frames > reader.rest().size() / kFrameEntryBytes)
        return damaged("more frames than bytes");
    index.frames_.reserve(frames);
    for (std::uint32_t i = 0; i < frames; ++i)
        index.frames_.push_back(decodeFrameEntry(reader, box, segment));
    for (std::uint32_t i = 0; i < shards; ++i) {
        const ShardId shard{reader.take<std::uint32_t>()};
        FS_TRY(OffsetSet set, OffsetSet::decodeFrom(reader));
        if (!index.offsets_.emplace(shard, std::move(set)).second)
            return damaged("a shard appears twice");
    }
    const auto length = reader.take<std::uint32_t>();
    const BytesView bits = reader.takeBytes(length);
    if (!reader.ok() || reader.rest().size() >= 8)
        return damaged("its parts do not match its size");
    FS_TRY(index.keys_, BloomFilter::decode(bits));
    return index;
}

SegmentIndexBuilder::SegmentIndexBuilder() : lately_(kLately)
{
    lately_[0] = 1U << 12U;  // 0 is a hash of place 0, and was not seen
}

void SegmentIndexBuilder::add(const FrameHeader& header, const FramePlace& place,
                              BytesView packedRecords)
{
    const FrameEntry& frame = frames_.emplace_back(entryOf(header, place));
    offsets_.try_emplace(frame.shard);
    RecordUnpacker unpacker(packedRecords);
    RecordView record;
    while (unpacker.next(record)) {
        addOffset(frame, record.offset);
        if (record.kind == RecordKind::kData || !record.key.empty()) addKey(keyHash(record.key));
    }
    if (!unpacker.status().ok()) blind_ = true;
}

void SegmentIndexBuilder::add(const FrameHeader& header, const FramePlace& place,
                              IndexedRecords records)
{
    constexpr std::size_t kKeptRecordsMin = 16;
    const FrameEntry& frame = frames_.emplace_back(entryOf(header, place));
    offsets_.try_emplace(frame.shard);
    if (records.distances.size() >= kKeptRecordsMin)
        return kept_.push_back({frames_.size() - 1, std::move(records)});
    for (const std::uint32_t distance : records.distances)
        addOffset(frame, frame.firstOffset + distance);
    for (const std::uint64_t hash : records.keyHashes)
        addKey(hash);
}

void SegmentIndexBuilder::addOffset(const FrameEntry& frame, Offset offset)
{
    // A record outside the offsets of its frame's header could not be found by frameOfOffset().
    if (offset < frame.firstOffset || offset > frame.lastOffset) {
        blind_ = true;
    } else {
        offsets_[frame.shard].push_back(offset);
    }
}

SegmentIndex SegmentIndexBuilder::build(std::uint64_t segmentBytes)
{
    SegmentIndex index;
    index.frames_ = std::move(frames_);
    index.blind_ = blind_;
    index.segmentBytes_ = segmentBytes;
    for (const auto& entry : index.frames_) {
        const bool first = &entry == index.frames_.data();
        index.firstOffset_ =
            first ? entry.firstOffset : std::min(index.firstOffset_, entry.firstOffset);
        index.lastOffset_ = std::max(index.lastOffset_, entry.lastOffset);
    }
    for (const auto& [shard, offsets] : offsets_)
        index.offsets_.emplace(shard, OffsetSet::of(offsets, index.firstOffset_));
    for (Kept& kept : kept_) {
        const FrameEntry& frame = index.frames_[kept.frame];
        index.offsets_.at(frame.shard)
            .add(frame.firstOffset - index.firstOffset_, std::move(kept.records.distances));
        for (const std::uint64_t hash : kept.records.keyHashes)
            addKey(hash);
    }
    for (auto& [shard, offsets] : index.offsets_)
        offsets.compress();
    index.keyCount_ = keyHashes_.size();
    index.keys_ = BloomFilter(index.keyCount_);
    for (const std::uint64_t hash : keyHashes_)
        index.keys_.addHash(hash);
    *this = SegmentIndexBuilder{};
    return index;
}

}  // namespace foreshard
