#include "ui/views/load_charts_panel.h"

#include "ui/theme/formatting.h"

#include <QApplication>
#include <QAreaSeries>
#include <QBoxLayout>
#include <QCategoryAxis>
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

constexpr double kLineWidth = 1.6;
// Around the plot, for the labels of its axes.
constexpr double kLeft = 56;
constexpr double kTop = 16;
constexpr double kRight = 36;
constexpr double kBottom = 26;
constexpr double kLabelWidth = 76;

QList<QPointF> pointsOf(const std::vector<ChartPoint>& points)
{
    QList<QPointF> list;
    list.reserve(static_cast<qsizetype>(points.size()));
    for (const ChartPoint& point : points)
        list.append({static_cast<double>(point.timeMs), point.value});
    return list;
}

}  // namespace

LoadChartsPanel::LoadChartsPanel(const Theme& theme, const QString& title, std::vector<Line> lines,
                                 bool band, QWidget* parent)
    : QFrame(parent),
      theme_(theme),
      lines_(std::move(lines)),
      title_(new QLabel{title, this}),
      words_(new QLabel{this}),
      chart_(new QChart),
      view_(new QChartView{chart_, this}),
      timeAxis_(new QCategoryAxis{chart_}),
      valueAxis_(new QValueAxis{chart_}),
      cursor_(new QGraphicsLineItem{chart_}),
      pinned_(new QGraphicsLineItem{chart_}),
      limit_(new QGraphicsLineItem{chart_}),
      range_(new QGraphicsRectItem{chart_})
{
    setProperty("role", QStringLiteral("panel"));
    auto* head = new QHBoxLayout;
    head->setContentsMargins(space::kInCard, 0, space::kInCard, 0);
    head->addWidget(title_);
    head->addStretch(1);
    head->addWidget(words_);
    auto* column = new QVBoxLayout{this};
    column->setContentsMargins(space::kInCard, space::kInCard, space::kInCard, 2);
    column->setSpacing(0);
    column->addLayout(head);
    column->addWidget(view_, 1);
    words_->setTextFormat(Qt::RichText);
    buildChart(band);
    connect(&theme_, &Theme::changed, this, [this] { applyTheme(); });
    applyTheme();
    setTitle(title);
}

void LoadChartsPanel::buildChart(bool band)
{
    chart_->setAnimationOptions(QChart::NoAnimation);
    chart_->legend()->hide();
    chart_->setMargins({0, 4, 0, 0});
    chart_->layout()->setContentsMargins(0, 0, 0, 0);
    chart_->setBackgroundVisible(false);
    chart_->addAxis(timeAxis_, Qt::AlignBottom);
    chart_->addAxis(valueAxis_, Qt::AlignLeft);
    timeAxis_->setLabelsPosition(QCategoryAxis::AxisLabelsPositionOnValue);
    const auto attach = [this](QAbstractSeries* series) {
        chart_->addSeries(series);
        series->attachAxis(timeAxis_);
        series->attachAxis(valueAxis_);
    };
    if (band) {
        low_ = new QLineSeries{this};
        high_ = new QLineSeries{this};
        area_ = new QAreaSeries{high_, low_};
        attach(area_);
    }
    for (std::size_t i = 0; i < lines_.size(); ++i) {
        series_.push_back(new QLineSeries);
        attach(series_.back());
    }
    connect(chart_, &QGraphicsWidget::geometryChanged, this, [this] { placePlot(); });
    for (QGraphicsItem* item :
         {static_cast<QGraphicsItem*>(cursor_), static_cast<QGraphicsItem*>(pinned_),
          static_cast<QGraphicsItem*>(limit_), static_cast<QGraphicsItem*>(range_)}) {
        item->setZValue(100);
        item->hide();
    }
    view_->setFrameShape(QFrame::NoFrame);
    view_->setRenderHint(QPainter::Antialiasing);
    view_->setMinimumHeight(84);
    view_->viewport()->setMouseTracking(true);
    view_->viewport()->installEventFilter(this);
}

QColor LoadChartsPanel::colour(Ink ink) const
{
    switch (ink) {
        case Ink::kActual:
            return theme_.tokens().actual;
        case Ink::kPredicted:
            return theme_.tokens().predicted;
        case Ink::kAccent:
            return theme_.tokens().accent;
        case Ink::kFaint:
            return theme_.tokens().textFaint;
    }
    return {};
}

void LoadChartsPanel::applyTheme()
{
    const Tokens& tokens = theme_.tokens();
    title_->setFont(theme_.title());
    for (std::size_t i = 0; i < series_.size(); ++i) {
        QPen pen{colour(lines_[i].ink), kLineWidth,
                 lines_[i].dashed ? Qt::DashLine : Qt::SolidLine};
        pen.setCosmetic(true);
        series_[i]->setPen(pen);
    }
    if (area_ != nullptr) {
        area_->setPen(Qt::NoPen);
        area_->setBrush(tokens.band);
    }
    for (QAbstractAxis* axis :
         {static_cast<QAbstractAxis*>(timeAxis_), static_cast<QAbstractAxis*>(valueAxis_)}) {
        axis->setLabelsFont(theme_.label());
        axis->setLabelsColor(tokens.textSoft);
        axis->setGridLinePen(QPen{tokens.grid(), 1});
        axis->setLinePen(QPen{tokens.lineStrong, 1});
    }
    valueAxis_->setLineVisible(false);
    QPen pen{tokens.accent, 1};
    pen.setCosmetic(true);
    cursor_->setPen(pen);
    pen.setStyle(Qt::DashLine);
    pinned_->setPen(pen);
    pen.setColor(tokens.failed);
    limit_->setPen(pen);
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

void LoadChartsPanel::setWindow(WallMillis fromMs, WallMillis toMs, WallMillis stepMs)
{
    // A narrow chart names every second or fourth step, so that its labels fit.
    const double room = chart_->plotArea().width() / kLabelWidth;
    while (stepMs<toMs - fromMs&& static_cast<double>((toMs - fromMs) / stepMs)> room)
        stepMs *= 2;
    if (fromMs == window_.fromMs && toMs == window_.toMs && stepMs == window_.stepMs) return;
    window_.fromMs = fromMs;
    window_.toMs = toMs;
    window_.stepMs = stepMs;
    const QStringList old = timeAxis_->categoriesLabels();
    for (const QString& label : old)
        timeAxis_->remove(label);
    timeAxis_->setRange(static_cast<double>(fromMs), static_cast<double>(toMs));
    timeAxis_->setStartValue(static_cast<double>(fromMs));
    for (WallMillis at = fromMs; at <= toMs; at += stepMs)
        timeAxis_->append(formatTime(at).left(8), static_cast<double>(at));
}

void LoadChartsPanel::setLine(std::size_t line, const std::vector<ChartPoint>& points)
{
    series_[line]->replace(pointsOf(points));
}

void LoadChartsPanel::setBand(const std::vector<ChartPoint>& low,
                              const std::vector<ChartPoint>& high)
{
    low_->replace(pointsOf(low));
    high_->replace(pointsOf(high));
    area_->setVisible(!low.empty());
}

void LoadChartsPanel::setHighest(double value, int steps)
{
    if (value == upright_.highest) return;
    upright_.highest = value;
    // "%g" would write a million as 1e+06. Without a precision a localized label is empty.
    valueAxis_->setLabelFormat(value >= 10 ? QStringLiteral("%.0f") : QStringLiteral("%.3g"));
    chart_->setLocalizeNumbers(value < 10);  // for the decimal mark: groups are parted otherwise
    upright_.steps = steps;
    fitTicks();
    valueAxis_->setRange(0, value);
    placeLines();
}

// Labels that have no room would be dots: then there are fewer.
void LoadChartsPanel::fitTicks()
{
    const double room = chart_->plotArea().height() / (1.3 * QFontMetrics(theme_.label()).height());
    const int steps = upright_.steps <= room                                  ? upright_.steps
                      : upright_.steps % 2 == 0 && upright_.steps / 2 <= room ? 2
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

void LoadChartsPanel::setLimit(double value)
{
    upright_.limit = value;
    placeLines();
}

void LoadChartsPanel::placeUpright(QGraphicsLineItem& line, WallMillis timeMs) const
{
    const QRectF area = chart_->plotArea();
    const bool shown =
        timeMs >= window_.fromMs && timeMs <= window_.toMs && window_.toMs > window_.fromMs;
    line.setVisible(shown);
    if (!shown) return;
    const double share = static_cast<double>(timeMs - window_.fromMs)
                         / static_cast<double>(window_.toMs - window_.fromMs);
    const double x = area.left() + share * area.width();
    line.setLine(x, area.top(), x, area.bottom());
}

void LoadChartsPanel::placeLines()
{
    placeUpright(*cursor_, hand_.cursorMs);
    placeUpright(*pinned_, hand_.pinnedMs);
    const QRectF area = chart_->plotArea();
    limit_->setVisible(upright_.limit > 0 && upright_.limit <= upright_.highest);
    const double y =
        area.bottom() - upright_.limit / std::max(upright_.highest, 1e-9) * area.height();
    if (limit_->isVisible()) limit_->setLine(area.left(), y, area.right(), y);
}

void LoadChartsPanel::placePlot()
{
    // The same room for labels in every chart, so that one moment is at one place in all of them.
    const QRectF whole{QPointF{}, chart_->size()};
    chart_->setPlotArea(whole.adjusted(kLeft, kTop, -kRight, -kBottom));
    // Lines move at once, axes only with the layout: without this they part for a frame.
    chart_->layout()->invalidate();
    chart_->layout()->activate();
    placeLines();
    fitTicks();
}

WallMillis LoadChartsPanel::timeAt(double x) const
{
    const QRectF area = chart_->plotArea();
    const double share = area.width() > 0 ? (x - area.left()) / area.width() : -1;
    if (share < 0 || share > 1) return 0;
    return window_.fromMs
           + static_cast<WallMillis>(share * static_cast<double>(window_.toMs - window_.fromMs));
}

void LoadChartsPanel::drag(double x)
{
    const QRectF area = chart_->plotArea();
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
