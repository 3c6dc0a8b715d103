#pragma once
// Small panels that say how things are: the strip at the bottom, and the page shown before the
// first snapshot.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPushButton;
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
    struct Explanation {
        QString title = {};  // empty: the page describes the state of the link
        QString text = {};
        QString remedy = {};  // labels the button; empty: none
    };

    StatusEmptyPage(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);
    void refresh();
    void applyTheme();
    void explain(Explanation explanation);
    bool isExplained() const { return !explanation_.title.isEmpty(); }

Q_SIGNALS:
    void remedyRequested();

private:
    EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* title_ = nullptr;
    QLabel* text_ = nullptr;
    QPushButton* remedy_ = nullptr;
    Explanation explanation_;
};

}  // namespace foreshard::ui
