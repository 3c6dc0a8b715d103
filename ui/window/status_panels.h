#pragma once
// Small panels that say how things are: the strip at the bottom, and the page shown before the
// first snapshot.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QStatusBar;

namespace foreshard::ui {

// Link, leader, term and commit, data age, UI rate and the predictor's gate, as permanent widgets
// of the window's status bar. refresh() is called a few times a second.
class StatusStrip final : public QObject {
    Q_OBJECT

public:
    StatusStrip(EngineBridge& bridge, const Theme& theme, QStatusBar* bar);
    void refresh();

private:
    EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* link_ = nullptr;
    QLabel* raft_ = nullptr;
    QLabel* gate_ = nullptr;
    QLabel* age_ = nullptr;
};

// What would be here and the one thing that brings it.
class StatusEmptyPage final : public QWidget {
    Q_OBJECT

public:
    StatusEmptyPage(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);
    void refresh();
    void applyTheme();

Q_SIGNALS:
    void startRequested();

private:
    EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* title_ = nullptr;
    QLabel* text_ = nullptr;
};

}  // namespace foreshard::ui
