#include "ui/overview/forecast_summary.h"

#include "ui/bridge/future_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/unit_wrap.h"
#include "ui/widgets/figure_label.h"

namespace foreshard::ui {

ForecastSummary::ForecastSummary(const Theme& theme, QWidget* parent)
    : TitledPanel(theme, tr("Forecast"), parent), next_(makeFigureLabel(tr("Expected next"), this))
{
    body().addWidget(next_);
    body().addStretch(1);
}

void ForecastSummary::refresh(const EngineBridge& bridge)
{
    const ClusterSnapshot& now = bridge.showsFuture() ? *bridge.newest() : *bridge.snapshot();
    const bool present = bridge.live() && !bridge.rewound();
    const bool running =
        present && now.state != EngineState::kDone && now.state != EngineState::kFailed;
    next_->setText(running ? keepUnits(withMachineWords(now, nextExpectedText(now)))
                           : tr("Shown for a running job, in the live view."));
}

}  // namespace foreshard::ui
