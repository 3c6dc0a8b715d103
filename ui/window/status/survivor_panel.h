#pragma once
// SurvivorPanel shows what a machine knows while its cluster has no leader: the other machines, the
// incidents and its own log. It is hidden otherwise.
#include "ui/cluster/cluster_panel.h"

class QPlainTextEdit;

namespace foreshard::ui {

class SurvivorPanel final : public ClusterPanel {
    Q_OBJECT

public:
    SurvivorPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);

private:
    void refresh();
    void readLog();

    EngineBridge& bridge_;
    QLabel* cause_;
    QPlainTextEdit* facts_;
    QPlainTextEdit* log_;
    SnapshotPtr shown_;
};

}  // namespace foreshard::ui
