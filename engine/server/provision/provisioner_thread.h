#pragma once
// Runs a provisioner on its own thread, so that a slow one never delays control. Any thread.
#include "engine/server/provision/provisioner.h"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace foreshard {

class ProvisionerThread {
public:
    explicit ProvisionerThread(ProvisionerOptions options);
    ~ProvisionerThread();

    // Replaces a request that has not started.
    void scale(std::uint32_t count);
    // Of the newest request; none while it is in progress.
    std::optional<Status> outcome() const;

private:
    void run();

    std::unique_ptr<Provisioner> provisioner_;
    mutable std::mutex mutex_;  // guards request_, outcome_ and stopping_
    std::condition_variable changed_;
    std::optional<std::uint32_t> request_;
    std::optional<Status> outcome_;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace foreshard
