#pragma once
// The controls that switch the window between a whole partitioned cluster and one partition.
#include "ui/bridge/engine_bridge.h"

#include <QWidget>

namespace foreshard::ui {

// Visible while a partition is open: names the partition and leads back to the cluster.
QWidget* makePartitionBar(EngineBridge& bridge, QWidget* parent);
// Stands in for a view that needs one partition, and offers to open one.
QWidget* makePartitionPrompt(EngineBridge& bridge, QWidget* parent);

}  // namespace foreshard::ui
