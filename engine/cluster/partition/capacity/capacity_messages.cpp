#include "engine/cluster/partition/capacity/capacity_messages.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/little_endian.h"
#include "engine/control/scaling/capacity_inputs.h"

namespace foreshard {
namespace {

constexpr std::uint8_t kCapacityMessageVersion = 1;
constexpr double kKnownWorkMsMax = 1e15;

void appendSized(Bytes& out, BytesView bytes)
{
    appendNumber(out, static_cast<std::uint32_t>(bytes.size()));
    out += bytes;
}

BytesView takeSized(NumberReader& in) { return in.takeBytes(in.take<std::uint32_t>()); }

void appendRate(Bytes& out, float perSecond) { appendNumber(out, clampPpm(60.0 * perSecond)); }

float takeRate(NumberReader& in) { return static_cast<float>(clampPpm(in.take<Ppm>())) / 60; }

}  // namespace

Bytes encodeDemand(const PartitionDemand& demand)
{
    Bytes out;
    appendNumber(out, kCapacityMessageVersion);
    appendNumber(out, static_cast<std::uint8_t>(demand.measured));
    appendNumber(out, clampPpm(demand.offered * kOneNode));
    appendNumber(out, clampPpm(demand.arrived * kOneNode));
    const double workMs = demand.knownWork > 0 ? demand.knownWork * 1000 : 0;
    appendNumber(out, static_cast<std::uint64_t>(std::min(workMs, kKnownWorkMsMax)));
    appendNumber(out, demand.nanosPerRecord);
    appendNumber(out, demand.bytesPerRecord);
    appendNumber(out, demand.records);
    appendNumber(out, demand.lateRecords);
    appendRate(out, demand.recordsPerSecond);
    appendNumber(out, demand.backfill.first);
    appendNumber(out, static_cast<std::uint32_t>(demand.backfill.minutes.size()));
    for (const MinuteLoad& minute : demand.backfill.minutes) {
        appendNumber(out, minute.load);
        appendRate(out, minute.recordsPerSecond);
    }
    return out;
}

std::optional<PartitionDemand> decodeDemand(BytesView bytes)
{
    NumberReader in(bytes);
    if (in.take<std::uint8_t>() != kCapacityMessageVersion) return std::nullopt;
    PartitionDemand demand;
    demand.measured = in.take<std::uint8_t>() != 0;
    demand.offered = nodesOfLoad(in.take<Ppm>());
    demand.arrived = nodesOfLoad(in.take<Ppm>());
    demand.knownWork =
        std::min(static_cast<double>(in.take<std::uint64_t>()), kKnownWorkMsMax) / 1000;
    demand.nanosPerRecord = in.take<std::uint32_t>();
    demand.bytesPerRecord = in.take<std::uint32_t>();
    demand.records = in.take<std::uint64_t>();
    demand.lateRecords = in.take<std::uint64_t>();
    demand.recordsPerSecond = takeRate(in);
    demand.backfill.first = in.take<Minute>();
    const auto minutes = in.take<std::uint32_t>();
    if (minutes > 2 * kLoadHistoryMinutes || !isEventTime(demand.backfill.first))
        return std::nullopt;
    for (std::uint32_t i = 0; i < minutes && in.ok(); ++i)
        demand.backfill.minutes.push_back(
            {.load = clampPpm(in.take<Ppm>()), .recordsPerSecond = takeRate(in)});
    if (!in.ok()) return std::nullopt;
    return demand;
}

Bytes encodeOutlook(const OutlookMessage& message)
{
    const JobOutlook& outlook = message.outlook;
    Bytes out;
    appendNumber(out, kCapacityMessageVersion);
    appendNumber(out, outlook.nowMs);
    appendNumber(out, outlook.leadMs);
    appendNumber(out, outlook.lateAfterMs);
    appendNumber(out, outlook.share);
    appendSized(out, message.predictor);
    appendSized(out, encode(CapacityReply{0, 0, outlook.advice}));
    CapacityState state;
    state.expectations = outlook.expectations;
    appendSized(out, encodeCapacityState(state));
    return out;
}

std::optional<OutlookMessage> decodeOutlook(BytesView bytes)
{
    NumberReader in(bytes);
    if (in.take<std::uint8_t>() != kCapacityMessageVersion) return std::nullopt;
    OutlookMessage message;
    JobOutlook& outlook = message.outlook;
    outlook.nowMs = in.take<std::int64_t>();
    outlook.leadMs = std::clamp<std::int64_t>(in.take<std::int64_t>(), 0, kDayMs);
    outlook.lateAfterMs = std::clamp<std::int64_t>(in.take<std::int64_t>(), 1, kDayMs);
    outlook.share = in.take<Ppm>();
    message.predictor = takeSized(in);
    Result<Message> reply = decode(takeSized(in));
    Result<CapacityState> state = decodeCapacityState(takeSized(in));
    auto* const advice = reply.ok() ? std::get_if<CapacityReply>(&*reply) : nullptr;
    if (advice == nullptr || !state.ok() || !isEventTime(outlook.nowMs)) return std::nullopt;
    outlook.advice = std::move(advice->advice);
    outlook.expectations = std::move(state->expectations);
    return message;
}

}  // namespace foreshard
