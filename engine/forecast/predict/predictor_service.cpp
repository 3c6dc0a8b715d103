#include "engine/forecast/predict/predictor_service.h"

#include "engine/common/wire/envelope.h"
#include "engine/common/wire/partition_codec.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

// A tick so far behind the newest one is not a late message but a control that began anew.
constexpr std::uint64_t kRestartTicks = 100;
// Bounds the memory a peer can ask for.
constexpr std::size_t kShardsMax = 65'536;
constexpr std::uint32_t kShardNumbersOfAClient = 1'000'000;

// The model would take more processor time than such shards do. Records that no node has measured
// yet may be expensive.
bool isNearlyIdle(const std::vector<ShardTick>& shards)
{
    constexpr double kNearlyIdleLoad = 0.1 * kOneNode;  // within a tick, which may have a batch
    double load = 0;
    bool hasRecords = false;
    for (const ShardTick& tick : shards) {
        load += static_cast<double>(tick.actual) + tick.backlog;
        hasRecords = hasRecords || tick.records > 0;
    }
    return !hasRecords || (load > 0 && load < kNearlyIdleLoad);
}

// A reply has a forecast for each shard and horizon.
bool isAbout(const PredictReply& reply, const std::vector<ShardId>& shards, std::uint32_t first)
{
    std::set<ShardId> answered;
    for (const LoadForecast& load : reply.loads)
        answered.insert(ShardId{load.shard.value + first});
    return answered == std::set(shards.begin(), shards.end());
}

}  // namespace

PredictorService::PredictorService(Env env, std::unique_ptr<ForecastModel> model, Options options)
    : env_(env), model_(std::move(model)), options_(std::move(options))
{
}

PredictorService::~PredictorService()
{
    if (isOpen_) env_.network.close(options_.name);
}

Status PredictorService::start()
{
    FS_TRY_STATUS(env_.network.open(
        options_.name, env_.strand,
        lifetime_.guard([this](const std::string& from, Bytes bytes) { onMessage(from, bytes); })));
    isOpen_ = true;
    Strand::Task loading = lifetime_.guard([this] { load(); });
    if (options_.loadDelay > Nanos{0})
        env_.strand.postAfter(options_.loadDelay, std::move(loading));
    else
        env_.strand.post(std::move(loading));
    return {};
}

void PredictorService::log(LogLevel level, const std::string& line) const
{
    if (options_.log) options_.log(level, line);
}

void PredictorService::load()
{
    if (const Status status = model_->load(); !status.ok()) {
        failure_ = status.error().message;
        log(LogLevel::kWarning, "predictor=" + options_.name + " unavailable: " + failure_);
        return;
    }
    failure_.clear();
    log(LogLevel::kInfo, "predictor=" + options_.name + " ready model=" + model_->title());
}

PredictorService::Client* PredictorService::clientOf(const ClientKey& key)
{
    if (const auto known = clients_.find(key); known != clients_.end()) return &known->second;
    std::erase_if(clients_, [now = env_.strand.now()](const auto& one) {
        return now - one.second.heardAt > kForgottenAfter;
    });
    if (clients_.size() >= kClientsMax) return nullptr;
    std::set<std::uint32_t> taken;
    for (const auto& [name, other] : clients_)
        taken.insert(other.firstShard);
    Client& client = clients_[key];
    while (taken.contains(client.firstShard))
        client.firstShard += kShardNumbersOfAClient;
    return &client;
}

PredictorService::Client* PredictorService::observe(const ClientKey& key, PredictRequest& request)
{
    Client* const client = request.shards.size() > kShardsMax ? nullptr : clientOf(key);
    if (client == nullptr) return nullptr;
    client->heardAt = env_.strand.now();
    for (ShardTick& tick : request.shards)
        tick.shard.value += client->firstShard;
    if (request.tick + kRestartTicks < client->lastTick) {
        client->features.clear();
        client->lastTick = 0;
    }
    // Doubled or overtaken: its ticks are in or too late.
    if (request.tick <= client->lastTick) return client;
    client->lastTick = request.tick;
    for (const ShardTick& tick : request.shards)
        client->features.push(tick);
    client->idleTicks = isNearlyIdle(request.shards) ? client->idleTicks + 1 : 0;
    if (client->round == round_) endRound();
    client->round = round_;
    roundTicks_.insert(roundTicks_.end(), request.shards.begin(), request.shards.end());
    if (clients_.size() == 1) endRound();
    return client;
}

void PredictorService::endRound()
{
    model_->seen(roundTicks_);
    roundTicks_.clear();
    ++round_;
}

PredictReply PredictorService::answer(Client& client, const PredictRequest& request)
{
    PredictReply reply;
    reply.tick = request.tick;
    reply.model = model_->title();
    reply.failure = failure_;
    if (!failure_.empty()) return reply;
    std::vector<ShardId> shards;
    for (const ShardTick& tick : request.shards)
        shards.push_back(tick.shard);
    // The forecast of a nearly idle job hardly changes.
    constexpr std::uint64_t kIdleTicks = 20;
    constexpr std::uint64_t kIdleEvery = 5;
    if (client.idleTicks > kIdleTicks && client.idleTicks % kIdleEvery != 0
        && client.idleReply.model == reply.model
        && isAbout(client.idleReply, shards, client.firstShard)) {
        client.idleReply.tick = request.tick;
        return client.idleReply;
    }
    const Instant begin = env_.strand.now();
    auto loads = model_->predict(client.features, shards);
    reply.batchMs = toMillis(env_.strand.now() - begin);
    if (loads.ok())
        reply.loads = std::move(*loads);
    else
        reply.failure = loads.error().message;
    for (LoadForecast& load : reply.loads)
        load.shard.value -= client.firstShard;
    if (client.idleTicks >= kIdleTicks) client.idleReply = reply;
    return reply;
}

void PredictorService::onRouted(const std::string& from, const Bytes& bytes)
{
    const Result<PartitionMessage> wrapper = decodePartitionMessage(bytes);
    const auto* const routed = wrapper.ok() ? std::get_if<Routed>(&wrapper->body) : nullptr;
    if (routed == nullptr) return;
    Result<Message> message = decode(routed->message);
    auto* const request = message.ok() ? std::get_if<PredictRequest>(&*message) : nullptr;
    const ClientKey key{from, routed->from.partition, routed->service};
    Client* const client = request != nullptr ? observe(key, *request) : nullptr;
    if (client == nullptr) return;
    // Of the requests that queue up while the model is busy, only the newest is worth an answer.
    if (std::exchange(client->waiting, std::move(*request))) return;
    env_.strand.post(lifetime_.guard([this, key, service = routed->service, peer = routed->from] {
        const auto found = clients_.find(key);
        if (found == clients_.end()) return;
        const std::optional<PredictRequest> newest = std::exchange(found->second.waiting, {});
        if (!newest) return;
        Routed back{service, {}, peer, encode(answer(found->second, *newest))};
        env_.network.send(options_.name, key.sender, encodePartitionMessage({std::move(back)}));
    }));
}

void PredictorService::onMessage(const std::string& from, const Bytes& bytes)
{
    const Result<EnvelopeHead> head = peekEnvelope(bytes);
    if (head.ok() && static_cast<WireType>(head->type) == WireType::kPartitionMessage)
        return onRouted(from, bytes);
    auto message = decode(bytes);
    if (!message.ok()) {
        log(LogLevel::kWarning, "predictor=" + options_.name + " from=" + from
                                    + " dropped: " + message.error().message);
        return;
    }
    if (const auto* capacity = std::get_if<CapacityRequest>(&*message)) {
        return advice_.onRequest(*capacity, [this, from](const CapacityReply& reply) {
            env_.network.send(options_.name, from, encode(reply));
        });
    }
    auto* const request = std::get_if<PredictRequest>(&*message);
    if (request == nullptr) return;
    if (Client* const client = observe({from, kNoPartition}, *request))
        env_.network.send(options_.name, from, encode(answer(*client, *request)));
}

}  // namespace foreshard
