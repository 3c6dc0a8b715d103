#include "engine/dataflow/shuffle/parcel.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/wire/little_endian.h"

#include <lz4.h>

namespace foreshard {
namespace {

constexpr std::uint32_t kParcelVersion = 1;
constexpr std::uint32_t kStampedVersion = 2;
constexpr std::size_t kParcelCrcBytes = sizeof(std::uint32_t);
// Leaves room for the header and for bytes that do not compress.
constexpr std::size_t kPartBytesMax = BrokerLog::kMessageBytesMax - 2048;

Status appendDecompressed(NumberReader& in, Bytes& out)
{
    const auto size = in.take<std::uint32_t>();
    if (!in.ok() || size == 0 || size > kPartBytesMax) return damagedParcel();
    out.resize(out.size() + size);
    const int made =
        LZ4_decompress_safe(in.rest().data(), out.data() + out.size() - size,
                            static_cast<int>(in.rest().size()), static_cast<int>(size));
    return made == static_cast<int>(size) ? Status{} : damagedParcel();
}

}  // namespace

Error damagedParcel()
{
    return {Errc::kCorrupt,
            "a shuffle message is invalid: the broker's data is damaged, or another program has "
            "written to the stream: restore the stream, or delete it, so that the senders repeat "
            "its messages from their local copies"};
}

std::vector<Bytes> encodeParcel(const ParcelLabel& label, BytesView payload)
{
    std::vector<Bytes> messages((payload.size() + kPartBytesMax - 1) / kPartBytesMax);
    for (std::size_t i = 0; i < messages.size(); ++i) {
        const BytesView part = payload.substr(i * kPartBytesMax, kPartBytesMax);
        Bytes& out = messages[i];
        for (const std::uint32_t number :
             {0U, label.isStamped ? kStampedVersion : kParcelVersion, label.sender})
            appendNumber(out, number);
        for (const std::uint64_t number : {label.job, label.writer, label.attempt})
            appendNumber(out, number);
        for (const std::size_t number : {i, messages.size(), part.size()})
            appendNumber(out, static_cast<std::uint32_t>(number));
        const std::size_t head = out.size();
        const int room = LZ4_compressBound(static_cast<int>(part.size()));
        out.resize(head + static_cast<std::size_t>(room));
        const int used = LZ4_compress_default(part.data(), out.data() + head,
                                              static_cast<int>(part.size()), room);
        FS_CHECK(used > 0);
        out.resize(head + static_cast<std::size_t>(used));
        storeNumber(out.data(), crc32c(BytesView(out).substr(kParcelCrcBytes)));
    }
    return messages;
}

Result<Bytes> relabelParcel(BytesView message, std::uint64_t writer, std::uint64_t attempt)
{
    constexpr std::size_t kWriterAt = 20;
    if (message.size() < kWriterAt + sizeof writer + sizeof attempt) return damagedParcel();
    Bytes out(message);
    storeNumber(out.data() + kWriterAt, writer);
    storeNumber(out.data() + kWriterAt + sizeof writer, attempt);
    storeNumber(out.data(), crc32c(BytesView(out).substr(kParcelCrcBytes)));
    return out;
}

bool ParcelAssembler::follows(BytesView message) const
{
    return NumberReader(message).take<std::uint32_t>() == at_.previousCrc;
}

InboxPosition ParcelAssembler::resumePosition() const
{
    InboxPosition least = at_;
    for (const auto& [writer, parcel] : incomplete_)
        least = std::min(least, parcel.first);
    return least;
}

Result<std::optional<Parcel>> ParcelAssembler::add(BytesView message)
{
    NumberReader in(message);
    const auto crc = in.take<std::uint32_t>();
    if (in.rest().empty() || crc != crc32c(in.rest())) return damagedParcel();
    const auto version = in.take<std::uint32_t>();
    if (version != kParcelVersion && version != kStampedVersion)
        return Error{Errc::kUnsupported,
                     "a shuffle message has an unknown format: a newer Foreshard wrote it: upgrade "
                     "this machine"};
    const auto sender = in.take<std::uint32_t>();
    if (in.take<std::uint64_t>() != job_)
        return Error{Errc::kUnsupported,
                     "partition " + std::to_string(sender)
                         + " runs another plan: its machine has another job or version of "
                           "Foreshard: use the same on all machines"};
    const std::pair writer(sender, in.take<std::uint64_t>());
    const auto attempt = in.take<std::uint64_t>();
    const auto index = in.take<std::uint32_t>();
    const Incomplete begun{at_, attempt, in.take<std::uint32_t>()};
    if (!in.ok() || index >= begun.messages) return damagedParcel();
    std::erase_if(incomplete_, [&](const auto& one) {
        return (one.first == writer && one.second.attempt < attempt)
               || at_.next - one.second.first.next > parcelSpanMax(one.second.messages);
    });
    const InboxPosition before = resumePosition();
    at_ = {at_.next + 1, crc};
    const auto found =
        index == 0 ? incomplete_.emplace(writer, begun).first : incomplete_.find(writer);
    std::optional<Parcel> whole;
    if (found == incomplete_.end()) return whole;
    Incomplete& parcel = found->second;
    if (parcel.attempt != attempt || parcel.received != index) return whole;
    FS_TRY_STATUS(appendDecompressed(in, parcel.payload));
    if (++parcel.received < parcel.messages) return whole;
    Bytes payload = std::move(incomplete_.extract(found).mapped().payload);
    whole = Parcel{sender, std::move(payload), before, resumePosition()};
    whole->sentBytes = whole->payload.size();
    if (version == kStampedVersion && !whole->stamp.takeFrom(whole->payload))
        return damagedParcel();
    return whole;
}

}  // namespace foreshard
