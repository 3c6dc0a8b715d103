#include "engine/server/partition/broker_watch.h"

#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/storage/box/whole_batches.h"

#include <future>

namespace foreshard {

BrokerWatch::BrokerWatch(EdgeOptions& edge, const LogSink& log)
    : logs_(edge.logs),
      keeper_(
          logs_, budget_,
          {{edge.partition.index, std::max(1U, edge.partition.count)},
           edge.partition.isPartitioned() ? countShuffles(edge.schema, edge.partition.count) : 0,
           edge.boxes.retainBytes > 0 || edge.boxes.retainAge.count() > 0,
           log})
{
    edge.budget = budget_;
    strand_.postAfter(1s, [this] { tick(); });
}

void BrokerWatch::measureNow()
{
    constexpr Nanos kPatience = 500ms;
    const auto measured = std::make_shared<std::promise<void>>();
    const std::future<void> done = measured->get_future();
    strand_.post([this, measured] {
        measure();
        measured->set_value();
    });
    done.wait_for(kPatience);
}

std::uint64_t BrokerWatch::limitBatch(std::uint64_t bytes) const
{
    constexpr std::uint64_t kBatchBytesMin = 64U << 10U;
    const std::uint64_t most = replayBytesMax_;
    return most == 0 ? bytes : std::min(bytes, std::max(most / kBatchesKept, kBatchBytesMin));
}

// Failures are only retried: the partition log and the shuffle report the broker's problems.
void BrokerWatch::tick()
{
    const std::uint64_t refusals = logs_->refusedAppends();
    const bool isFull = refusals != refusals_;
    if (isFull && keeper_.makeRoom().ok()) refusals_ = refusals;
    if (isFull || strand_.now() >= measureAt_) measure();
    strand_.postAfter(1s, [this] { tick(); });
}

void BrokerWatch::measure()
{
    const Result<LogStorage> storage = keeper_.measure();
    if (!storage.ok()) return;
    replicas_ = storage->replicas;
    replayBytesMax_ = keeper_.replayBytesMax();
    measureAt_ = strand_.now() + 5s;
}

}  // namespace foreshard
