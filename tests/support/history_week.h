#pragma once
// A week of history, written by the engine's writer and read over the console's real path.
#include "app/links/network_link.h"
#include "engine/storage/history/history_service.h"
#include "ui/bridge/engine_bridge.h"

namespace foreshard {

struct HistoryWeek {
    static constexpr WallMillis kHourMs = 3'600'000;
    static constexpr WallMillis kLengthMs = kHourMs * 24 * 7;

    WallMillis endMs = 1'767'258'664'000;
    std::uint32_t shards = 64;
    std::uint64_t bytesMax = 64U << 20U;  // enough is written to fill and thin the file

    // The leader changes during the outage.
    Outage outage() const { return {endMs - 75 * kHourMs, endMs - 72 * kHourMs}; }
    // A node fails, and for one sample the lag is 90 s.
    WallMillis failureMs() const { return endMs - 130 * kHourMs; }
    // The job has a daily peak, and shard 3 is the busiest.
    ClusterSnapshot snapshotAt(WallMillis at) const;
};

// Takes a few seconds at the default size.
Status writeHistoryWeek(const std::string& path, const HistoryWeek& week = {});

// A NetworkLink to a HistoryService on the file. A stand-in for control passes the requests on,
// and always reports the last snapshot of the week.
class ServedWeek {
public:
    explicit ServedWeek(const std::string& path, const HistoryWeek& week = {});
    ~ServedWeek();

    ui::EngineLink& link() { return *link_; }

private:
    void relay(const Bytes& message);

    Bytes snapshot_;
    StrandThread control_{"control"};
    StrandThread reader_{"history"};
    ZmqNetwork network_;
    HistoryService service_;
    std::unique_ptr<NetworkLink> link_;
};

// Runs the event loop until the bridge has a snapshot and its history. False on failure.
bool waitForHistory(const ui::EngineBridge& bridge);
// Chooses the last seven days, and waits likewise.
bool openHistoryWeek(ui::EngineBridge& bridge);

}  // namespace foreshard
