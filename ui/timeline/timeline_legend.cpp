#include "ui/timeline/timeline_legend.h"

#include "ui/models/checkpoint_status.h"
#include "ui/timeline/timeline_glyphs.h"

#include <QPainter>
#include <QPainterPath>

#include <functional>
#include <utility>
#include <vector>

namespace foreshard::ui {

namespace {

constexpr double kGlyph = 14;
constexpr double kGap = 5;
constexpr double kBetween = 18;
constexpr int kLine = 16;

struct Item {
    QString word;
    std::function<void(QPainter&, double, double, const Tokens&)> draw;  // left and bottom
};

QColor pale(QColor colour)
{
    colour.setAlphaF(0.45F);
    return colour;
}

Item barItem(const QString& word, double height)
{
    return {
        word, [height](QPainter& painter, double left, double bottom, const Tokens& tokens) {
            painter.fillRect(QRectF{left + 2, bottom - height, 4, height}, tokens.textSoft);
            painter.fillRect(QRectF{left + 6, bottom - height, 6, height}, pale(tokens.textSoft));
        }};
}

std::vector<Item> statusItems()
{
    return {{checkpointStatusText(CheckpointStatus::kRestorable),
             [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
                 paintRestorableMark(painter, {left + 9, bottom}, 10, tokens);
             }},
            {checkpointStatusText(CheckpointStatus::kSavepoint),
             [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
                 paintSavepointMark(painter, {left + 3, bottom}, 14, tokens);
             }},
            {checkpointStatusText(CheckpointStatus::kDeleted),
             [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
                 for (const double x : {4, 8, 12})
                     painter.fillRect(QRectF{left + x, bottom - 10, 1, 10}, deletedBarInk(tokens));
             }}};
}

std::vector<Item> items(bool statusKnown)
{
    std::vector<Item> all;
    if (statusKnown) all = statusItems();
    all.push_back(barItem(QObject::tr("tall: full"), 14));
    all.push_back(barItem(QObject::tr("short: delta"), 8));
    all.push_back({QObject::tr("interval (scale: 50 ms to 10 min)"),
                   [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
                       painter.fillRect(QRectF{left, bottom - 4, 7, 1}, tokens.loadLow);
                       painter.fillRect(QRectF{left + 7, bottom - 11, 1, 8}, tokens.loadLow);
                       painter.fillRect(QRectF{left + 7, bottom - 11, 7, 1}, tokens.loadLow);
                   }});
    all.push_back({QObject::tr("move"),
                   [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
                       const QPointF at{left + 7, bottom - 6};
                       QPainterPath diamond{at + QPointF{0, -5}};
                       diamond.lineTo(at + QPointF{5, 0});
                       diamond.lineTo(at + QPointF{0, 5});
                       diamond.lineTo(at + QPointF{-5, 0});
                       painter.setRenderHint(QPainter::Antialiasing);
                       painter.fillPath(diamond, tokens.accent);
                       painter.setRenderHint(QPainter::Antialiasing, false);
                   }});
    all.push_back(
        {QObject::tr("recovery: detect, load, replay"),
         [](QPainter& painter, double left, double bottom, const Tokens& tokens) {
             painter.fillRect(QRectF{left, bottom - 14, 4, 14}, tokens.textSoft);
             painter.fillRect(QRectF{left + 4, bottom - 14, 4, 14}, pale(tokens.predicted));
             painter.fillRect(QRectF{left + 8, bottom - 14, 6, 14}, tokens.predicted);
         }});
    return all;
}

}  // namespace

TimelineLegend::TimelineLegend(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
    setAccessibleName(
        tr("Legend: a round head marks a restorable checkpoint, a flag a savepoint, and a plain "
           "bar a deleted checkpoint. The line is the interval, thicker at high load."));
    setToolTip(accessibleName());
}

void TimelineLegend::setStatusKnown(bool known)
{
    if (std::exchange(statusKnown_, known) != known) update();
}

QSize TimelineLegend::sizeHint() const
{
    const QFontMetrics metrics{theme_.label()};
    double width = 0;
    for (const Item& item : items(statusKnown_))
        width += kGlyph + kGap + metrics.horizontalAdvance(item.word) + kBetween;
    return {static_cast<int>(width), 2 * kLine};
}

void TimelineLegend::paintEvent(QPaintEvent*)
{
    QPainter painter{this};
    painter.setFont(theme_.label());
    const QFontMetrics metrics{theme_.label()};
    double left = 0;
    double top = sizeHint().width() - kBetween < width() ? kLine / 2 : 0;
    for (const Item& item : items(statusKnown_)) {
        const double wide = metrics.horizontalAdvance(item.word);
        if (left + kGlyph + kGap + wide > width()) {
            if (top > 0) break;  // what does not fit is left out whole, not cut
            top = kLine;
            left = 0;
        }
        item.draw(painter, left, top + kLine - 1, theme_.tokens());
        painter.setPen(theme_.tokens().textSoft);
        painter.drawText(QRectF{left + kGlyph + kGap, top, wide + 2, kLine},
                         Qt::AlignLeft | Qt::AlignVCenter, item.word);
        left += kGlyph + kGap + wide + kBetween;
    }
}

}  // namespace foreshard::ui
