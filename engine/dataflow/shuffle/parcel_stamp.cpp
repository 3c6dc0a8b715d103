#include "engine/dataflow/shuffle/parcel_stamp.h"

#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kHasStart = 1U << 27U;  // added to the epoch, which is below 2^24

}  // namespace

void appendParcelNumber(Bytes& out, ParcelNumber number)
{
    appendVarint(out, number.claim);
    appendVarint(out, number.count);
}

ParcelNumber takeParcelNumber(NumberReader& in) { return {takeVarint(in), takeVarint(in)}; }

void ParcelReceipt::write(Bytes& out) const
{
    appendParcelNumber(out, number);
    appendVarint(out, startMs == 0 ? epoch : epoch | kHasStart);
    appendVarint(out, batch);
    appendNumber(out, owner);
    if (startMs != 0) appendVarint(out, startMs);
}

ParcelReceipt ParcelReceipt::read(NumberReader& in)
{
    ParcelReceipt receipt{takeParcelNumber(in), takeVarint(in), takeVarint(in),
                          in.take<std::uint32_t>()};
    if ((receipt.epoch & kHasStart) != 0) receipt.startMs = takeVarint(in);
    receipt.epoch &= ~kHasStart;
    return receipt;
}

void ParcelStamp::appendTo(Bytes& payload) const
{
    const std::size_t start = payload.size();
    receipt.write(payload);
    appendParcelNumber(payload, previous);
    for (const auto& [owner, batch] : lastBatches) {
        appendNumber(payload, owner);
        appendVarint(payload, batch);
    }
    appendNumber(payload, static_cast<std::uint16_t>(payload.size() - start));
}

bool ParcelStamp::takeFrom(Bytes& payload)
{
    if (payload.size() < sizeof(std::uint16_t)) return false;
    const std::size_t end = payload.size() - sizeof(std::uint16_t);
    const std::size_t size = NumberReader(BytesView(payload).substr(end)).take<std::uint16_t>();
    if (size > end) return false;
    NumberReader in(BytesView(payload).substr(end - size, size));
    receipt = ParcelReceipt::read(in);
    previous = takeParcelNumber(in);
    while (in.ok() && !in.rest().empty()) {
        const auto owner = in.take<std::uint32_t>();
        lastBatches[owner] = takeVarint(in);
    }
    payload.resize(end - size);
    return in.ok() && previous <= receipt.number;
}

}  // namespace foreshard
