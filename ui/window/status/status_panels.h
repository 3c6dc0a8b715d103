#pragma once
// The page that is shown before the first snapshot.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPushButton;

namespace foreshard::ui {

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
