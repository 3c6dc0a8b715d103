#include "ui/forecast/forecast_chart_panel.h"

#include "ui/bridge/capacity_time.h"
#include "ui/forecast/capacity_scene.h"
#include "ui/forecast/card_list.h"
#include "ui/forecast/rate_backtest.h"

#include <QAbstractItemView>
#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>

namespace foreshard::ui {
namespace {

constexpr std::array<std::int64_t, 3> kChartHorizonsMs{
    CapacityTime::kMsPerHour, 6 * CapacityTime::kMsPerHour, 24 * CapacityTime::kMsPerHour};

int defaultHorizon(const ClusterSnapshot& now)
{
    const CapacitySnapshot& capacity = now.capacity;
    const bool inPeak = !capacity.incidents.empty() && capacity.incidents.back().endedMs == 0;
    if (inPeak || (capacity.clockSpeed > 1 && capacity.incidents.empty())) return 1;
    if (capacity.clockSpeed > 1) return 2;
    if (!hasLongForecast(now)) return 0;
    if (!capacity.advice.curve.empty()) return capacity.historyMinutes < kMinutesPerDay ? 1 : 2;
    const std::int64_t inMs =
        std::ranges::min(capacity.expectations, {}, &LoadExpectation::fromMs).fromMs
        - capacity.nowMs;
    return inMs < kChartHorizonsMs[0] ? 0 : inMs < kChartHorizonsMs[1] ? 1 : 2;
}

}  // namespace

ForecastChartPanel::ForecastChartPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      title_(makeWrappedLabel(this, theme.label(), "soft")),
      unit_(new QComboBox{this}),
      horizon_(new QComboBox{this}),
      band_(new ForecastBand{theme, this, ForecastDetail::kFull})
{
    setProperty("role", QStringLiteral("panel"));
    auto* label = new QLabel{tr("Horizon"), this};
    label->setProperty("role", QStringLiteral("soft"));
    horizon_->setAccessibleName(label->text());
    for (const std::int64_t ms : kChartHorizonsMs)
        horizon_->addItem(roundedSpanText(ms));
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kInCard);
    unit_->setAccessibleName(tr("Unit"));
    unit_->addItems({tr("Records per second"), tr("Load and capacity")});
    head->addWidget(unit_);
    head->addWidget(title_, 1);
    head->addWidget(label);
    head->addWidget(horizon_);
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kBetweenCards, space::kInCard, space::kBetweenCards,
                               space::kUnit);
    column->setSpacing(0);
    column->addLayout(head);
    column->addWidget(band_, 1);
    connect(horizon_, &QComboBox::activated, this, [this] {
        chosen_ = true;
        Q_EMIT choiceChanged();
    });
    connect(unit_, &QComboBox::activated, this, [this] {
        unitChosen_ = true;
        Q_EMIT choiceChanged();
    });
    connect(band_, &ForecastBand::timeClicked, this, &ForecastChartPanel::showMoment);
}

void ForecastChartPanel::refresh(SnapshotPtr now)
{
    now_ = std::move(now);
    horizon_->setEnabled(now_ != nullptr);
    if (now_ && !chosen_ && !horizon_->view()->isVisible())
        horizon_->setCurrentIndex(defaultHorizon(*now_));
    unit_->setEnabled(now_ != nullptr);
    if (now_ && !unitChosen_ && !unit_->view()->isVisible())
        unit_->setCurrentIndex(forecastsRate(*now_) ? 0 : 1);
    band_->setScene(buildScene());
    const bool predatesRun =
        now_ && now_->capacity.clockSpeed <= 1
        && 60 * static_cast<double>(now_->capacity.historyMinutes - 1) > now_->uptimeSeconds;
    const QString note =
        predatesRun ? tr("Older or imported load is shifted by whole weeks.") : QString();
    title_->setText(showsRate() ? note : band_->scene().title);
}

bool ForecastChartPanel::showsRate() const { return unit_->currentIndex() == 0; }

ForecastScene ForecastChartPanel::buildScene() const
{
    ForecastScene scene;
    if (!now_) {
        scene.title = tr("Job load and capacity");
        scene.emptyText = tr("Load, forecast and capacity appear here while the job is running.");
        return scene;
    }
    const std::int64_t aheadMs =
        kChartHorizonsMs[static_cast<std::size_t>(horizon_->currentIndex())];
    const WallMillis shownMs = bridge_.snapshot()->wallMs;
    const CapacityTime time(*now_);
    const std::int64_t pastMs =
        std::clamp(bridge_.time().spanMs(), std::min(aheadMs, 12 * CapacityTime::kMsPerHour),
                   kChartHorizonsMs.back());
    scene = showsRate() ? historyRateScene(*now_, aheadMs) : capacityScene(*now_, pastMs, aheadMs);
    scene.countsMachines = !now_->machines.empty();
    if (shownMs != now_->wallMs) scene.shownMs = time.toClock(shownMs);
    // A compressed clock stands still during a long outage.
    if (time.speed() == 1 && !showsRate()) scene.outages = bridge_.history().outages();
    return scene;
}

void ForecastChartPanel::showMoment(std::int64_t atMs)
{
    if (!now_) return;
    const WallMillis at = CapacityTime(*now_).toWall(atMs);
    if (at > bridge_.newest()->wallMs)
        bridge_.time().showFuture(at);
    else
        bridge_.rewind(at);
}

}  // namespace foreshard::ui
