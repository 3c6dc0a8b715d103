#include "engine/server/provision/provisioner_thread.h"

#include "engine/common/env/real/helper_thread.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kMaintainEvery = 50ms;

std::unique_ptr<Provisioner> makeProvisioner(ProvisionerOptions options)
{
    switch (options.spec.kind) {
        case ProvisionerKind::kExec:
            return makeExecProvisioner(std::move(options));
        case ProvisionerKind::kKubernetes:
            return makeKubernetesProvisioner(std::move(options));
        case ProvisionerKind::kLocal:
            break;
    }
    return makeLocalProvisioner(std::move(options));
}

}  // namespace

ProvisionerThread::ProvisionerThread(ProvisionerOptions options)
    : provisioner_(makeProvisioner(std::move(options))),
      thread_(startHelperThread("fs-provisioner", [this] { run(); }))
{
}

ProvisionerThread::~ProvisionerThread()
{
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    thread_.join();
}

void ProvisionerThread::scale(std::uint32_t count)
{
    const std::lock_guard lock(mutex_);
    request_ = count;
    outcome_.reset();
    changed_.notify_one();
}

std::optional<Status> ProvisionerThread::outcome() const
{
    const std::lock_guard lock(mutex_);
    return outcome_;
}

void ProvisionerThread::run()
{
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        const std::optional<std::uint32_t> count = std::exchange(request_, std::nullopt);
        lock.unlock();
        const Status status = count ? provisioner_->scale(*count) : provisioner_->maintain();
        lock.lock();
        if (!request_ && (count || !status.ok())) outcome_ = status;
        changed_.wait_for(lock, kMaintainEvery, [this] { return request_.has_value(); });
    }
}

}  // namespace foreshard
