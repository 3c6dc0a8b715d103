#pragma once
// PredictorHub passes the requests of all jobs and of the coordinator to one predictor
// process, which it starts on demand and stops once nobody asks. LibTorch thus never enters the
// process that has the heartbeats and the control log. The hub has its own thread, and lives as
// long as the process.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/common/base/log.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/server/provision/child_process.h"

namespace foreshard {

class PredictorHub {
public:
    struct Settings {
        std::string endpoint = {};  // of an external predictor, which replaces the process
        std::vector<std::string> modelFlags = {};
        friend bool operator==(const Settings&, const Settings&) = default;
    };

    using Reply = std::function<void(const ServicePeer& to, const SharedBytes&)>;

    // `keys`: the machine's key folder.
    PredictorHub(std::string folder, std::string keys, LogSink log);

    // Any thread may call these three. `services` outlives the hub.
    void configure(Settings settings);
    void listen(ServiceNetwork& services);
    // For the jobs that do not use `services`. Each has another name.
    void ask(std::string job, ServicePeer from, SharedBytes request, Reply reply);

private:
    void onRequest(const std::string& job, const Reply& reply, const ServicePeer& from,
                   const SharedBytes& bytes);
    void refuse(const Reply& send, const ServicePeer& from, const SharedBytes& bytes);
    void onAnswer(const SharedBytes& bytes);
    Status start();
    void fail(const Error& error);
    void watch();
    void stop();

    std::string folder_;
    std::string keys_;
    LogSink log_;
    Settings settings_;
    ServiceNetwork* services_ = nullptr;
    std::shared_ptr<void> listener_;
    std::unique_ptr<ChildProcess> process_;
    std::unique_ptr<ZmqNetwork> wires_;     // set while the predictor is in use
    std::map<std::string, Reply> replies_;  // by job
    std::string coordinator_;               // the machine that last asked for advice
    Nanos input_{0};                        // for how long partitions have had input
    Instant inputCountedUntil_;
    Instant askedAt_;
    Instant retryAt_;
    std::string failure_;
    bool isWatching_ = false;
    StrandThread strand_{"fs-predictor"};
};

}  // namespace foreshard
