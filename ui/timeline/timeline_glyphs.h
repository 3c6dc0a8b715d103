#pragma once
// The marks that the timeline and its legend share. Their shapes differ as well as their colours.
#include "ui/theme/tokens.h"

#include <QPainter>
#include <QPolygonF>

namespace foreshard::ui {

inline constexpr double kSavepointFlagWidth = 11;

// Opaque, because a lane may have a thousand of these bars.
inline QColor deletedBarInk(const Tokens& tokens)
{
    const QColor& ink = tokens.textFaint;
    const QColor& ground = tokens.surface1;
    return {(ink.red() + ground.red()) / 2, (ink.green() + ground.green()) / 2,
            (ink.blue() + ground.blue()) / 2};
}

// A stem with a round head.
inline void paintRestorableMark(QPainter& painter, QPointF foot, double height,
                                const Tokens& tokens)
{
    painter.fillRect(QRectF{foot.x() - 1, foot.y() - height, 2, height}, tokens.accent);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(tokens.accent);
    painter.drawEllipse(foot - QPointF{0, height}, 3, 3);
    painter.setRenderHint(QPainter::Antialiasing, false);
}

// A flag.
inline void paintSavepointMark(QPainter& painter, QPointF foot, double height, const Tokens& tokens)
{
    const QPointF top = foot - QPointF{0, height};
    painter.fillRect(QRectF{top.x() - 1, top.y(), 2, height}, tokens.text);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(Qt::NoPen);
    painter.setBrush(tokens.text);
    painter.drawPolygon(
        QPolygonF{top, top + QPointF{kSavepointFlagWidth, 4.5}, top + QPointF{0, 9}});
    painter.setRenderHint(QPainter::Antialiasing, false);
}

}  // namespace foreshard::ui
