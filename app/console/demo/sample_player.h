#pragma once
// SamplePlayer appends the sample's orders to their file, and sends the commands of SampleScript.
// For a cluster, it also starts the machines, which stop with this object or with its process.
#include "app/console/demo/sample_script.h"
#include "app/links/network_link.h"
#include "engine/server/provision/child_process.h"

#include <fstream>

namespace foreshard {

class SamplePlayer {
public:
    // Creates the job's files in `folder`. An embedded engine must listen at controlEndpoint().
    static Result<std::shared_ptr<SamplePlayer>> start(const std::string& folder, bool onCluster);
    ~SamplePlayer();

    const std::string& controlEndpoint() const { return endpoint_; }
    // Any thread.
    ui::SampleState state() const;

private:
    Status startCluster(const std::string& folder);
    void tick();
    Status play();

    std::string endpoint_;
    QString sql_;
    std::ofstream orders_;
    std::unique_ptr<ChildProcess> cluster_;
    std::unique_ptr<NetworkLink> link_;
    SampleScript script_;
    Instant playedAt_;
    double ordersDue_ = 0;
    std::uint64_t ordersWritten_ = 0;
    mutable std::mutex mutex_;  // guards shown_
    ui::SampleState shown_;
    StrandThread strand_{"fs-sample"};
};

}  // namespace foreshard
