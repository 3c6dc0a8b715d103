#include "ui/overview/forecast_summary.h"

#include "ui/bridge/future_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"
#include "ui/theme/unit_wrap.h"
#include "ui/widgets/figure_label.h"

#include <QToolButton>

namespace foreshard::ui {

ForecastSummary::ForecastSummary(const Theme& theme, QWidget* parent)
    : TitledPanel(theme, tr("Forecast"), parent)
{
    auto* details = new QToolButton(this);
    details->setText(tr("Details"));
    details->setProperty("role", QStringLiteral("link"));
    connect(details, &QToolButton::clicked, this, &ForecastSummary::detailsWanted);
    corner().addWidget(details);
    next_ = addLine(theme, tr("Expected next"));
    body().addSpacing(space::kUnit);
    saved_ = addLine(theme, tr("Saved by prediction"));
    body().addStretch(1);
}

QLabel* ForecastSummary::addLine(const Theme& theme, const QString& name)
{
    auto* caption = new QLabel(name, this);
    caption->setFont(theme.label());
    caption->setProperty("role", QStringLiteral("soft"));
    QLabel* text = makeFigureLabel(name, this);
    body().addWidget(caption);
    body().addWidget(text);
    return text;
}

void ForecastSummary::refresh(const EngineBridge& bridge)
{
    const ClusterSnapshot& now = bridge.showsFuture() ? *bridge.newest() : *bridge.snapshot();
    const bool present = bridge.live() && !bridge.rewound();
    const bool running =
        present && now.state != EngineState::kDone && now.state != EngineState::kFailed;
    next_->setText(running ? keepUnits(withMachineWords(now, nextExpectedText(now)))
                           : tr("Shown for a running job, in the live view."));
    saved_->setText(present ? keepUnits(withMachineWords(now, savedText(now))) : unknownText());
}

}  // namespace foreshard::ui
