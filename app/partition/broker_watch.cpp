#include "app/partition/broker_watch.h"

#include "engine/dataflow/shuffle/partitioned_job.h"

namespace foreshard {

BrokerWatch::BrokerWatch(EdgeOptions& edge, const LogSink& log)
    : logs_(edge.logs),
      keeper_(logs_, budget_,
              {edge.partition, countShuffles(edge.schema, edge.partition.count),
               edge.boxes.retainBytes > 0 || edge.boxes.retainAge.count() > 0, log})
{
    edge.budget = budget_;
    strand_.postAfter(1s, [this] { tick(); });
}

void BrokerWatch::measureNow()
{
    strand_.post([this] { measure(); });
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
    measureAt_ = strand_.now() + 5s;
}

}  // namespace foreshard
