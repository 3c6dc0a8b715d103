#include "ui/views/load_charts_panel.h"

#include "ui/bridge/engine_bridge.h"
#include "ui/theme/formatting.h"

#include <QApplication>
#include <QBoxLayout>
#include <QChart>
#include <QChartView>
#include <QGraphicsLayout>
#include <QGraphicsLineItem>
#include <QGraphicsRectItem>
#include <QLabel>
#include <QLineSeries>
#include <QMouseEvent>
#include <QValueAxis>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

namespace {

constexpr double kLineWidth = 1;  // Qt fills a wider line as a polygon, which is far slower
// Around the plot, for the labels of its axes.
constexpr double kLeft = 68;
constexpr double kTop = 16;
constexpr double kRight = 16;
constexpr double kBottom = 18;

QList<QPointF> pointsOf(const std::vector<ChartPoint>& points, const ChartOverlay::Content& content)
{
    QList<QPointF> list;
    list.reserve(static_cast<qsizetype>(points.size()));
    for (const ChartPoint& point : heldAtOutages(points, content.outages))
        list.append({static_cast<double>(point.timeMs), point.value});
    return list;
}

QColor lineColour(const Tokens& tokens, LoadChartsPanel::Ink ink)
{
    switch (ink) {
        case LoadChartsPanel::Ink::kActual:
            return tokens.actual;
        case LoadChartsPanel::Ink::kPredicted:
            return tokens.predicted;
        case LoadChartsPanel::Ink::kAccent:
            return tokens.accent;
        case LoadChartsPanel::Ink::kFaint:
            return tokens.textFaint;
    }
    return {};
}

}  // namespace

LoadChartsPanel::LoadChartsPanel(const Theme& theme, const QString& title, std::vector<Line> lines,
                                 QWidget* parent)
    : QFrame(parent),
      theme_(theme),
      lines_(std::move(lines)),
      title_(new QLabel{title, this}),
      words_(new QLabel{this}),
      chart_(new QChart),
      view_(new QChartView{chart_, this}),
      timeAxis_(new QValueAxis{chart_}),
      valueAxis_(new QValueAxis{chart_}),
      cursor_(new QGraphicsLineItem{chart_}),
      pinned_(new QGraphicsLineItem{chart_}),
      overlay_(new ChartOverlay{theme, chart_}),
      range_(new QGraphicsRectItem{chart_})
{
    setProperty("role", QStringLiteral("panel"));
    auto* head = new QHBoxLayout;
    head->setContentsMargins(space::kInCard, 0, space::kInCard, 0);
    head->addWidget(title_);
    head->addWidget(words_, 1);
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, 2);
    column->setSpacing(0);
    column->addLayout(head);
    column->addWidget(view_, 1);
    words_->setAlignment(Qt::AlignRight | Qt::AlignVCenter);
    words_->setWordWrap(true);
    words_->setTextFormat(Qt::RichText);
    buildChart();
    connect(&theme_, &Theme::changed, this, [this] { applyTheme(); });
    applyTheme();
    setTitle(title);
}

void LoadChartsPanel::buildChart()
{
    chart_->setAnimationOptions(QChart::NoAnimation);
    chart_->legend()->hide();
    chart_->setMargins({0, 4, 0, 0});
    chart_->layout()->setContentsMargins(0, 0, 0, 0);
    chart_->setBackgroundVisible(false);
    chart_->addAxis(timeAxis_, Qt::AlignBottom);
    chart_->addAxis(valueAxis_, Qt::AlignLeft);
    timeAxis_->setTickCount(2);
    timeAxis_->hide();
    overlay_->setZValue(99);
    const auto attach = [this](QAbstractSeries* series) {
        chart_->addSeries(series);
        series->attachAxis(timeAxis_);
        series->attachAxis(valueAxis_);
    };
    for (std::size_t i = 0; i < lines_.size(); ++i) {
        series_.push_back(new QLineSeries);
        attach(series_.back());
    }
    connect(chart_, &QGraphicsWidget::geometryChanged, this, [this] { placePlot(); });
    for (QGraphicsItem* item :
         {static_cast<QGraphicsItem*>(cursor_), static_cast<QGraphicsItem*>(pinned_),
          static_cast<QGraphicsItem*>(range_)}) {
        item->setZValue(100);
        item->hide();
    }
    view_->setFrameShape(QFrame::NoFrame);
    view_->setRenderHint(QPainter::Antialiasing);
    view_->setMinimumHeight(68);
    view_->viewport()->setMouseTracking(true);
    view_->viewport()->installEventFilter(this);
}

void LoadChartsPanel::applyTheme()
{
    const Tokens& tokens = theme_.tokens();
    title_->setFont(theme_.title());
    for (std::size_t i = 0; i < series_.size(); ++i) {
        QPen pen{lineColour(tokens, lines_[i].ink), kLineWidth,
                 lines_[i].dashed ? Qt::DashLine : Qt::SolidLine};
        pen.setCosmetic(true);
        series_[i]->setPen(pen);
    }
    valueAxis_->setLabelsFont(theme_.label());
    valueAxis_->setLabelsColor(tokens.textSoft);
    valueAxis_->setGridLinePen(QPen{tokens.grid(), 1});
    valueAxis_->setLineVisible(false);
    QPen pen{tokens.accent, 1};
    pen.setCosmetic(true);
    cursor_->setPen(pen);
    pen.setStyle(Qt::DashLine);
    pinned_->setPen(pen);
    QColor veil = tokens.accent;
    veil.setAlphaF(0.2F);
    range_->setPen(Qt::NoPen);
    range_->setBrush(veil);
    view_->setBackgroundBrush(tokens.surface1);
}

void LoadChartsPanel::setTitle(const QString& title)
{
    title_->setText(title);
    view_->setAccessibleName(title);
}

void LoadChartsPanel::setWords(const QString& words, const QString& spoken)
{
    words_->setText(words);
    view_->setAccessibleDescription(spoken);
}

void LoadChartsPanel::setTime(const EngineBridge& bridge, bool withFuture)
{
    // Otherwise the old points would be laid out once more for the new axis.
    for (QLineSeries* series : series_)
        if (series->count() > 0) series->replace(QList<QPointF>{});
    ChartOverlay::Content& content = overlay_->edit();
    content.scale.past = bridge.time().visible();
    const bool present = !bridge.time().isAbsolute() && (!bridge.paused() || bridge.showsFuture());
    content.scale.aheadMs = withFuture && present ? forecastAheadMs(bridge) : 0;
    content.outages = bridge.history().outages();
    content.shownMs = bridge.rewound() || bridge.showsFuture() ? bridge.snapshot()->wallMs : 0;
    placeLines();
}

void LoadChartsPanel::setLine(std::size_t line, const std::vector<ChartPoint>& points)
{
    series_[line]->replace(pointsOf(points, overlay_->content()));
}

void LoadChartsPanel::setBand(const std::vector<ChartPoint>& low,
                              const std::vector<ChartPoint>& high)
{
    ChartOverlay::Content& content = overlay_->edit();
    content.band = heldAtOutages(high, content.outages);
    const std::vector<ChartPoint> lower = heldAtOutages(low, content.outages);
    content.band.insert(content.band.end(), lower.rbegin(), lower.rend());
}

void LoadChartsPanel::setHighest(double value, int steps)
{
    if (value == overlay_->content().highest) return;
    overlay_->edit().highest = value;
    // "%g" would write a million as 1e+06. Without a precision a localized label is empty.
    valueAxis_->setLabelFormat(value >= 10 ? QStringLiteral("%.0f") : QStringLiteral("%.3g"));
    chart_->setLocalizeNumbers(value < 10);  // for the decimal mark: groups are parted otherwise
    valueAxis_->setTruncateLabels(false);
    valueSteps_ = steps;
    fitTicks();
    valueAxis_->setRange(0, value);
    placeLines();
}

// Labels that have no room would be dots: then there are fewer.
void LoadChartsPanel::fitTicks()
{
    const double room = chart_->plotArea().height() / (1.3 * QFontMetrics(theme_.label()).height());
    const int steps = valueSteps_ <= room                               ? valueSteps_
                      : valueSteps_ % 2 == 0 && valueSteps_ / 2 <= room ? 2
                                                                        : 1;
    if (valueAxis_->tickCount() != steps + 1) valueAxis_->setTickCount(steps + 1);
}

void LoadChartsPanel::setCursor(WallMillis timeMs)
{
    hand_.cursorMs = timeMs;
    placeUpright(*cursor_, timeMs);
}

void LoadChartsPanel::setPinned(WallMillis timeMs)
{
    hand_.pinnedMs = timeMs;
    placeUpright(*pinned_, timeMs);
}

void LoadChartsPanel::setLimit(double value) { overlay_->edit().limit = value; }

void LoadChartsPanel::placeUpright(QGraphicsLineItem& line, WallMillis timeMs) const
{
    const TimeScale& scale = overlay_->content().scale;
    line.setVisible(timeMs > 0 && timeMs >= scale.past.fromMs
                    && timeMs <= scale.past.toMs + scale.aheadMs);
    const double x = scale.xOf(timeMs);
    if (line.isVisible()) line.setLine(x, scale.plot.top(), x, scale.plot.bottom());
}

void LoadChartsPanel::placeLines()
{
    placeUpright(*cursor_, hand_.cursorMs);
    placeUpright(*pinned_, hand_.pinnedMs);
    // The series cover the past zone, so their axis continues at that scale behind the future.
    const TimeScale& scale = overlay_->content().scale;
    const double stretch =
        std::max(1.0, scale.plot.width() / std::max(1.0, scale.pastZone().width()));
    const auto from = static_cast<double>(scale.past.fromMs);
    timeAxis_->setRange(from, from + stretch * static_cast<double>(scale.past.lengthMs()));
}

void LoadChartsPanel::placePlot()
{
    // The same room for labels in every chart, so that one moment is at one place in all of them.
    const QRectF whole{QPointF{}, chart_->size()};
    chart_->setPlotArea(whole.adjusted(kLeft, kTop, -kRight, -kBottom));
    overlay_->edit().bounds = whole;
    overlay_->edit().scale.plot = whole.adjusted(kLeft, kTop, -kRight, -kBottom);
    // Lines move at once, axes only with the layout: without this they part for a frame.
    chart_->layout()->invalidate();
    chart_->layout()->activate();
    placeLines();
    fitTicks();
}

WallMillis LoadChartsPanel::timeAt(double x) const
{
    const TimeScale& scale = overlay_->content().scale;
    return x < scale.plot.left() || x > scale.plot.right() ? 0 : scale.timeAt(x);
}

void LoadChartsPanel::drag(double x)
{
    const QRectF area = overlay_->content().scale.pastZone();
    const double from = std::clamp(*hand_.pressedX, area.left(), area.right());
    const double to = std::clamp(x, area.left(), area.right());
    range_->setVisible(std::abs(to - from) >= QApplication::startDragDistance());
    range_->setRect(QRectF(std::min(from, to), area.top(), std::abs(to - from), area.height()));
}

void LoadChartsPanel::release(double x)
{
    const QRectF range = range_->rect();
    const bool dragged = range_->isVisible();
    range_->hide();
    hand_.pressedX.reset();
    if (!dragged) {
        if (const WallMillis at = timeAt(x); at > 0) Q_EMIT timePressed(at);
        return;
    }
    Q_EMIT rangeDragged(timeAt(range.left()), timeAt(range.right()));
}

bool LoadChartsPanel::eventFilter(QObject* watched, QEvent* event)
{
    if (event->type() == QEvent::Leave) Q_EMIT cursorMoved(0);
    const bool presses = event->type() == QEvent::MouseButtonPress;
    const bool releases = event->type() == QEvent::MouseButtonRelease;
    if (!presses && !releases && event->type() != QEvent::MouseMove)
        return QFrame::eventFilter(watched, event);
    const auto* mouse = static_cast<QMouseEvent*>(event);
    const double x = mouse->position().x();
    if (presses && mouse->button() == Qt::LeftButton) hand_.pressedX = x;
    if (releases && hand_.pressedX) release(x);
    if (event->type() == QEvent::MouseMove) {
        if (hand_.pressedX) drag(x);
        Q_EMIT cursorMoved(timeAt(x));
    }
    return QFrame::eventFilter(watched, event);
}

}  // namespace foreshard::ui
