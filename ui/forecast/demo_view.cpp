#include "ui/forecast/demo_view.h"

#include "ui/bridge/commands/scaling_effect.h"
#include "ui/bridge/console_hooks.h"
#include "ui/forecast/card_list.h"
#include "ui/forecast/demo_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/unit_wrap.h"

#include <QBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace foreshard::ui {
namespace {

// The panel is the layout's parentWidget().
QVBoxLayout* makeDemoPanel(QWidget* parent)
{
    auto* panel = new QFrame{parent};
    panel->setProperty("role", QStringLiteral("panel"));
    auto* column = new QVBoxLayout{panel};
    column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                               space::kInCard);
    column->setSpacing(space::kUnit / 2);
    return column;
}

}  // namespace

DemoView::DemoView(EngineBridge& bridge, const DemoStory& story, const Theme& theme,
                   QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      story_(story),
      theme_(theme),
      clock_(makeWrappedLabel(this, theme.number())),
      status_(makeWrappedLabel(this, theme.body())),
      model_(makeWrappedLabel(this, theme.label(), "soft")),
      chart_(new ForecastBand{theme, this, ForecastDetail::kFull})
{
    setObjectName(QStringLiteral("demoStory"));
    QVBoxLayout* chart = makeDemoPanel(this);
    chart->addWidget(chart_);
    auto* middle = new QHBoxLayout;
    middle->addWidget(chart->parentWidget(), 3);
    middle->addWidget(buildScore(), 1);
    auto* foot = new QHBoxLayout;
    foot->addWidget(makeFigureKey(theme, this));
    model_->setAlignment(Qt::AlignRight);
    foot->addWidget(model_, 1);
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kAroundPanel, space::kInCard, space::kAroundPanel,
                               space::kInCard);
    column->setSpacing(space::kInCard);
    column->addLayout(buildHead());
    column->addLayout(buildSteps());
    column->addLayout(middle, 1);
    column->addLayout(foot);
    // The story also changes while no snapshot arrives.
    auto* timer = new QTimer{this};
    connect(timer, &QTimer::timeout, this, &DemoView::refresh);
    timer->start(2 * kSnapshotPeriodMs);
}

QLayout* DemoView::buildHead()
{
    auto* row = new QHBoxLayout;
    row->setSpacing(space::kBetweenCards);
    row->addWidget(clock_);
    row->addWidget(status_, 1);
    if (!bridge_.hooks() || !bridge_.hooks()->openDemo) return row;
    const auto addButton = [&](const QString& text, bool onCluster) {
        auto* button = new QPushButton{text, this};
        connect(button, &QPushButton::clicked, this, [this, onCluster] {
            bridge_.hooks()->openDemo(
                QString::fromLatin1(onCluster ? kClusterDemoScenario : "daily-peak"));
        });
        row->addWidget(button);
    };
    const bool isOnCluster = story_.state().onCluster;
    addButton(tr("Play again"), isOnCluster);
    addButton(isOnCluster ? tr("Stop cluster and return") : tr("Repeat on a real cluster"),
              !isOnCluster);
    return row;
}

QLayout* DemoView::buildSteps()
{
    auto* row = new QHBoxLayout;
    for (StepLabels& step : steps_) {
        step = {makeWrappedLabel(this, theme_.title()), makeWrappedLabel(this, theme_.label())};
        step.caption->setAlignment(Qt::AlignTop);
        step.caption->setMinimumHeight(4 * step.caption->fontMetrics().lineSpacing());
        QVBoxLayout* column = makeDemoPanel(this);
        column->addWidget(step.title);
        column->addWidget(step.caption, 1);
        row->addWidget(column->parentWidget(), 1);
    }
    return row;
}

QWidget* DemoView::buildScore()
{
    QVBoxLayout* column = makeDemoPanel(this);
    for (FigureLabels* figure : {&late_, &used_, &saved_}) {
        *figure = {makeWrappedLabel(this, theme_.label(), "soft"),
                   makeWrappedLabel(this, figure == &late_ ? theme_.number() : theme_.title()),
                   makeWrappedLabel(this, theme_.label())};
        for (QLabel* label : {figure->name, figure->value, figure->rival})
            column->addWidget(label);
        column->addStretch(1);
    }
    QLabel* rival = makeWrappedLabel(this, theme_.label(), "soft");
    rival->setText(
        tr("Reactive scaling is this autoscaler without a forecast, simulated on the "
           "same load with the same history, limits, start-up time and lateness target."));
    column->addWidget(rival);
    return column->parentWidget();
}

void DemoView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void DemoView::refresh()
{
    const DemoState state = story_.state();
    if (!result_ && state.clock == DemoClock::kEnded) result_ = bridge_.newest();
    if (!isVisible()) return;
    const SnapshotPtr& shown = result_ ? result_ : bridge_.newest();
    const ClusterSnapshot none;
    const ClusterSnapshot& now = shown ? *shown : none;
    clock_->setText(clockMinuteText(std::max(now.capacity.nowMs, state.evening.fromMs)));
    status_->setText(demoStatusText(state));
    setLabelRole(status_, state.problem.empty() ? "" : "failed");
    model_->setText(demoModelText(now));
    for (std::size_t i = 0; i < steps_.size(); ++i) {
        const auto step = static_cast<DemoStep>(i);
        steps_[i].title->setText(demoStepTitle(step));
        steps_[i].caption->setText(keepUnits(demoCaption(step, state, now)));
        setLabelRole(steps_[i].title, step == state.step ? "accent" : "soft");
        setLabelRole(steps_[i].caption, step == state.step ? "" : "soft");
    }
    chart_->setScene(demoScene(state, now));
    refreshScore(now);
}

void DemoView::refreshScore(const ClusterSnapshot& now)
{
    const ScalingEffect effect = scalingEffectOf(now.capacity);
    const auto fill = [&effect](const FigureLabels& figure, const QStringList& texts) {
        figure.name->setText(keepUnits(texts.at(0)));
        figure.value->setText(effect.minutes > 0 ? texts.at(1) : unknownText());
        figure.rival->setText(effect.forecastActed ? texts.value(2) : QString());
        colourFigure(figure.value);
        colourFigure(figure.rival);
    };
    const QString rival = tr("%1 with reactive scaling");
    const QString wait = roundedSpanText(now.capacity.terms.lateAfterMs);
    fill(late_,
         {effect.minutes > 0 ? tr("Late records (waited over %1)").arg(wait) : tr("Late records"),
          formatPercent(effect.lateShare),
          rival.arg(estimateText(formatPercent(effect.reactiveLateShare)))});
    fill(used_, {tr("Node-hours"), nodeHoursText(effect.usedTenths),
                 rival.arg(estimateText(nodeHoursText(effect.reactiveTenths)))});
    const bool loses = effect.forecastActed && effect.savedTenths() < 0;
    fill(saved_, {loses ? tr("Extra node-hours") : tr("Node-hours saved"),
                  effect.forecastActed ? estimateText(nodeHoursText(effect.savedTenths()))
                                       : unknownText()});
}

}  // namespace foreshard::ui
