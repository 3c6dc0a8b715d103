#pragma once
// ForecastSummary says what the forecast expects next and what prediction has saved.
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

Q_SIGNALS:
    void detailsWanted();

private:
    QLabel* addLine(const Theme& theme, const QString& name);

    QLabel* next_ = nullptr;
    QLabel* saved_ = nullptr;
};

}  // namespace foreshard::ui
