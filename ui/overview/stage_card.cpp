#include "ui/overview/stage_card.h"

#include "ui/models/event_feed_model.h"

#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr int kCardPadding = space::kBetweenCards;

QString shownValue(const StageFigure& figure)
{
    return figure.warning ? QStringLiteral("\u25B3 ") + figure.value : figure.value;
}

}  // namespace

StageCard::StageCard(const Theme& theme, QWidget* parent) : QAbstractButton(parent), theme_(theme)
{
    setFocusPolicy(Qt::TabFocus);
    setCursor(Qt::PointingHandCursor);
    setAttribute(Qt::WA_Hover);
}

void StageCard::setStage(const JobStage& stage)
{
    if (stage == stage_) return;
    stage_ = stage;
    setAccessibleName(stage.title);
    setAccessibleDescription(stageText(stage));
    setToolTip(tipCell(stage.details.join(QStringLiteral(", "))));
    update();
}

int StageCard::headHeight() const
{
    return space::kInCard + QFontMetrics(theme_.title()).height()
           + static_cast<int>(stage_.details.size()) * QFontMetrics(theme_.label()).height();
}

std::vector<QRect> StageCard::figureRects(int width) const
{
    const QFontMetrics labels(theme_.label());
    const QFontMetrics values(theme_.body());
    std::vector<QRect> rects;
    QPoint next(kCardPadding, headHeight() + space::kInCard);
    for (const StageFigure& figure : stage_.figures) {
        const QSize size(std::max(labels.horizontalAdvance(figure.label),
                                  values.horizontalAdvance(shownValue(figure)))
                             + 1,
                         labels.height() + values.height());
        if (next.x() > kCardPadding && next.x() + size.width() > width - kCardPadding)
            next = {kCardPadding, next.y() + size.height() + space::kUnit};
        rects.emplace_back(next, size);
        next.rx() += size.width() + space::kAroundPanel;
    }
    return rects;
}

int StageCard::heightForWidth(int width) const
{
    const std::vector<QRect> rects = figureRects(width);
    return (rects.empty() ? headHeight() : rects.back().bottom()) + kCardPadding;
}

void StageCard::paintHead(QPainter& painter) const
{
    const Tokens& tokens = theme_.tokens();
    const QFontMetrics titles(theme_.title());
    const QFontMetrics labels(theme_.label());
    QRect line(kCardPadding, space::kInCard, width() - 2 * kCardPadding, titles.height());
    painter.setFont(theme_.title());
    painter.setPen(tokens.text);
    painter.drawText(line, Qt::AlignVCenter,
                     titles.elidedText(stage_.title, Qt::ElideRight, line.width()));
    const QString state = stage_.failed ? QStringLiteral("\u2715 ") + stage_.state : stage_.state;
    const int room = line.width() - titles.horizontalAdvance(stage_.title) - space::kInCard;
    painter.setFont(theme_.label());
    painter.setPen(stage_.failed ? tokens.failed : tokens.textSoft);
    if (labels.horizontalAdvance(state) <= room)
        painter.drawText(line, Qt::AlignVCenter | Qt::AlignRight, state);
    painter.setPen(tokens.textSoft);
    for (const QString& detail : stage_.details) {
        line = {line.left(), line.bottom() + 1, line.width(), labels.height()};
        painter.drawText(line, Qt::AlignVCenter,
                         labels.elidedText(detail, Qt::ElideMiddle, line.width()));
    }
}

void StageCard::paintEvent(QPaintEvent*)
{
    const Tokens& tokens = theme_.tokens();
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const QPen border = hasFocus() ? QPen(tokens.accent, space::kFocusRing)
                                   : QPen(stage_.failed ? tokens.failed : tokens.lineStrong, 1);
    const qreal inset = border.widthF() / 2;
    painter.setPen(border);
    painter.setBrush(underMouse() ? tokens.surface3 : tokens.surface2);
    painter.drawRoundedRect(QRectF(rect()).adjusted(inset, inset, -inset, -inset), space::kRadius,
                            space::kRadius);
    paintHead(painter);
    const std::vector<QRect> rects = figureRects(width());
    for (std::size_t i = 0; i < rects.size(); ++i) {
        const StageFigure& figure = stage_.figures[i];
        painter.setFont(theme_.label());
        painter.setPen(tokens.textSoft);
        painter.drawText(rects[i], Qt::AlignTop, figure.label);
        painter.setFont(theme_.body());
        painter.setPen(figure.warning ? tokens.loadMedium : tokens.text);
        painter.drawText(rects[i], Qt::AlignBottom, shownValue(figure));
    }
}

}  // namespace foreshard::ui
