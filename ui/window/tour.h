#pragma once
// A guided tour: watch the forecast, find the busy shard, learn why, move it, see its checkpoints,
// go back in time. A line over the page; it never blocks anything.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QFrame>

#include <functional>
#include <vector>

class QLabel;
class QPushButton;

namespace foreshard::ui {

class Tour final : public QFrame {
    Q_OBJECT

public:
    struct Step {
        QString text;
        QString page;                // where it is done
        std::function<bool()> done;  // by the person; also true once it no longer makes sense
    };

    Tour(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void begin();
    bool running() const { return isVisibleTo(parentWidget()); }
    int step() const { return step_; }
    // Looks whether the step is done; call it often.
    void look();

Q_SIGNALS:
    void pageWanted(const QString& page);

private:
    void show(int step);

    EngineBridge& bridge_;
    std::vector<Step> steps_;
    int step_ = 0;
    LogIndex plansBefore_ = 0;
    QLabel* text_;
    QPushButton* next_;
};

}  // namespace foreshard::ui
