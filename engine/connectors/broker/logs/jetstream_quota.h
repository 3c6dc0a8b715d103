#pragma once
// JetStreamQuota finds the limits that apply to one stream. One thread at a time; calls block.
#include "engine/common/env/broker_log.h"
#include "engine/connectors/broker/nats/jetstream_api.h"

namespace foreshard {

class JetStreamQuota {
public:
    LogStorage measure(natsConnection* connection, const jsStreamInfo& stream);

private:
    using Clock = std::chrono::steady_clock;

    std::uint64_t serverBytes_ = 0;
    Clock::time_point askServerAt_;
    Clock::time_point askAccountAt_;
    jetstream::AccountLimits account_;
};

}  // namespace foreshard
