#pragma once
// WaitingNotice says that results are missing because a quiet input keeps windows open. It shows
// and hides itself.
#include "ui/bridge/engine_bridge.h"

#include <QFrame>

class QAction;

namespace foreshard::ui {

// The action that opens the job's editor in this widget's window. Null: the job cannot be edited.
QAction* editJobAction(const QWidget& widget);
// Opens the job's SQL at this line, unless that is 0. False: the job cannot be edited here.
bool editJobAt(const QWidget& widget, std::uint32_t line);

class WaitingNotice final : public QFrame {
    Q_OBJECT

public:
    WaitingNotice(EngineBridge& bridge, QWidget* parent);

Q_SIGNALS:
    void rowsWanted();
};

}  // namespace foreshard::ui
