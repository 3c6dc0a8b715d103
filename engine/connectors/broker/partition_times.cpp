#include "engine/connectors/broker/partition_times.h"

namespace foreshard {

PartitionTimes::PartitionTimes(const SourceRequest& request, const FeedState& state)
    : state_(state),
      holdMs_(request.help.time.holdMs(request.help.only.value_or(0))),
      startMs_(request.help.wallNow()),
      storedMs_(request.resumeAt.latestMs),
      finishAtEnd_(request.finishAtEnd),
      keepOpen_(request.help.time.keepOpen)
{
}

void PartitionTimes::noteState()
{
    inputs_.resize(state_.partitions.size());
    if (trouble_ == state_.waitingFor) return;
    trouble_ = state_.waitingFor;
    delivers_ = false;
}

// A timestamp may be ahead of this machine's clock, but one far ahead must not hold the time.
bool PartitionTimes::needsLastRow(std::size_t partition) const
{
    const std::shared_ptr<const LastMessage>& last = state_.partitions[partition].last;
    return last && !inputs_[partition].hasRecentRow && std::abs(startMs_ - last->sentMs) < holdMs_;
}

void PartitionTimes::noteLastRow(std::size_t partition, std::int64_t ms)
{
    Input& input = inputs_[partition];
    input.latestMs = std::max(input.latestMs, ms);
    input.hasRecentRow = true;
}

bool PartitionTimes::holds(std::size_t partition) const
{
    const LogPartition& log = state_.partitions[partition];
    if (log.active || hasMore(log)) return true;
    const Input& input = inputs_[partition];
    // A run to the end does not wait for new rows, so it cannot measure a pause.
    if (finishAtEnd_) return keepOpen_ && (input.latestMs != kNoTime || input.hasRecentRow);
    return input.quiet.quietMs() < holdMs_;
}

std::optional<std::size_t> PartitionTimes::slowest(std::size_t except) const
{
    std::optional<std::size_t> found;
    std::int64_t leastMs = kNeverMs;
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
        if (i == except || inputs_[i].latestMs >= leastMs || !holds(i)) continue;
        leastMs = inputs_[i].latestMs;
        found = i;
    }
    return found;
}

std::int64_t PartitionTimes::heldBackAtMs(std::size_t except) const
{
    const std::optional<std::size_t> partition = slowest(except);
    return partition ? inputs_[*partition].latestMs : kNeverMs;
}

InputTime PartitionTimes::passTime(Instant now)
{
    const bool reachable = state_.surveyed && (trouble_.empty() || delivers_);
    for (std::size_t i = 0; i < inputs_.size(); ++i)
        inputs_[i].quiet.noteRead(reachable && !hasMore(state_.partitions[i]), now);
    InputTime time;
    time.behind =
        finishAtEnd_ || !state_.surveyed || std::ranges::any_of(state_.partitions, hasMore);
    if (reachable && (!finishAtEnd_ || latestMs_ != kNoTime))
        time.streamMs = std::max(storedMs_, latestMs_);
    if (const auto partition = slowest(FeedChunk::kNoPartition)) {
        time.streamMs = std::min(time.streamMs, inputs_[*partition].latestMs);
        time.slowest = state_.partitions[*partition].id.name();
        time.slowestQuietMs = inputs_[*partition].quiet.quietMs();
    }
    return time;
}

}  // namespace foreshard
