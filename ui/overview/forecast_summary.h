#pragma once
// ForecastSummary says what the forecast expects next.
#include "ui/bridge/engine_bridge.h"
#include "ui/overview/titled_panel.h"

class QLabel;

namespace foreshard::ui {

class ForecastSummary final : public TitledPanel {
    Q_OBJECT

public:
    ForecastSummary(const Theme& theme, QWidget* parent);

    // REQUIRES: the bridge has a snapshot.
    void refresh(const EngineBridge& bridge);

private:
    QLabel* next_;
};

}  // namespace foreshard::ui
