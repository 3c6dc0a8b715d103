#include "engine/common/wire/column_frame.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/made_bytes.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/field_compressor.h"
#include "engine/common/wire/little_endian.h"
#include "engine/common/wire/stage_mark.h"

#include <array>
#include <lz4.h>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kWord = sizeof(std::uint64_t);
constexpr std::size_t kRecordsAt = kEnvelopeHeadBytes + kWord;
constexpr std::size_t kHeaderBytes = 136;
constexpr auto kType = static_cast<std::uint16_t>(WireType::kColumnFrame);
constexpr auto kCompressedType = static_cast<std::uint16_t>(WireType::kCompressedFrame);
// LZ4 needs at least one byte for each 255 that it restores.
constexpr std::size_t kExpansionMax = 255;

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

// False: the parts do not fit the payload.
bool splitPayload(BytesView payload, FrameHeader& header, BytesView& body)
{
    NumberReader reader(payload);
    body = reader.takeBytes(reader.take<std::uint64_t>());
    std::uint32_t cursorLength = 0;
    forEachField(header, cursorLength, [&reader]<class T>(T& field) { field = reader.take<T>(); });
    header.sourceAfter.cursor = reader.takeBytes(cursorLength);
    const bool hasProgress = reader.rest().size() >= kWord;
    const std::uint64_t progress = hasProgress ? reader.take<std::uint64_t>() : 0;
    if (hasProgress && progress == 0) return false;
    header.sourceAfter.stageProgress = reader.takeBytes(progress);
    return reader.ok() && reader.rest().size() < kWord && body.size() % kWord == 0;
}

// 0: the result needs more room.
std::size_t compressWithLz4(BytesView input, std::span<char> room)
{
    return static_cast<std::size_t>(LZ4_compress_default(
        input.data(), room.data(), static_cast<int>(input.size()), static_cast<int>(room.size())));
}

// LZ4 finds repeats in any text, but takes five times as long as compressFields(). A sample must
// therefore show that it saves a further quarter.
bool isLz4Better(BytesView input, std::size_t otherwise)
{
    constexpr std::size_t kSampleBytes = 8U << 10U;
    if (otherwise <= input.size() / 4 * 3) return false;
    const BytesView sample =
        input.substr(std::max(input.size(), kSampleBytes) / 2 - kSampleBytes / 2, kSampleBytes);
    std::array<char, kSampleBytes> room{};
    const std::size_t wanted = sample.size() * otherwise / input.size() / 4 * 3;
    return compressWithLz4(sample, std::span(room).first(wanted)) > 0;
}

Error damagedFrame(const std::string& what)
{
    return Error{Errc::kCorrupt, "decode frame: " + what + ": the bytes are damaged"}.withAdvice(
        "`foreshard verify` lists all damaged files");
}

}  // namespace

UnsealedFrame::Envelope::Envelope(std::uint16_t wireType, std::size_t size,
                                  const std::function<void(char* to)>& write)
    : bodyBytes(size), type(wireType)
{
    FS_CHECK(bodyBytes >= kWord && bodyBytes % kWord == 0);
    const std::size_t whole = kRecordsAt + bodyBytes + kHeaderBytes;
    bytes = makeBytes(whole, [&](char* to) {
        storeNumber(to + kEnvelopeHeadBytes, std::uint64_t{bodyBytes});
        write(to + kRecordsAt);
        return whole;
    });
    crc = beginSeal(type, bytes, kRecordsAt + bodyBytes - kStageTailBytes);
}

char* UnsealedFrame::Envelope::floor() { return bytes.data() + kRecordsAt + bodyBytes - kWord; }

Bytes UnsealedFrame::Envelope::seal(const FrameHeader& header)
{
    FS_CHECK(!bytes.empty());
    const Bytes& cursor = header.sourceAfter.cursor;
    const auto cursorLength = static_cast<std::uint32_t>(cursor.size());
    char* to = floor() + kWord;
    forEachField(header, cursorLength, [&to](auto field) {
        storeNumber(to, field);
        to += sizeof field;
    });
    FS_CHECK(to == bytes.data() + bytes.size());
    Bytes envelope = std::exchange(bytes, {});
    const Bytes& progress = header.sourceAfter.stageProgress;
    if (cursor.empty() && progress.empty()) {
        finishSeal(envelope, kRecordsAt + bodyBytes - kStageTailBytes, crc);
        return envelope;
    }
    // The checksum begins with the length, which the cursor changes.
    Bytes longer;
    longer.reserve(envelope.size() + cursor.size() + progress.size() + 2 * kWord);
    longer.append(envelope).append(cursor);
    if (!progress.empty()) appendNumber(longer, std::uint64_t{progress.size()});
    longer.append(progress);
    return sealInPlace(type, std::move(longer));
}

UnsealedFrame::UnsealedFrame(std::size_t recordBytes, const std::function<void(char* to)>& write)
    : plain_(kType, recordBytes, write)
{
}

BytesView UnsealedFrame::records() const
{
    return BytesView(plain_.bytes).substr(kRecordsAt, plain_.bodyBytes);
}

std::uint32_t UnsealedFrame::checksum() const
{
    if (isStageFrame(records())) return plain_.crc;
    return crc32c(records().substr(plain_.bodyBytes - kStageTailBytes, kWord), plain_.crc);
}

bool UnsealedFrame::compress()
{
    const std::size_t tail = isStageFrame(records()) ? kStageTailBytes : kWord;
    const BytesView input = records().substr(0, plain_.bodyBytes - tail);
    if (input.size() > kPayloadMax) return false;
    const std::size_t room = input.size() / 8 * 7;
    const Bytes block = makeBytes(room, [&](char* to) {
        const std::size_t size = compressFields(input, {to, room});
        if (!isLz4Better(input, size > 0 ? size : input.size())) return size;
        return compressWithLz4(input, {to, room});
    });
    if (block.empty()) return false;
    const std::size_t padded = (block.size() + kWord - 1) / kWord * kWord;
    compressed_ = Envelope(kCompressedType, kWord + padded + tail, [&](char* to) {
        storeNumber(to, static_cast<std::uint32_t>(input.size()));
        storeNumber(to + sizeof(std::uint32_t), static_cast<std::uint32_t>(block.size()));
        storeNumber(to + padded, std::uint64_t{0});
        block.copy(to + kWord, block.size());
        records().copy(to + kWord + padded, tail, input.size());
    });
    return true;
}

void UnsealedFrame::setStreamTimeFloor(std::int64_t ms)
{
    FS_CHECK(!plain_.bytes.empty());
    storeNumber(plain_.floor(), ms);
    if (!compressed_.bytes.empty()) storeNumber(compressed_.floor(), ms);
}

void UnsealedFrame::setWatermark(std::int64_t ms)
{
    FS_CHECK(!plain_.bytes.empty() && plain_.bodyBytes >= kStageTailBytes);
    storeNumber(plain_.floor() - kWord, ms);
    if (!compressed_.bytes.empty()) storeNumber(compressed_.floor() - kWord, ms);
}

Bytes UnsealedFrame::seal(const FrameHeader& header) { return plain_.seal(header); }

Bytes UnsealedFrame::sealCompressed(const FrameHeader& header)
{
    return compressed_.bytes.empty() ? Bytes{} : compressed_.seal(header);
}

Status readColumnFrame(BytesView payload, FrameHeader& header, BytesView& records)
{
    if (splitPayload(payload, header, records) && isColumnar(records)) return {};
    return damagedFrame("its parts do not match its size");
}

Status readCompressedFrame(BytesView payload, FrameHeader& header, Bytes* records)
{
    BytesView body;
    const bool split = splitPayload(payload, header, body);
    NumberReader reader(body);
    const std::size_t size = reader.take<std::uint32_t>();
    const BytesView block = reader.takeBytes(reader.take<std::uint32_t>());
    const std::size_t tail = reader.rest().size() / kWord * kWord;
    if (!split || !reader.ok() || tail == 0 || tail > kStageTailBytes || size % kWord != 0
        || size > std::min(kPayloadMax, block.size() * kExpansionMax))
        return damagedFrame("its parts do not match its size");
    if (records == nullptr) return {};
    *records = makeBytes(size + tail, [&](char* to) -> std::size_t {
        const int wanted = static_cast<int>(size);
        if (LZ4_decompress_safe(block.data(), to, static_cast<int>(block.size()), wanted) != wanted)
            return 0;
        return size + body.copy(to + size, tail, body.size() - tail);
    });
    if (isColumnar(*records) && isStageFrame(*records) == (tail == kStageTailBytes)) return {};
    return damagedFrame("its records do not decompress");
}

Result<Bytes> expandFrame(Bytes envelope)
{
    FS_TRY(const EnvelopeHead head, peekEnvelope(envelope));
    if (head.type != kCompressedType) return envelope;
    Frame frame;
    const BytesView payload = BytesView(envelope).substr(kEnvelopeHeadBytes, head.payloadLength);
    FS_TRY_STATUS(readCompressedFrame(payload, frame.header, &frame.records));
    return encodeFrame(frame);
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
