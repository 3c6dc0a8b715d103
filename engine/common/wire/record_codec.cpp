#include "engine/common/wire/record_codec.h"

#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/little_endian.h"

#include <limits>
#include <string>
#include <utility>

namespace foreshard {

namespace {

constexpr std::size_t kRecordHeadBytes = 36;
// What follows the head.
constexpr unsigned kMoreValues = 1;
constexpr unsigned kPlaceInStream = 2;

template <class Number>
char* put(char* at, Number value)
{
    std::memcpy(at, &value, sizeof(Number));
    return at + sizeof(Number);
}

}  // namespace

void RecordPacker::add(const RecordView& record)
{
    FS_CHECK(record.type.size() <= std::numeric_limits<std::uint8_t>::max());
    FS_CHECK(record.key.size() <= std::numeric_limits<std::uint32_t>::max());
    FS_CHECK(record.raw.size() <= std::numeric_limits<std::uint32_t>::max());
    FS_CHECK(record.moreValues.size() <= std::numeric_limits<std::uint32_t>::max());
    char head[kRecordHeadBytes];
    char* at = put(head, record.offset);
    at = put(at, record.eventTimeMs);
    at = put(at, record.value);
    at = put(at, static_cast<std::uint32_t>(record.raw.size()));
    at = put(at, static_cast<std::uint32_t>(record.key.size()));
    at = put(at, static_cast<std::uint8_t>(record.kind));
    at = put(at, static_cast<std::uint8_t>(record.reason));
    at = put(at, static_cast<std::uint8_t>(record.type.size()));
    const bool placed = record.streamTimeMs != kNoTime || record.source != 0;
    at = put(at, static_cast<std::uint8_t>((record.moreValues.empty() ? 0 : kMoreValues)
                                           | (placed ? kPlaceInStream : 0)));
    FS_CHECK(at == head + kRecordHeadBytes);
    packed_.append(head, kRecordHeadBytes);
    if (placed) {
        appendNumber(packed_, record.streamTimeMs);
        appendNumber(packed_, record.source);
    }
    if (!record.moreValues.empty()) {
        appendNumber(packed_, static_cast<std::uint32_t>(record.moreValues.size()));
        packed_.append(record.moreValues);
    }
    packed_.append(record.type);
    packed_.append(record.key);
    packed_.append(record.raw);
    ++count_;
}

Bytes RecordPacker::take()
{
    count_ = 0;
    // The next frame will be about as long: growing from nothing each time costs copies, and so
    // does one record more than there is room for.
    Bytes next;
    next.reserve(packed_.size() + packed_.size() / 8);
    return std::exchange(packed_, std::move(next));
}

RecordUnpacker::RecordUnpacker(BytesView packed) : packed_(packed)
{
    if (!isColumnar(packed)) return;
    columns_ = std::make_unique<RecordColumns>();
    status_ = decodeRecords(packed, *columns_);
}

RecordUnpacker::~RecordUnpacker() = default;

bool RecordUnpacker::next(RecordView& out)
{
    if (columns_) {
        if (position_ == columns_->size()) return false;
        out = columns_->row(position_++, moreValues_);
        return true;
    }
    if (!status_.ok() || position_ == packed_.size()) return false;
    NumberReader reader(packed_.substr(position_));
    RecordView record;
    record.decimals = false;
    record.offset = reader.take<std::uint64_t>();
    record.eventTimeMs = reader.take<std::int64_t>();
    record.value = reader.take<double>();
    const auto rawLength = reader.take<std::uint32_t>();
    const auto keyLength = reader.take<std::uint32_t>();
    const auto kind = reader.take<std::uint8_t>();
    const auto reason = reader.take<std::uint8_t>();
    const auto typeLength = reader.take<std::uint8_t>();
    const auto more = reader.take<std::uint8_t>();
    if ((more & kPlaceInStream) != 0) {
        record.streamTimeMs = reader.take<std::int64_t>();
        record.source = reader.take<std::uint8_t>();
        if (record.streamTimeMs == kNoTime && record.source == 0)
            return damaged("its stream position is invalid");
    }
    if ((more & kMoreValues) != 0)
        record.moreValues = reader.takeBytes(reader.take<std::uint32_t>());
    record.type = reader.takeBytes(typeLength);
    record.key = reader.takeBytes(keyLength);
    record.raw = reader.takeBytes(rawLength);
    if (!reader.ok()) return damaged("it is truncated");
    if (kind > static_cast<std::uint8_t>(RecordKind::kRejected)) return damaged("unknown kind");
    if (reason >= kRejectReasonCount) return damaged("unknown reject reason");
    if (more > (kMoreValues | kPlaceInStream)
        || ((more & kMoreValues) != 0 && record.moreValues.empty()))
        return damaged("its continuation flag is invalid");
    record.kind = static_cast<RecordKind>(kind);
    record.reason = static_cast<RejectReason>(reason);
    position_ = packed_.size() - reader.rest().size();
    out = record;
    return true;
}

bool RecordUnpacker::damaged(const char* what)
{
    status_ = Error{Errc::kCorrupt,
                    "unpack record at byte " + std::to_string(position_) + ": " + what
                        + ": the frame is damaged: `foreshard verify` lists all damaged files"};
    return false;
}

}  // namespace foreshard
