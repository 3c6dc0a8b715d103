#include "ui/heatmap/heatmap_widget.h"

#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/time_axis.h"

#include <QApplication>
#include <QHelpEvent>
#include <QKeyEvent>
#include <QMouseEvent>
#include <QPainter>
#include <QScrollBar>
#include <QToolTip>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr double kRowLeast = 5;
constexpr double kRowMost = 64;
constexpr double kColumnWanted = 6;

}  // namespace

HeatmapWidget::HeatmapWidget(const Theme& theme, QWidget* parent)
    : QAbstractScrollArea(parent), theme_(theme)
{
    setFrameShape(QFrame::NoFrame);
    setFocusPolicy(Qt::StrongFocus);
    setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    setAccessibleName(tr("Heatmap of shards over time"));
    viewport()->setMouseTracking(true);
    connect(&theme_, &Theme::changed, this, [this] {
        if (grid_ != nullptr) show(*grid_);
    });
    connect(qApp, &QApplication::focusChanged, viewport(), qOverload<>(&QWidget::update));
}

std::size_t HeatmapWidget::rows() const
{
    return grid_ == nullptr ? 0 : grid_->shown().rows.size();
}

double HeatmapWidget::rowHeight() const
{
    const double room = viewport()->height() - kTimes;
    return std::clamp(room / static_cast<double>(std::max<std::size_t>(1, rows())), kRowLeast,
                      kRowMost);
}

double HeatmapWidget::columnWidth() const
{
    const bool forecast = grid_ != nullptr && !grid_->shown().forecast.empty();
    const double room = viewport()->width() - kLabels - space::kAroundPanel
                        - (forecast ? HeatmapPainter::kForecastWidth : 0);
    return grid_ == nullptr || grid_->columns() == 0 ? room
                                                     : room / static_cast<double>(grid_->columns());
}

std::size_t HeatmapWidget::columnsWanted() const
{
    const double room = viewport()->width() - kLabels - space::kInCard;
    return static_cast<std::size_t>(std::max(10.0, room / kColumnWanted));
}

void HeatmapWidget::show(const HeatmapGrid& grid)
{
    grid_ = &grid;
    if (cell_ && (cell_->row >= rows() || cell_->column >= grid.columns())) cell_.reset();
    fitScrollBar();
    cells_ = cellImage(grid, theme_.tokens());
    setAccessibleDescription(
        cell_ ? textOf(*cell_)
              : tr("%1 shards since %2 UTC. Use the arrow keys to select a cell.")
                    .arg(rows())
                    .arg(momentText(grid.shown().fromMs, grid.shown().toMs)));
    viewport()->update();
}

void HeatmapWidget::fitScrollBar()
{
    const double whole = rowHeight() * static_cast<double>(rows());
    const int room = viewport()->height() - kTimes;
    verticalScrollBar()->setRange(0, std::max(0, static_cast<int>(std::ceil(whole)) - room));
    verticalScrollBar()->setPageStep(std::max(1, room));
    verticalScrollBar()->setSingleStep(space::kRowHeight);
}

QRectF HeatmapWidget::rectOf(Cell cell) const
{
    const double y =
        kTimes + static_cast<double>(cell.row) * rowHeight() - verticalScrollBar()->value();
    const QRectF rect(kLabels + static_cast<double>(cell.column) * columnWidth(), y, columnWidth(),
                      rowHeight());
    return rect.bottom() > kTimes && rect.top() < viewport()->height() ? rect : QRectF();
}

std::optional<HeatmapWidget::Cell> HeatmapWidget::cellAt(QPointF at) const
{
    if (grid_ == nullptr || at.y() < kTimes || at.x() < kLabels) return std::nullopt;
    const auto row =
        static_cast<std::size_t>((at.y() - kTimes + verticalScrollBar()->value()) / rowHeight());
    const auto column = static_cast<std::size_t>((at.x() - kLabels) / columnWidth());
    if (row >= rows() || column >= grid_->columns()) return std::nullopt;
    return Cell{row, column};
}

QString HeatmapWidget::textOf(Cell cell) const
{
    const auto value = grid_->at(cell.row, cell.column);
    const Outage* outage = outageAt(grid_->outages(), grid_->timeOf(cell.column));
    return tr("%1 at %2 UTC: %3")
        .arg(shardName(*grid_->shown().cluster, grid_->shown().rows[cell.row]),
             momentText(grid_->timeOf(cell.column), grid_->shown().toMs),
             value               ? metricText(grid_->shown().metric, *value)
             : outage != nullptr ? outageText(*outage)
                                 : tr("unknown"));
}

void HeatmapWidget::selectRow(std::optional<std::size_t> row)
{
    if (!row || *row >= rows()) return;
    const std::size_t column = cell_ ? cell_->column : grid_->columns() - 1;
    if (cell_ && cell_->row == *row) return;
    cell_ = Cell{*row, column};
    const double top = static_cast<double>(*row) * rowHeight();
    const double room = viewport()->height() - kTimes;
    QScrollBar* bar = verticalScrollBar();
    if (top < bar->value()) bar->setValue(static_cast<int>(top));
    if (top + rowHeight() > bar->value() + room)
        bar->setValue(static_cast<int>(std::ceil(top + rowHeight() - room)));
    setAccessibleDescription(textOf(*cell_));
    viewport()->update();
}

void HeatmapWidget::choose(Cell cell)
{
    cell_ = cell;
    setAccessibleDescription(textOf(cell));
    viewport()->update();
    Q_EMIT rowChosen(cell.row);
}

void HeatmapWidget::paintEvent(QPaintEvent*)
{
    QPainter painter(viewport());
    const Tokens& t = theme_.tokens();
    painter.fillRect(viewport()->rect(), t.surface0);
    if (cells_.isNull()) return;
    painter.save();
    painter.setClipRect(QRectF(0, kTimes, viewport()->width(), viewport()->height() - kTimes));
    const QRectF all(kLabels, kTimes - verticalScrollBar()->value(),
                     columnWidth() * static_cast<double>(grid_->columns()),
                     rowHeight() * static_cast<double>(rows()));
    painter.drawImage(all, cells_);
    const HeatmapPainter parts{painter, theme_, *grid_, all, all & painter.clipBoundingRect()};
    parts.paintRows(cell_ ? std::optional(cell_->row) : std::nullopt);
    if (cell_) {
        painter.setPen(QPen(hasFocus() ? t.accent : t.textSoft, space::kFocusRing));
        painter.drawRect(rectOf(*cell_).adjusted(-1, -1, 1, 1));
    }
    const bool drags =
        pressedAt_
        && (pointer_ - *pressedAt_).manhattanLength() >= QApplication::startDragDistance();
    if (drags) {
        QColor veil = t.accent;
        veil.setAlphaF(0.2F);
        painter.setPen(t.accent);
        painter.setBrush(veil);
        painter.drawRect(QRectF(*pressedAt_, pointer_).normalized());
    }
    painter.restore();
    parts.paintTimes();
}

void HeatmapWidget::resizeEvent(QResizeEvent* event)
{
    QAbstractScrollArea::resizeEvent(event);
    fitScrollBar();
}

void HeatmapWidget::mousePressEvent(QMouseEvent* event)
{
    if (event->button() != Qt::LeftButton) return;
    pressedAt_ = pointer_ = event->position();
}

void HeatmapWidget::mouseMoveEvent(QMouseEvent* event)
{
    pointer_ = event->position();
    if (pressedAt_) viewport()->update();
}

void HeatmapWidget::mouseReleaseEvent(QMouseEvent* event)
{
    if (!pressedAt_ || event->button() != Qt::LeftButton) return;
    const QPointF from = *std::exchange(pressedAt_, std::nullopt);
    const QPointF to = event->position();
    viewport()->update();
    if ((to - from).manhattanLength() < QApplication::startDragDistance()) {
        if (const auto cell = cellAt(to)) choose(*cell);
        return;
    }
    if (rows() == 0) return;
    // What lies beyond an edge is what lies at it.
    const QRectF cells(kLabels, kTimes, columnWidth() * static_cast<double>(grid_->columns()) - 1,
                       std::min(viewport()->height() - kTimes - 1.0,
                                rowHeight() * static_cast<double>(rows()) - 1));
    const auto inside = [&cells](QPointF point) {
        return QPointF(std::clamp(point.x(), cells.left(), cells.right()),
                       std::clamp(point.y(), cells.top(), cells.bottom()));
    };
    const auto a = cellAt(inside(from));
    const auto b = cellAt(inside(to));
    if (!a || !b) return;
    Q_EMIT zoomWanted(std::min(a->row, b->row), std::max(a->row, b->row),
                      grid_->timeOf(std::min(a->column, b->column)),
                      grid_->timeOf(std::max(a->column, b->column) + 1));
}

void HeatmapWidget::mouseDoubleClickEvent(QMouseEvent* event)
{
    if (const auto cell = cellAt(event->position()))
        Q_EMIT momentWanted(grid_->timeOf(cell->column));
}

void HeatmapWidget::keyPressEvent(QKeyEvent* event)
{
    if (rows() == 0 || grid_->columns() == 0) return QAbstractScrollArea::keyPressEvent(event);
    Cell next = cell_.value_or(Cell{0, grid_->columns() - 1});
    switch (event->key()) {
        case Qt::Key_Up:
            next.row -= next.row > 0 ? 1 : 0;
            break;
        case Qt::Key_Down:
            next.row = std::min(next.row + 1, rows() - 1);
            break;
        case Qt::Key_Left:
            next.column -= next.column > 0 ? 1 : 0;
            break;
        case Qt::Key_Right:
            next.column = std::min(next.column + 1, grid_->columns() - 1);
            break;
        case Qt::Key_Return:
        case Qt::Key_Enter:
            Q_EMIT momentWanted(grid_->timeOf(next.column));
            return;
        case Qt::Key_Escape:
        case Qt::Key_Backspace:
            Q_EMIT allWanted();
            return;
        default:
            QAbstractScrollArea::keyPressEvent(event);
            return;
    }
    choose(next);
}

bool HeatmapWidget::viewportEvent(QEvent* event)
{
    if (event->type() != QEvent::ToolTip) return QAbstractScrollArea::viewportEvent(event);
    const auto* help = static_cast<QHelpEvent*>(event);
    const auto cell = cellAt(help->pos());
    if (cell)
        QToolTip::showText(help->globalPos(), textOf(*cell), this);
    else
        QToolTip::hideText();
    return true;
}

}  // namespace foreshard::ui
