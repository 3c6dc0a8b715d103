#include "engine/cluster/partition/coordinator/worker_load.h"

#include "engine/common/base/check.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kLoadWindow = 2s;
constexpr Nanos kCaughtUpLag = 1s;
constexpr Nanos kWarmUpMin = 5s;   // without lag; longer than the window
constexpr Nanos kWarmUpMax = 60s;  // a partition that lags for longer is overloaded

}  // namespace

void WorkerLoad::complete(ClusterSnapshot& summary, const WorkerUsage& usage)
{
    FS_CHECK(summary.partitions.size() == 1 && !summary.nodes.empty());
    PartitionSnapshot& row = summary.partitions.front();
    NodeSnapshot& process = summary.nodes.front();
    addSample(usage, row.load);
    const WorkerUsage& first = window_.front().usage;
    if (const double span = toSeconds(usage.at - first.at); span > 0) {
        const double cpu = toSeconds(usage.processCpu - first.processCpu);
        const double otherThreads = cpu - toSeconds(usage.operatorCpu - first.operatorCpu);
        const double offered = window_.back().offered - window_.front().offered;
        // The operator thread also takes checkpoints, and may be offered more than it can do.
        const double busy = toSeconds(usage.operatorBusy - first.operatorBusy);
        const double all = otherThreads / usage.share + std::max(busy, offered);
        row.load = clampPpm(all / span * kOneNode);
        row.forecast = clampPpm(row.forecast + (all - offered) / span * kOneNode);
        process.cpu = clampPpm(cpu / span * kOneNode);
    }
    // Until the worker is warm, its process has a load but no prediction.
    trackWarmUp(row, usage.at);
    process.load = std::max<Ppm>(row.load, 1);
    process.predicted = isWarm_ ? std::max<Ppm>(row.forecast, 1) : 0;
}

void WorkerLoad::addSample(const WorkerUsage& usage, Ppm shardsLoad)
{
    Sample next{usage, 0};
    if (!window_.empty()) {
        const Sample& last = window_.back();
        next.offered = last.offered + toSeconds(usage.at - last.usage.at) * shardsLoad / kOneNode;
    }
    window_.push_back(next);
    while (window_.size() > 2 && usage.at - window_[1].usage.at >= kLoadWindow)
        window_.pop_front();
}

void WorkerLoad::trackWarmUp(const PartitionSnapshot& row, Instant now)
{
    if (row.state != PartitionState::kRunning) {
        runningSince_.reset();
        isWarm_ = false;
        return;
    }
    if (!runningSince_ || row.lagMs >= kCaughtUpLag / 1ms) lastLagging_ = now;
    const Instant since = runningSince_.value_or(now);
    runningSince_ = since;
    isWarm_ = isWarm_ || now - lastLagging_ >= kWarmUpMin || now - since >= kWarmUpMax;
}

bool isWarmingUp(const ClusterSnapshot& summary)
{
    return !summary.nodes.empty() && summary.nodes.front().load > 0
           && summary.nodes.front().predicted == 0;
}

}  // namespace foreshard
