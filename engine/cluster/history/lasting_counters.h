#pragma once
// Each worker counts from zero. These functions keep the cluster's totals of sink rows and
// checkpoints in a form from which the next leader can continue. Pure.
#include "engine/cluster/history/history_messages.h"
#include "engine/cluster/partition/coordinator/coordinator_view.h"

namespace foreshard {

void updateCounters(CounterBook& book, const CoordinatorView& view);
void showCounters(const CounterBook& book, ClusterSnapshot& status);

}  // namespace foreshard
