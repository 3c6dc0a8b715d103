#pragma once
// The demo's story: one clock, four captioned steps, one chart, and the score against the rival.
#include "ui/bridge/demo_story.h"
#include "ui/bridge/engine_bridge.h"
#include "ui/widgets/forecast_band.h"

class QLabel;

namespace foreshard::ui {

class DemoView final : public QWidget {
    Q_OBJECT
public:
    // `story` outlives the view.
    DemoView(EngineBridge& bridge, const DemoStory& story, const Theme& theme, QWidget* parent);

protected:
    void showEvent(QShowEvent* event) override;

private:
    struct StepLabels {
        QLabel* title = nullptr;
        QLabel* caption = nullptr;
    };
    struct FigureLabels {
        QLabel* name = nullptr;
        QLabel* value = nullptr;
        QLabel* rival = nullptr;
    };

    QLayout* buildHead();
    QLayout* buildSteps();
    QWidget* buildScore();
    void refresh();
    void refreshScore(const ClusterSnapshot& now);

    EngineBridge& bridge_;
    const DemoStory& story_;
    const Theme& theme_;
    QLabel* clock_;
    QLabel* status_;
    QLabel* model_;
    ForecastBand* chart_;
    std::array<StepLabels, 4> steps_;
    FigureLabels late_;
    FigureLabels used_;
    FigureLabels saved_;
    SnapshotPtr result_;  // kept, because a new leader starts the comparison again
};

}  // namespace foreshard::ui
