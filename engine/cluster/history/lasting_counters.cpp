#include "engine/cluster/history/lasting_counters.h"

namespace foreshard {
namespace {

void addCounts(WorkerCounts& total, const WorkerCounts& one)
{
    std::ranges::transform(total.values, one.values, total.values.begin(), std::plus<>());
}

}  // namespace

void updateCounters(CounterBook& book, const CoordinatorView& view)
{
    if (book.generation != view.table().generation) book = {view.table().generation};
    book.workers.resize(view.partitions().size());
    for (std::size_t id = 0; id < book.workers.size(); ++id) {
        const CoordinatorView::Partition& partition = view.partitions()[id];
        const ClusterSnapshot& summary = partition.summary;
        if (partition.replaced || summary.state == EngineState::kStarting) continue;
        const WorkerCounts now{partition.worker.epoch.value,
                               partition.worker.restarts,
                               {summary.sink.rows, summary.sink.bytes, summary.checkpointCount,
                                summary.checkpointBytes}};
        const WorkerCounts before = std::exchange(book.workers[id], now);
        // After a restart of the machine, only the lower counts reveal the new process.
        if (before.epoch != now.epoch || before.restarts != now.restarts
            || !std::ranges::equal(before.values, now.values, std::less_equal<>()))
            addCounts(book.retired, before);
    }
}

void showCounters(const CounterBook& book, ClusterSnapshot& status)
{
    WorkerCounts total = book.retired;
    for (const WorkerCounts& one : book.workers)
        addCounts(total, one);
    status.sink.rows = total.values[0];
    status.sink.bytes = total.values[1];
    status.checkpointCount = total.values[2];
    status.checkpointBytes = total.values[3];
}

}  // namespace foreshard
