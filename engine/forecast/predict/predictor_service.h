#pragma once
// PredictorService answers PredictRequests under a network name: the same code inside the engine
// and behind `foreshard predictor`. It keeps the history the features need, so requests carry one
// tick only; lost, doubled and late requests cost accuracy, never an answer. Lives on env.strand,
// which should be its own: loading the model blocks it for about a second.
//
// Each sender has its own history. A machine that asks on behalf of partitions wraps each request
// in a Routed, and gets the answer in the same form.
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/message.h"
#include "engine/forecast/predict/advice_service.h"
#include "engine/forecast/predict/features.h"
#include "engine/forecast/predict/forecast_model.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class PredictorService {
public:
    static constexpr std::size_t kClientsMax = 512;
    static constexpr Nanos kForgottenAfter = 60s;

    struct Options {
        std::string name = "predictor";
        LogSink log;
        // Until the model is loaded, requests only extend the history of the features.
        Nanos loadDelay{0};
        AdviceOptions advice{};
    };

    // `env` must outlive it. Call everything on env.strand.
    PredictorService(Env env, std::unique_ptr<ForecastModel> model, Options options);
    ~PredictorService();
    PredictorService(const PredictorService&) = delete;
    PredictorService& operator=(const PredictorService&) = delete;

    // Opens the name and loads the model after Options::loadDelay. A model that cannot be loaded is
    // no error here: the answers say why there is no forecast.
    Status start();

private:
    struct Client {
        FeatureBuilder features;
        std::uint32_t firstShard = 0;  // the model knows the client's shard 0 by this number
        std::uint64_t lastTick = 0;
        std::uint64_t idleTicks = 0;  // since the last record
        PredictReply idleReply;
        std::uint64_t round = 0;  // that has its newest tick
        Instant heardAt;
        std::optional<PredictRequest> waiting;
    };
    struct ClientKey {
        std::string sender;
        std::uint32_t partition = 0;
        std::string job = {};  // the service that a routed request names
        friend auto operator<=>(const ClientKey&, const ClientKey&) = default;
    };

    void load();
    void onMessage(const std::string& from, const Bytes& bytes);
    void onRouted(const std::string& from, const Bytes& bytes);
    // Null: the request is dropped. Renumbers its shards.
    Client* observe(const ClientKey& key, PredictRequest& request);
    Client* clientOf(const ClientKey& key);
    void endRound();
    PredictReply answer(Client& client, const PredictRequest& request);
    void log(LogLevel level, const std::string& line) const;

    Env env_;
    std::unique_ptr<ForecastModel> model_;
    Options options_;
    AdviceService advice_{env_.strand, options_.advice};
    std::map<ClientKey, Client> clients_;
    std::vector<ShardTick> roundTicks_;  // one tick of each client, from which the model learns
    std::uint64_t round_ = 1;
    std::string failure_ = "model loading";  // empty: the model is ready
    bool isOpen_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard
