#pragma once
// HistoryMirror writes the leader's history, and copies it to the other control machines, so that a
// new leader can show the past. Lives on the machine's strand.
#include "engine/cluster/partition/coordinator/service_network.h"
#include "engine/storage/history/history_driver.h"

namespace foreshard {

class HistoryMirror {
public:
    // Borrows the writer.
    explicit HistoryMirror(HistoryDriver& writer) : writer_(writer) {}

    // Call once, before sample(). Borrows the network.
    void connect(ServiceNetwork& network, Strand& strand);
    void record(HistoryEntry entry);
    // Takes the leader's status once a second.
    void sample(ClusterSnapshot status);

private:
    void take(const ServicePeer& from, const SharedBytes& bytes);

    HistoryDriver& writer_;
    ServiceNetwork* network_ = nullptr;
    std::shared_ptr<void> listener_;
    std::vector<EventSnapshot> unsent_;
    std::uint64_t samples_ = 0;
};

}  // namespace foreshard
