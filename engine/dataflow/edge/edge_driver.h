#pragma once
// EdgeDriver is the ingest side of an engine: it listens at "edge", hands what it hears to Ingest
// (source to boxes) and Delivery (boxes to subscribers), looks after the boxes' files and reports
// to control. It decides nothing else. Lives on the edge's strand.
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/backlog_core.h"
#include "engine/dataflow/edge/delivery.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/common/env/env.h"
#include "engine/common/env/tick_timer.h"
#include "engine/common/model/message.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class Ingest;
class Intake;
class ReplicaLink;

class EdgeDriver {
public:
    EdgeDriver(Env& env, EdgeOptions options);
    ~EdgeDriver();
    EdgeDriver(const EdgeDriver&) = delete;
    EdgeDriver& operator=(const EdgeDriver&) = delete;

    // Memory in use, for who checks the limits.
    struct MemoryUse {
        std::uint64_t backlogBytes = 0;    // durable or on the way there, and not applied
        std::uint64_t backlogAtStart = 0;  // the part of it that was in the boxes at the start
        std::uint64_t cacheBytes = 0;      // frames that need not be read from disk
        std::uint64_t inFlightBytes = 0;   // sent and not confirmed, of the shard with the most
    };
    MemoryUse memoryUse() const;

    // Opens the boxes and the source; reading begins with the first route table.
    Status start();
    // As checkControlLog(). An edge may do without a log; an engine may not. REQUIRES: start() was
    // ok, and control has not begun.
    Status checkLog() const;
    // A drill: nobody is sent frames of these shards for so long.
    void holdBack(const std::vector<ShardId>& shards, Nanos span);

private:
    void onMessage(const std::string& from, const Bytes& message);
    Status openIntake();
    void onDurable(std::uint64_t byte, const std::vector<ShardId>& shards);
    void onRoutes(const RouteTable& routes);
    void tick();
    // Fails the edge when a box file that is still needed was removed.
    void watchFiles();
    void sendReport(Instant now);
    bool drained() const;
    void sayDrained();
    void fail(const Error& error);

    Env& env_;
    EdgeOptions options_;
    Lifetime lifetime_;
    std::unique_ptr<BoxStore> boxes_;
    BacklogCore backlog_;
    std::unique_ptr<ReplicaLink> replica_;  // from start() on, with a second copy
    std::unique_ptr<Intake> intake_;        // from start() on, when producers push the records
    std::unique_ptr<Ingest> ingest_;        // from start() on
    std::optional<Delivery> delivery_;      // from start() on
    RouteTable routes_;
    std::uint64_t tick_ = 0;
    Instant lastTick_;
    TickTimer timer_;
    std::uint32_t pace_ = 1;    // see slowPace()
    bool saidDrained_ = false;  // in the last report
    std::optional<Error> failure_;
};

}  // namespace foreshard
