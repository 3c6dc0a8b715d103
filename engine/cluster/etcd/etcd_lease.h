#pragma once
// EtcdLease renews the lease of a leader on a thread of its own, so that no large append delays
// that, and knows by this machine's clock until when it cannot have ended. Any thread may call.
#include "engine/cluster/etcd/etcd_client.h"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace foreshard {

class EtcdLease {
public:
    explicit EtcdLease(EtcdServers& servers);
    ~EtcdLease();  // revokes nothing
    EtcdLease(const EtcdLease&) = delete;
    EtcdLease& operator=(const EtcdLease&) = delete;

    // In place of the one before. It was asked for at `asked`, and granted for `lasts`.
    void keep(EtcdLeaseId lease, Instant asked, Nanos lasts);
    // Once false, false for ever. That is a tenth of its time before etcd may end it.
    bool holds(EtcdLeaseId lease) const;
    // Whoever leads says so again and again: the lease of a strand that hangs is not renewed.
    void stillWanted();
    // It no longer holds, and is revoked as soon as etcd can be reached.
    void end(EtcdLeaseId lease);
    // Ends the present one and every later one, and waits up to `patience` for etcd to know.
    void close(Nanos patience);

private:
    void run();
    bool renew(std::unique_lock<std::mutex>& lock);
    bool revoke(std::unique_lock<std::mutex>& lock);

    const Strand& clock_;
    EtcdClient client_;
    mutable std::mutex mutex_;  // guards all below but the thread
    std::condition_variable changed_;
    EtcdLeaseId kept_ = 0;
    EtcdLeaseId ending_ = 0;
    Instant until_;
    Instant wanted_;
    bool closed_ = false;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace foreshard
