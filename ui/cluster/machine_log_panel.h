#pragma once
// The end of one machine's log, with a filter. Polls while it is visible.
#include "ui/cluster/cluster_panel.h"

#include <QTimer>

class QLineEdit;
class QPlainTextEdit;

namespace foreshard::ui {

class MachineLogPanel final : public ClusterPanel {
    Q_OBJECT

public:
    MachineLogPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // Empty: the engine in one process.
    void setMachine(const std::string& machine);

private:
    // Empty: there is no log to read.
    Work<Bytes> reader() const;
    void poll();
    void showLines(const QString& lines, const QString& placeholder);

    EngineBridge& bridge_;
    QLineEdit* filter_;
    QPlainTextEdit* text_;
    std::string machine_;
    bool reading_ = false;
    QTimer timer_;
};

}  // namespace foreshard::ui
