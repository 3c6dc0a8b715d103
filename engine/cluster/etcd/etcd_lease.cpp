#include "engine/cluster/etcd/etcd_lease.h"

#include "engine/common/env/real/helper_thread.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kRenewEvery = 250ms;
constexpr Nanos kRetryAfter = 50ms;
constexpr Nanos kPatience = 300ms;  // several servers are tried within one lease
constexpr Nanos kUnwantedMax = 10s;

// The rest is for clocks that run at different rates, and for the leader to notice.
Instant endOf(Instant asked, Nanos lasts) { return asked + lasts * 9 / 10; }

}  // namespace

EtcdLease::EtcdLease(EtcdServers& servers)
    : clock_(servers.clock),
      client_(servers, kPatience),
      thread_(startHelperThread("etcd-lease", [this] { run(); }))
{
}

EtcdLease::~EtcdLease()
{
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
}

void EtcdLease::keep(EtcdLeaseId lease, Instant asked, Nanos lasts)
{
    const std::lock_guard lock(mutex_);
    if (closed_) return;
    kept_ = lease;
    until_ = endOf(asked, lasts);
    wanted_ = clock_.now();
    changed_.notify_all();
}

bool EtcdLease::holds(EtcdLeaseId lease) const
{
    const std::lock_guard lock(mutex_);
    return lease != 0 && lease == kept_ && clock_.now() < until_;
}

void EtcdLease::stillWanted()
{
    const std::lock_guard lock(mutex_);
    wanted_ = clock_.now();
}

void EtcdLease::end(EtcdLeaseId lease)
{
    const std::lock_guard lock(mutex_);
    if (lease == 0 || lease != kept_) return;
    ending_ = std::exchange(kept_, 0);
    changed_.notify_all();
}

void EtcdLease::close(Nanos patience)
{
    std::unique_lock lock(mutex_);
    closed_ = true;
    if (kept_ != 0) ending_ = std::exchange(kept_, 0);
    changed_.notify_all();
    changed_.wait_for(lock, patience, [this] { return ending_ == 0; });
}

void EtcdLease::run()
{
    std::unique_lock lock(mutex_);
    for (;;) {
        changed_.wait(lock, [this] { return stopping_ || kept_ != 0 || ending_ != 0; });
        if (stopping_) return;
        const bool renewed = renew(lock);
        if (revoke(lock) && renewed) {
            changed_.wait_for(lock, kRenewEvery, [this] { return stopping_ || ending_ != 0; });
        } else {
            changed_.wait_for(lock, kRetryAfter, [this] { return stopping_; });
        }
    }
}

// False when etcd did not answer.
bool EtcdLease::renew(std::unique_lock<std::mutex>& lock)
{
    const EtcdLeaseId lease = kept_;
    const Instant asked = clock_.now();
    if (lease == 0 || asked >= until_ || asked - wanted_ > kUnwantedMax) return true;
    lock.unlock();
    const Result<Nanos> lasts = client_.renew(lease);
    lock.lock();
    if (lasts.ok() && lease == kept_ && clock_.now() < until_) until_ = endOf(asked, *lasts);
    return lasts.ok();
}

bool EtcdLease::revoke(std::unique_lock<std::mutex>& lock)
{
    const EtcdLeaseId lease = ending_;
    if (lease == 0) return true;
    lock.unlock();
    const bool revoked = client_.revoke(lease).ok();
    lock.lock();
    if (revoked && ending_ == lease) ending_ = 0;
    changed_.notify_all();
    return revoked;
}

}  // namespace foreshard
