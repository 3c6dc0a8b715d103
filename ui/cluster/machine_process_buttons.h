#pragma once
// Kill and Start, for the machines of a cluster on this computer. They need no connection, so Start
// can restore a lost quorum.
#include "ui/cluster/cluster_panel.h"

namespace foreshard::ui {

class MachineProcessButtons final : public QObject {
    Q_OBJECT

public:
    MachineProcessButtons(EngineBridge& bridge, ClusterPanel& panel);

    // Empty: none is selected.
    void setMachine(const std::string& machine);

private:
    void refresh();
    void confirm(const Change& change, const Work<bool>& work);

    EngineBridge& bridge_;
    QLabel* problem_;
    QPushButton* kill_ = nullptr;
    QPushButton* start_ = nullptr;
    std::string machine_;
    bool working_ = false;
};

}  // namespace foreshard::ui
