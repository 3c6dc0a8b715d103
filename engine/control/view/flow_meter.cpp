#include "engine/control/view/flow_meter.h"

#include <algorithm>
#include <chrono>

namespace foreshard {

void ArrivalMarks::update(Instant now, std::uint64_t arrived, std::uint64_t records,
                          std::uint64_t processed)
{
    Mark newest{now, arrived, records};
    if (marks_.empty() && arrived <= processed) {
        processed_ = newest;
        return;
    }
    for (; !marks_.empty() && marks_.back().position >= arrived; marks_.pop_back())
        newest.at = marks_.back().at;
    marks_.push_back(newest);
    // A replay repeats positions that were processed before.
    const std::uint64_t done = std::max(processed, processed_.position);
    const auto waiting = std::find_if(marks_.begin(), marks_.end(),
                                      [done](const Mark& mark) { return mark.position > done; });
    if (waiting != marks_.begin()) processed_ = *(waiting - 1);
    marks_.erase(marks_.begin(), waiting);
    if (marks_.size() <= kMarksMax) return;
    // Joins the two marks that cover the shortest time, so that the error stays evenly small.
    auto closest = marks_.begin();
    for (auto mark = closest; mark + 2 != marks_.end(); ++mark) {
        if (mark[2].at - mark->at < closest[2].at - closest->at) closest = mark;
    }
    closest[1].at = closest->at;
    marks_.erase(closest);
}

Nanos ArrivalMarks::oldestAge(Instant now) const
{
    return marks_.empty() ? Nanos{0} : now - marks_.front().at;
}

std::uint64_t ArrivalMarks::waitingRecords() const
{
    if (marks_.empty()) return 0;
    return marks_.back().records - std::min(marks_.back().records, processed_.records);
}

void FlowMeter::sample(Instant now, const EdgeReport& edge, const AssignmentState& assignment,
                       const Reported& reported, std::uint64_t sinkRows,
                       std::span<const StageSnapshot> stages)
{
    const Totals totals{Nanos{edge.offer.uptimeNanos}, edge.source.recordsIn, sinkRows,
                        Nanos{edge.source.blockedNanos}};
    const bool restarted =
        !totals_.empty()
        && (totals.uptime < totals_.back().uptime || totals.read < totals_.back().read);
    if (restarted) *this = {};
    flow_ = {.measured = true};
    measureRates(totals);
    Nanos lag{0};
    Nanos outputLag{0};
    auto next = assignment.shards.begin();
    for (const EdgeShardReport& shard : edge.shards) {
        const ShardId id = shard.tick.shard;
        // Both usually have the same shards, in ascending order.
        if (next == assignment.shards.end() || next->first != id) next = assignment.shards.find(id);
        if (next == assignment.shards.end()) continue;
        const bool feedsSink = !feedsStages(stages, next->second.stage);
        const NodeShardReport* owner = reported(next++->second);
        if (id.value >= shards_.size()) shards_.resize(std::size_t{id.value} + 1);
        ArrivalMarks& marks = shards_[id.value].unapplied;
        // A pipeline lags by the source records that were read since its slowest shard caught up.
        const bool staged = assignment.stages > 0;
        marks.update(now, shard.lastN, staged ? totals.read : shard.recordsIn,
                     owner == nullptr ? 0 : owner->applied);
        lag = std::max(lag, marks.oldestAge(now));
        if (staged)
            flow_.unappliedRecords = std::max(flow_.unappliedRecords, marks.waitingRecords());
        else
            flow_.unappliedRecords += std::min(marks.waitingRecords(), shard.bufferedRecords);
        if (owner != nullptr && owner->outputsFull) ++flow_.shardsBlocked;
        if (owner == nullptr || !feedsSink) continue;
        const FrameNo delivered = owner->outputsPending == 0 ? owner->applied : owner->outputFloor;
        ShardMarks& outputs = shards_[id.value];
        outputs.undelivered.update(now, shard.lastN, 0, delivered);
        outputs.unconfirmed.update(now, owner->applied, 0, delivered);
        outputLag = std::max(outputLag, outputs.undelivered.oldestAge(now));
        flow_.sinkLagMs = std::max(flow_.sinkLagMs, outputs.unconfirmed.oldestAge(now) / 1ms);
    }
    // The unfinished last line of a followed file is not lag.
    flow_.unreadRecords = edge.offer.waiting > 1 ? edge.offer.waiting : 0;
    const std::uint64_t offered = totals.read + flow_.unreadRecords;
    source_.update(now, offered, offered,
                   totals.read - std::min(totals.read, flow_.unappliedRecords));
    lag = std::max(lag, source_.oldestAge(now));
    flow_.inputLagMs = lag / 1ms;
    flow_.lagMs = std::max(lag, outputLag) / 1ms;
}

void FlowMeter::measureRates(const Totals& newest)
{
    constexpr Nanos kReadWindow = 1s;
    // Sinks write in bursts, one for each checkpoint.
    constexpr Nanos kWindow = 5s;
    if (totals_.empty() || newest.uptime > totals_.back().uptime) totals_.push_back(newest);
    while (totals_.size() > 2 && newest.uptime - totals_[1].uptime >= kWindow)
        totals_.pop_front();
    if (totals_.size() < 2) return;
    const Totals& oldest = totals_.front();
    const Totals* recent = &oldest;
    for (const Totals& one : totals_) {
        if (newest.uptime - one.uptime >= kReadWindow) recent = &one;
    }
    flow_.readPerSecond =
        static_cast<double>(newest.read - recent->read) / toSeconds(newest.uptime - recent->uptime);
    const double seconds = toSeconds(newest.uptime - oldest.uptime);
    // A restarted sink counts from zero.
    const std::uint64_t before = oldest.written <= newest.written ? oldest.written : 0;
    flow_.writtenPerSecond = static_cast<double>(newest.written - before) / seconds;
    flow_.sourceBlocked =
        clampPpm(std::min(1.0, toSeconds(newest.blocked - oldest.blocked) / seconds) * kOneNode);
}

}  // namespace foreshard
