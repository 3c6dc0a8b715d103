#pragma once
// Asks of which time a report is to be: the last minutes, or any two moments.
#include "ui/bridge/insight.h"

#include <QDialog>

class QDateTimeEdit;

namespace foreshard::ui {

class ReportDialog final : public QDialog {
    Q_OBJECT

public:
    // Begins with the ten minutes up to `shownMs`.
    explicit ReportDialog(WallMillis shownMs, QWidget* parent = nullptr);

    // Whole seconds, the last one to its end.
    WallRange range() const;

private:
    void setRange(WallRange range);

    QDateTimeEdit* from_;
    QDateTimeEdit* to_;
};

}  // namespace foreshard::ui
