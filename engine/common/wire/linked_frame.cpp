#include "engine/common/wire/linked_frame.h"

#include "engine/common/wire/codec.h"
#include "engine/common/wire/column_codec.h"
#include "engine/common/wire/column_frame.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/stage_mark.h"
#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr std::uint32_t kLinkedMark = UINT32_MAX;  // in place of the number of inputs
constexpr std::size_t kLinkedMarkAt = kStageHeadBytes - sizeof kLinkedMark;
constexpr std::size_t kLinkedHeadBytes = kStageHeadBytes + 2 * sizeof(std::uint64_t);
// Of Frame::records in an envelope.
constexpr std::size_t kLinkedRecordsAt = kEnvelopeHeadBytes + sizeof(std::uint64_t);

bool isLinkedEnvelope(BytesView envelope)
{
    const Result<EnvelopeHead> head = peekEnvelope(envelope);
    if (!head.ok() || head->type != static_cast<std::uint16_t>(WireType::kColumnFrame))
        return false;
    const BytesView records = envelope.substr(std::min(envelope.size(), kLinkedRecordsAt));
    return isStageFrame(records)
           && loadNumber<std::uint32_t>(records.data() + kLinkedMarkAt) == kLinkedMark;
}

Error damagedLinks()
{
    return Error{Errc::kCorrupt, "decode frame: it does not match the source records of its batch"}
        .withAdvice("`foreshard verify` lists all damaged files");
}

}  // namespace

void FrameLinker::link(std::size_t at, std::size_t size, std::uint64_t record, std::size_t start)
{
    constexpr std::size_t kLinkBytesMax = 40;
    const std::uint64_t step = record - std::exchange(record_, record);
    char* to = links_.room(kLinkBytesMax);
    for (const std::uint64_t number : {at - end_, foldSign(step), start, size})
        to = writeVarint(to, number);
    links_.commit(to);
    if (at > end_) literals_.emplace_back(end_, at - end_);
    end_ = at + size;
    linkedBytes_ += size;
}

Bytes FrameLinker::finish(BytesView plain)
{
    const std::size_t size = kLinkedHeadBytes + links_.size() + plain.size() - linkedBytes_;
    if (size > plain.size() / 4 * 3) return {};
    Bytes out(plain.substr(0, kLinkedMarkAt));
    out.reserve(size + sizeof(std::uint64_t));
    appendNumber(out, kLinkedMark);
    appendNumber(out, std::uint64_t{0});
    appendNumber(out, static_cast<std::uint32_t>(plain.size()));
    appendNumber(out, static_cast<std::uint32_t>(links_.size()));
    out += links_.view();
    for (const auto& [start, length] : literals_)
        out += plain.substr(start, length);
    out += plain.substr(end_, plain.size() - kStageTailBytes - end_);
    out.resize((out.size() + 7) / 8 * 8);
    return out;
}

Bytes sealLinkedFrame(Bytes linked, const FrameHeader& header, BytesView plain,
                      std::uint64_t distance)
{
    const auto plainBytes = loadNumber<std::uint64_t>(plain.data() + kEnvelopeHeadBytes);
    storeNumber(linked.data() + kStageHeadBytes, distance);
    linked += plain.substr(kLinkedRecordsAt + plainBytes - kStageTailBytes, kStageTailBytes);
    return encodeFrame({header, std::move(linked)});
}

Status LinkedFrameReader::readSource(std::uint64_t batch, std::uint64_t from, std::uint64_t end,
                                     const ReadAt& readAt)
{
    *this = {};
    while (from < end) {
        FS_TRY(const Bytes start, readAt(from, kEnvelopeHeadBytes));
        FS_TRY(const EnvelopeHead head, peekEnvelope(start));
        FS_TRY(const Bytes envelope, readAt(from, kEnvelopeHeadBytes + head.payloadLength));
        FS_TRY(Frame frame, decodeFrame(envelope));
        if (frame.header.batch != batch) return damagedLinks();
        if (isStageFrame(frame.records)) break;
        frames_.push_back(std::make_shared<const Bytes>(std::move(frame.records)));
        RecordColumns records;
        FS_TRY_STATUS(decodeRecords(*frames_.back(), records));
        records_.insert(records_.end(), records.raw.begin(), records.raw.end());
        from += envelope.size();
    }
    batch_ = batch;
    return {};
}

Result<Bytes> LinkedFrameReader::resolve(Bytes envelope, std::uint64_t position,
                                         const ReadAt& readAt)
{
    if (!isLinkedEnvelope(envelope)) return envelope;
    FS_TRY(Frame frame, decodeFrame(envelope));
    const Bytes linked = std::exchange(frame.records, {});
    if (!isStageFrame(linked)) return damagedLinks();
    NumberReader rest(BytesView(linked).substr(0, linked.size() - kStageTailBytes));
    rest.takeBytes(kStageHeadBytes);
    const auto distance = rest.take<std::uint64_t>();
    const std::size_t size = rest.take<std::uint32_t>();
    NumberReader links(rest.takeBytes(rest.take<std::uint32_t>()));
    if (!rest.ok() || distance > position || size > kPayloadMax) return damagedLinks();
    if (batch_ != frame.header.batch)
        FS_TRY_STATUS(readSource(frame.header.batch, position - distance, position, readAt));
    Bytes& out = frame.records;
    for (std::uint64_t record = 0; !links.rest().empty();) {
        out += rest.takeBytes(takeVarint(links));
        record += unfoldSign(takeVarint(links));
        NumberReader text(record < records_.size() ? records_[record] : BytesView());
        text.takeBytes(takeVarint(links));
        out += text.takeBytes(takeVarint(links));
        if (!links.ok() || !text.ok() || out.size() > size) return damagedLinks();
    }
    out += rest.takeBytes(size - kStageTailBytes - out.size());
    out += BytesView(linked).substr(linked.size() - kStageTailBytes);
    if (!rest.ok() || out.size() % 8 != 0 || !isStageFrame(out)) return damagedLinks();
    return encodeFrame(frame);
}

}  // namespace foreshard
