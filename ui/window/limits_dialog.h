#pragma once
// From where on something is an alert.
#include "ui/bridge/health/health.h"

#include <QDialog>

class QSpinBox;

namespace foreshard::ui {

class LimitsDialog final : public QDialog {
    Q_OBJECT

public:
    LimitsDialog(const HealthLimits& limits, QWidget* parent);

    HealthLimits limits() const;

Q_SIGNALS:
    void chosen(const foreshard::ui::HealthLimits& limits);

private:
    void fill(const HealthLimits& limits);

    QSpinBox* load_;
    QSpinBox* latency_;
    QSpinBox* disk_;
    QSpinBox* recovery_;
};

}  // namespace foreshard::ui
