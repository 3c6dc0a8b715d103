#pragma once
// TimePicker chooses the time range of all pages: a preset, or an absolute range in a dialog. A
// line below says whether the history is loading, missing or shorter than the range.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QComboBox;
class QLabel;

namespace foreshard::ui {

class TimePicker final : public QWidget {
    Q_OBJECT

public:
    TimePicker(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void refresh();

private:
    void choose(int index);
    void askForRange();
    QString status() const;

    EngineBridge& bridge_;
    QComboBox* choice_;
    QLabel* status_;
};

}  // namespace foreshard::ui
