#include "engine/cluster/partition/capacity/job_demand.h"

#include "engine/cluster/partition/coordinator/worker_load.h"
#include "engine/control/scaling/capacity_inputs.h"

namespace foreshard {
namespace {

constexpr std::int64_t kBehindFromMs = 1000;
// Part of a worker's CPU time does not grow with its input, so an extrapolation is bounded.
constexpr double kExtrapolationMax = 8;

}  // namespace

JobDemand::JobDemand(const CoordinatorView& view)
    : view_(view), partitions_(view.partitions().size())
{
}

void JobDemand::heard(std::uint32_t partition, const PartitionDemand& demand)
{
    counts_.records += demand.records;
    counts_.late += std::min(demand.lateRecords, demand.records);
    Partition& known = partitions_.at(partition);
    if (!demand.backfill.minutes.empty()) addBackfill(demand.backfill, known);
    const PartitionSnapshot row = view_.describe(partition);
    const bool isSteady = row.state == PartitionState::kRunning
                          && !isWarmingUp(view_.partitions()[partition].summary);
    // The CPU time of starting, restoring and catching up is not demand.
    if (isSteady) known.rest = std::max(0.0, nodesOfLoad(row.load) - demand.arrived);
    known.wasSteady = known.wasSteady || isSteady;
    if (demand.measured && known.wasSteady) known.measuredAt = view_.now();
    // A new worker reports no load until it knows the cost of a record.
    if (!demand.measured && demand.offered < known.demand.offered) return;
    known.demand = demand;
    known.demand.backfill = {};
    known.load = demand.offered + known.rest;
    if (row.lagMs < kBehindFromMs || demand.arrived <= 0) return;
    // Input that has not been read yet will cost the rest of the worker as much as the other input.
    known.load = demand.offered
                 + known.rest * std::clamp(demand.offered / demand.arrived, 1.0, kExtrapolationMax);
    known.demand.knownWork *= std::min(1 + known.rest / demand.arrived, kExtrapolationMax);
}

void JobDemand::addBackfill(const LoadSeries& part, Partition& from)
{
    // A restarted worker may report minutes again.
    for (Minute minute = std::max(part.first, from.backfillEnd); minute < part.end(); ++minute) {
        const MinuteLoad& more = part.minutes[static_cast<std::size_t>(minute - part.first)];
        MinuteLoad& sum = backfill_.try_emplace(minute, MinuteLoad{0}).first->second;
        sum.load = clampPpm(static_cast<double>(sum.load) + more.load);
        sum.recordsPerSecond += more.recordsPerSecond;
        backfillGrew_ = true;
    }
    from.backfillEnd = std::max(from.backfillEnd, part.end());
}

LoadSeries JobDemand::takeBackfill()
{
    if (!backfillGrew_) return {};
    // A partial sum would pass for the load of the whole job.
    for (std::uint32_t id = 0; id < partitions_.size(); ++id) {
        if (partitions_[id].backfillEnd != 0) continue;
        const PartitionSnapshot row = view_.describe(id);
        if (row.inputCount > 0 || row.state != PartitionState::kRunning) return {};
    }
    backfillGrew_ = false;
    // A shift by whole weeks may drop one.
    const Minute oldest = backfill_.rbegin()->first - kLoadHistoryMinutes - 7 * kMinutesPerDay;
    backfill_.erase(backfill_.begin(), backfill_.lower_bound(oldest));
    LoadSeries series{backfill_.begin()->first, {}};
    for (const auto& [minute, load] : backfill_) {
        series.minutes.resize(static_cast<std::size_t>(minute - series.first));
        series.minutes.push_back(load);
    }
    return series;
}

JobDemand::Totals JobDemand::totals() const
{
    Totals all;
    bool isMeasured = true;
    double recordsPerNano = 0;
    double bytesPerNano = 0;
    for (const Partition& one : partitions_) {
        all.load += one.load;
        all.operators += one.demand.offered;
        all.knownWork += one.demand.knownWork;
        isMeasured =
            isMeasured && one.measuredAt && view_.now() - *one.measuredAt < kMeasurementLasts;
        if (one.demand.nanosPerRecord == 0) continue;
        const double rate = one.demand.offered / one.demand.nanosPerRecord;
        recordsPerNano += rate;
        bytesPerNano += rate * one.demand.bytesPerRecord;
    }
    if (!isMeasured) return all;
    all.sample = {clampPpm(all.load * kOneNode), clampPpm(all.knownWork * kOneNode), meanCpu()};
    for (const Partition& one : partitions_)
        all.sample.recordsPerSecond += one.demand.recordsPerSecond;
    if (recordsPerNano <= 0) return all;
    all.sample.nanosPerRecord = static_cast<std::uint32_t>(clampPpm(all.load / recordsPerNano));
    all.sample.bytesPerRecord = static_cast<std::uint32_t>(clampPpm(bytesPerNano / recordsPerNano));
    return all;
}

Ppm JobDemand::meanCpu() const
{
    double cpu = 0;
    for (const CoordinatorView::Partition& partition : view_.partitions())
        for (const NodeSnapshot& node : partition.summary.nodes)
            cpu += node.cpu;
    const auto live = std::ranges::count_if(view_.hosts(), [](const auto& one) {
        return one.second.state == NodeState::kUp && one.second.machine.is(MachineRole::kNode);
    });
    return live > 0 ? clampPpm(cpu / static_cast<double>(live)) : 0;
}

JobDemand::Totals JobDemand::sumOf(const std::vector<Totals>& jobs)
{
    constexpr double kUnmeasuredShareMax = 0.1;
    Totals all;
    double unmeasured = 0;
    for (const Totals& job : jobs) {
        all.load += job.load;
        all.operators += job.operators;
        all.knownWork += job.knownWork;
        if (job.sample.load == MinuteLoad::kMissing) unmeasured += job.load;
    }
    if (jobs.empty() || unmeasured > kUnmeasuredShareMax * all.load) return all;
    // The cost and size of a record are those of the busiest job.
    all.sample =
        std::ranges::max(jobs, {}, [](const Totals& job) { return job.sample.load; }).sample;
    if (all.sample.load == MinuteLoad::kMissing) return all;
    all.sample.load = clampPpm(all.load * kOneNode);
    all.sample.backlog = clampPpm(all.knownWork * kOneNode);
    all.sample.cpu = 0;
    all.sample.recordsPerSecond = 0;
    for (const Totals& job : jobs) {
        all.sample.cpu = clampPpm(static_cast<double>(all.sample.cpu) + job.sample.cpu);
        all.sample.recordsPerSecond += job.sample.recordsPerSecond;
    }
    return all;
}

Ppm JobDemand::shareOf(std::uint32_t partition, double load) const
{
    return load > 0 ? clampPpm(partitions_.at(partition).demand.offered / load * kOneNode) : 0;
}

}  // namespace foreshard
