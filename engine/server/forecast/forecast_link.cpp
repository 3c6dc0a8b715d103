#include "engine/server/forecast/forecast_link.h"

#include "engine/cluster/partition/capacity/capacity_messages.h"
#include "engine/common/wire/codec.h"
#include "engine/control/scaling/capacity_inputs.h"

namespace foreshard {
namespace {

constexpr Nanos kDemandEveryMax = 500ms;
constexpr Nanos kIdleDemandEvery = 2s;
// After these ticks without input, only every tenth one reaches the predictor.
constexpr std::uint64_t kIdleTicksAsked = 20;
constexpr std::uint64_t kIdleTicksPerProbe = 10;

}  // namespace

ForecastLink::ForecastLink(ServiceNetwork& services, Network& network, Strand& strand)
    : services_(services), network_(network), strand_(strand)
{
    link_.report = std::bind_front(&ForecastLink::report, this);
    link_.takeOutlook = [this] {
        const std::lock_guard lock(outlook_.mutex);
        return std::exchange(outlook_.newest, std::nullopt);
    };
}

Status ForecastLink::attach(ControlOptions& control, bool asksEndpoint)
{
    control.capacityLink = &link_;
    name_ = control.predictorName;
    reported_.every = std::min<Nanos>(kDemandEveryMax, Nanos{1min} / control.capacityClock.speed);
    listeners_.push_back(
        services_.listen(kDemandService, strand_, std::bind_front(&ForecastLink::onOutlook, this)));
    if (asksEndpoint) return {};
    listeners_.push_back(
        services_.listen(kPredictService, strand_, std::bind_front(&ForecastLink::onReply, this)));
    return network_.open(name_, strand_,
                         [this](const std::string&, const SharedBytes& m) { onRequest(m); });
}

void ForecastLink::observe(const ClusterSnapshot& status)
{
    double arrived = 0;
    for (const ShardSnapshot& shard : status.shards)
        arrived += shard.actual;
    arrived_ = clampPpm(arrived);
}

void ForecastLink::report(Instant now, PartitionDemand demand)
{
    reported_.records += demand.records;
    reported_.lateRecords += demand.lateRecords;
    const bool isIdle = demand.measured && demand.offered <= 0 && reported_.records == 0;
    const Nanos every = isIdle && reported_.wasIdle ? kIdleDemandEvery : reported_.every;
    if (reported_.at && now - *reported_.at < every && demand.backfill.minutes.empty()) return;
    reported_.at = now;
    reported_.wasIdle = isIdle;
    demand.arrived = nodesOfLoad(arrived_);
    demand.records = std::exchange(reported_.records, 0);
    demand.lateRecords = std::exchange(reported_.lateRecords, 0);
    services_.send({}, kDemandService, encodeDemand(demand));
}

void ForecastLink::onOutlook(const ServicePeer& from, const SharedBytes& bytes)
{
    std::optional<OutlookMessage> message = decodeOutlook(bytes);
    if (!message || from.partition != kNoPartition) return;
    predictor_.machine = message->predictor;
    const std::lock_guard lock(outlook_.mutex);
    outlook_.newest = std::move(message->outlook);
}

void ForecastLink::onRequest(const SharedBytes& bytes)
{
    if (predictor_.machine.empty()) return;
    const Result<Message> message = decode(bytes);
    const auto* const request = message.ok() ? std::get_if<PredictRequest>(&*message) : nullptr;
    if (request == nullptr) return;
    if (std::ranges::any_of(request->shards, [](const ShardTick& one) { return one.records > 0; }))
        predictor_.idleTicks = 0;
    if (!predictor_.idleTicks) return;
    const std::uint64_t idle = (*predictor_.idleTicks)++;
    if (idle < kIdleTicksAsked || idle % kIdleTicksPerProbe == 0) {
        if (std::exchange(predictor_.isProbing, true)) predictor_.reply.reset();
        return services_.send({predictor_.machine}, kPredictService, bytes);
    }
    // There is nothing to forecast, but the status should still show how the predictor is doing.
    if (!predictor_.reply) return;
    predictor_.reply->tick = request->tick;
    network_.send(name_, "control", encode(*predictor_.reply));
}

void ForecastLink::onReply(const ServicePeer& from, const SharedBytes& bytes)
{
    if (from.machine != predictor_.machine || from.partition != kNoPartition) return;
    Result<Message> message = decode(bytes);
    auto* const reply = message.ok() ? std::get_if<PredictReply>(&*message) : nullptr;
    if (reply == nullptr) return;
    reply->loads.clear();
    predictor_.reply = std::move(*reply);
    predictor_.isProbing = false;
    network_.send(name_, "control", bytes);
}

}  // namespace foreshard
