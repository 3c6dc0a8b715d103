#pragma once
// The tool bar at the top of the window: the cluster's name, its health and a few actions.
#include "ui/bridge/saved_clusters.h"

#include <QList>

class QAction;
class QToolBar;
class QWidget;

namespace foreshard::ui {

QToolBar* makeStateBar(const SavedCluster& cluster, bool readOnly, QWidget* health,
                       QAction* palette, QWidget* parent);

}  // namespace foreshard::ui
