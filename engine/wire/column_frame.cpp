#include "engine/wire/column_frame.h"

#include "engine/base/crc32c.h"
#include "engine/base/made_bytes.h"
#include "engine/wire/codec.h"
#include "engine/wire/column_codec.h"
#include "engine/wire/envelope.h"
#include "engine/wire/little_endian.h"

#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kRecordsAt = kEnvelopeHeadBytes + kWord;
constexpr std::size_t kHeaderBytes = 136;
constexpr auto kType = static_cast<std::uint16_t>(WireType::kColumnFrame);

// The one list of the header's fields, in their stored order.
template <class Header, class Length, class Visit>
void forEachField(Header& header, Length& cursorLength, Visit visit)
{
    auto& source = header.sourceAfter;
    const auto each = [&visit](auto&... fields) { (visit(fields), ...); };
    each(header.shard.value, header.records, header.epoch.value, header.n, header.batch,
         header.part, header.parts, header.firstOffset, header.lastOffset, source.byte, source.line,
         source.nextOffset, source.hash, source.latestMs, source.streamTimeMs, header.wallMs,
         header.dueAt.nanos, header.eventTimeMs, header.timers, cursorLength);
}

}  // namespace

UnsealedFrame::UnsealedFrame(std::size_t recordBytes, const std::function<void(char* to)>& write)
    : recordBytes_(recordBytes)
{
    FS_CHECK(recordBytes >= kWord && recordBytes % kWord == 0);
    const std::size_t size = kRecordsAt + recordBytes + kHeaderBytes;
    envelope_ = makeBytes(size, [&](char* to) {
        storeNumber(to + kEnvelopeHeadBytes, std::uint64_t{recordBytes});
        write(to + kRecordsAt);
        return size;
    });
    crc_ = beginSeal(kType, envelope_, kRecordsAt + recordBytes - kWord);
}

BytesView UnsealedFrame::records() const
{
    return BytesView(envelope_).substr(kRecordsAt, recordBytes_);
}

void UnsealedFrame::setStreamTimeFloor(std::int64_t ms)
{
    storeNumber(envelope_.data() + kRecordsAt + recordBytes_ - kWord, ms);
}

Bytes UnsealedFrame::seal(const FrameHeader& header)
{
    const Bytes& cursor = header.sourceAfter.cursor;
    const auto cursorLength = static_cast<std::uint32_t>(cursor.size());
    char* to = envelope_.data() + kRecordsAt + recordBytes_;
    forEachField(header, cursorLength, [&to](auto field) {
        storeNumber(to, field);
        to += sizeof field;
    });
    FS_CHECK(to == envelope_.data() + envelope_.size());
    Bytes envelope = std::exchange(envelope_, {});
    if (cursor.empty()) {
        finishSeal(envelope, kRecordsAt + recordBytes_ - kWord, crc_);
        return envelope;
    }
    // The checksum begins with the length, which the cursor changes.
    Bytes longer;
    longer.reserve(envelope.size() + cursor.size() + kWord);
    longer.append(envelope).append(cursor);
    return sealInPlace(kType, std::move(longer));
}

Status readColumnFrame(BytesView payload, FrameHeader& header, BytesView& records)
{
    NumberReader reader(payload);
    records = reader.takeBytes(reader.take<std::uint64_t>());
    std::uint32_t cursorLength = 0;
    forEachField(header, cursorLength, [&reader]<class T>(T& field) { field = reader.take<T>(); });
    header.sourceAfter.cursor = reader.takeBytes(cursorLength);
    if (reader.ok() && reader.rest().size() < kWord && isColumnar(records)
        && records.size() % kWord == 0)
        return {};
    return Error{Errc::kCorrupt,
                 "decode frame: its parts do not fit its size: the bytes are damaged: check the "
                 "file with verify"};
}

Result<SharedFrame> openOwnFrame(SharedBytes envelope)
{
    FS_TRY(const EnvelopeHead head, peekEnvelope(envelope));
    if (head.type != kType) return openFrame(std::move(envelope));
    SharedFrame frame{{}, std::move(envelope), {}};
    const BytesView payload = BytesView(frame.bytes).substr(kEnvelopeHeadBytes, head.payloadLength);
    FS_TRY_STATUS(readColumnFrame(payload, frame.header, frame.records));
    return frame;
}

}  // namespace foreshard
