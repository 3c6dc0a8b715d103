#pragma once
// ForecastChartPanel is the Forecast page's chart with its choice of horizon.
#include "ui/bridge/engine_bridge.h"
#include "ui/widgets/forecast_band.h"

#include <QFrame>

class QComboBox;
class QLabel;

namespace foreshard::ui {

class ForecastChartPanel final : public QFrame {
    Q_OBJECT
public:
    ForecastChartPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // `now` is null unless a job is running.
    void refresh(SnapshotPtr now);
    bool showsRate() const;

Q_SIGNALS:
    void choiceChanged();

private:
    ForecastScene buildScene() const;
    void showMoment(std::int64_t atMs);

    EngineBridge& bridge_;
    QLabel* title_;
    QComboBox* unit_;
    QComboBox* horizon_;
    ForecastBand* band_;
    SnapshotPtr now_;
    bool unitChosen_ = false;
    bool chosen_ = false;
};

}  // namespace foreshard::ui
