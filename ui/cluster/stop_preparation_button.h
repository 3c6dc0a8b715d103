#pragma once
// The button that hands over a machine's leadership and work, and says when the machine can stop.
#include "engine/common/model/stop_preparation.h"
#include "ui/cluster/cluster_panel.h"

#include <QElapsedTimer>

namespace foreshard::ui {

class StopPreparationButton final : public QObject {
    Q_OBJECT

public:
    StopPreparationButton(EngineBridge& bridge, ClusterPanel& panel);

    // Empty: none is selected.
    void setMachine(const std::string& machine);

private:
    void begin();
    void advance();

    EngineBridge& bridge_;
    QPushButton* button_;
    QLabel* progress_;
    std::string machine_;
    std::string ready_;  // the machine that the note says can be stopped
    std::optional<StopPreparation> preparation_;
    QElapsedTimer clock_;
};

}  // namespace foreshard::ui
