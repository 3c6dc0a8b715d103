#pragma once
// The control that narrows all pages to the shards of one partition.
#include "ui/bridge/engine_bridge.h"

#include <QWidget>

namespace foreshard::ui {

// Hidden unless the cluster has several partitions. The bridge keeps the choice.
QWidget* makePartitionFilter(EngineBridge& bridge, QWidget* parent);

}  // namespace foreshard::ui
