#include "ui/overview/stage_card.h"

#include "ui/models/event_feed_model.h"

#include <QMouseEvent>
#include <QPainter>
#include <QTextLayout>

#include <algorithm>
#include <utility>

namespace foreshard::ui {
namespace {

constexpr int kCardPadding = space::kBetweenCards;

QString shownValue(const StageFigure& figure)
{
    return figure.warning ? QStringLiteral("\u25B3 ") + figure.value : figure.value;
}

QStringList wrappedLines(const QStringList& paragraphs, const QFont& font, int cardWidth)
{
    QTextOption option;
    option.setWrapMode(QTextOption::WrapAtWordBoundaryOrAnywhere);
    QStringList lines;
    for (const QString& text : paragraphs) {
        QTextLayout layout(text, font);
        layout.setTextOption(option);
        layout.beginLayout();
        for (QTextLine line = layout.createLine(); line.isValid(); line = layout.createLine()) {
            line.setLineWidth(std::max(cardWidth, space::kCardWidth / 2) - 2 * kCardPadding);
            lines << text.mid(line.textStart(), line.textLength());
        }
        layout.endLayout();
    }
    return lines;
}

JobStage compacted(JobStage stage)
{
    stage.details.clear();
    if (stage.failed) stage.details << stage.state;
    stage.state.clear();
    const std::vector<StageFigure> all = std::exchange(stage.figures, {});
    for (const StageFigure& figure : all) {
        if (figure.warning)
            stage.figures.push_back({{}, figure.label, true});
        else if (figure.label == QObject::tr("In/s") || figure.label == QObject::tr("Read/s"))
            stage.figures.push_back({{}, figure.value + QStringLiteral("/s")});
        else if (figure.label == QObject::tr("Time") || figure.label == QObject::tr("SQL"))
            stage.figures.push_back({{}, figure.value});
    }
    return stage;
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
    if (stage == whole_) return;
    whole_ = stage;
    stage_ = compact_ ? compacted(stage) : stage;
    setAccessibleName(stage.title);
    setAccessibleDescription(stageText(stage));
    setToolTip(tipCell(stageText(stage).replace(u'\n', QStringLiteral(", "))));
    update();
}

void StageCard::setCompact(bool compact)
{
    if (std::exchange(compact_, compact) == compact) return;
    stage_ = compact ? compacted(whole_) : whole_;
    update();
}

// Narrow cards, and those of a trace, have little room.
QFont StageCard::titleFont(int width) const
{
    QFont font = theme_.title();
    if (width < 3 * space::kCardWidth / 2 || stage_.view.isEmpty())
        font.setPointSizeF(theme_.body().pointSizeF());
    if (compact_) font.setPointSizeF(theme_.label().pointSizeF());
    return font;
}

int StageCard::headHeight(int width) const
{
    const auto heightOf = [width](const QStringList& texts, const QFont& font) {
        return static_cast<int>(wrappedLines(texts, font, width).size())
               * QFontMetrics(font).height();
    };
    return space::kInCard + heightOf({stage_.title}, titleFont(width))
           + heightOf(stage_.details, theme_.label());
}

std::vector<QRect> StageCard::figureRects(int width) const
{
    const QFontMetrics labels(theme_.label());
    const QFontMetrics values(compact_ ? theme_.label() : theme_.body());
    std::vector<QRect> rects;
    QPoint next(kCardPadding, headHeight(width) + (compact_ ? 0 : space::kInCard));
    for (const StageFigure& figure : stage_.figures) {
        const QSize size(std::max(labels.horizontalAdvance(figure.label),
                                  values.horizontalAdvance(shownValue(figure)))
                             + 1,
                         (compact_ ? 0 : labels.height()) + values.height());
        if (next.x() > kCardPadding && next.x() + size.width() > width - kCardPadding)
            next = {kCardPadding, next.y() + size.height() + (compact_ ? 0 : space::kUnit)};
        rects.emplace_back(next, size);
        next.rx() += size.width() + (compact_ ? space::kInCard : space::kAroundPanel);
    }
    return rects;
}

int StageCard::heightForWidth(int width) const
{
    const std::vector<QRect> rects = figureRects(width);
    return (rects.empty() ? headHeight(width) : rects.back().bottom()) + space::kInCard;
}

void StageCard::paintHead(QPainter& painter) const
{
    const Tokens& tokens = theme_.tokens();
    const QFontMetrics labels(theme_.label());
    QRect line(kCardPadding, space::kInCard, width() - 2 * kCardPadding, 0);
    int room = 0;  // in the last line
    const auto write = [&](const QStringList& texts) {
        for (const QString& text : wrappedLines(texts, painter.font(), width())) {
            line = {line.left(), line.bottom() + 1, line.width(), painter.fontMetrics().height()};
            painter.drawText(line, Qt::AlignVCenter, text);
            room = line.width() - painter.fontMetrics().horizontalAdvance(text) - space::kInCard;
        }
    };
    painter.setFont(titleFont(width()));
    painter.setPen(tokens.text);
    write({stage_.title});
    const QString state = stage_.failed ? QStringLiteral("\u2715 ") + stage_.state : stage_.state;
    painter.setFont(theme_.label());
    painter.setPen(stage_.failed ? tokens.failed : tokens.textSoft);
    if (labels.horizontalAdvance(state) <= room)
        painter.drawText(line, Qt::AlignVCenter | Qt::AlignRight, state);
    painter.setPen(tokens.textSoft);
    write(stage_.details);
}

void StageCard::mousePressEvent(QMouseEvent* event)
{
    if (stage_.line != 0 && figureRects(width()).back().contains(event->pos()))
        Q_EMIT lineWanted(stage_.line);
    else
        QAbstractButton::mousePressEvent(event);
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
    const QRectF card = QRectF(rect()).adjusted(inset, inset, -inset, -inset);
    painter.drawRoundedRect(card, space::kRadius, space::kRadius);
    if (stage_.heat > 0) {
        constexpr double kTintMax = 0.25;
        QColor tint = tokens.loadHigh;
        tint.setAlphaF(static_cast<float>(kTintMax * stage_.heat));
        painter.setBrush(tint);
        painter.drawRoundedRect(card, space::kRadius, space::kRadius);
    }
    paintHead(painter);
    const std::vector<QRect> rects = figureRects(width());
    for (std::size_t i = 0; i < rects.size(); ++i) {
        const StageFigure& figure = stage_.figures[i];
        painter.setFont(theme_.label());
        painter.setPen(tokens.textSoft);
        painter.drawText(rects[i], Qt::AlignTop, figure.label);
        painter.setFont(compact_ ? theme_.label() : theme_.body());
        const bool isLink = stage_.line != 0 && i + 1 == rects.size();
        painter.setPen(isLink ? tokens.accent : figure.warning ? tokens.loadMedium : tokens.text);
        painter.drawText(rects[i], Qt::AlignBottom, shownValue(figure));
    }
}

}  // namespace foreshard::ui
