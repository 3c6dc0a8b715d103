#include "ui/cluster/partition_card.h"

#include "ui/bridge/partition_texts.h"
#include "ui/theme/formatting.h"

#include <array>

namespace foreshard::ui {
namespace {

constexpr int kCardLines = 5;

int cardLineHeight(const Theme& theme) { return QFontMetrics(theme.body()).height() + 2; }

QString inputsText(const PartitionSnapshot& partition)
{
    if (!partition.inputs.empty()) return QObject::tr("reads %1").arg(plainText(partition.inputs));
    return canOpen(partition) ? QObject::tr("no input") : unknownText();
}

// In pairs, one pair on each line.
std::array<QString, 6> cardFigures(const PartitionSnapshot& one)
{
    const auto measured = [&one](const QString& text) {
        return one.uptimeSeconds > 0 ? text : unknownText();
    };
    return {
        measured(formatRate(one.recordsPerSecond)),
        QObject::tr("lag %1").arg(measured(formatAge(one.lagMs))),
        QObject::tr("load %1").arg(measured(formatPercent(one.load))),
        QObject::tr("forecast %1").arg(measured(formatPercent(one.forecast))),
        QObject::tr("p99 %1").arg(one.p99Micros > 0 ? formatMicros(one.p99Micros) : unknownText()),
        QObject::tr("state %1").arg(formatBytes(one.stateBytes))};
}

}  // namespace

int partitionCardHeight(const Theme& theme)
{
    return kCardLines * cardLineHeight(theme) + 2 * space::kInCard;
}

void paintPartitionCard(QPainter& painter, const QRect& card, const PartitionSnapshot& partition,
                        const Theme& theme, bool selected)
{
    const Tokens& tokens = theme.tokens();
    const bool failing = needsAction(partition);
    painter.setRenderHint(QPainter::Antialiasing);
    painter.setPen(selected ? QPen(tokens.accent, space::kFocusRing)
                            : QPen(failing ? tokens.failed : tokens.lineStrong));
    painter.setBrush(tokens.surface2);
    painter.drawRoundedRect(QRectF(card).adjusted(0.5, 0.5, -0.5, -0.5), space::kRadius,
                            space::kRadius);
    const int height = cardLineHeight(theme);
    QRect line(card.left() + space::kBetweenCards, card.top() + space::kInCard,
               card.width() - 2 * space::kBetweenCards, height);
    int used = 0;  // of the line, by the text on its left
    const auto write = [&](const QString& text, const QColor& ink, Qt::Alignment side) {
        if (side == Qt::AlignLeft) used = 0;
        const QFontMetrics metrics = painter.fontMetrics();
        painter.setPen(ink);
        painter.drawText(line, static_cast<int>(side | Qt::AlignVCenter),
                         metrics.elidedText(text, Qt::ElideMiddle, line.width() - used));
        used = metrics.horizontalAdvance(text) + space::kInCard;
    };
    QFont bold = theme.body();
    bold.setWeight(QFont::DemiBold);
    painter.setFont(bold);
    write(partitionTitle(partition.id), tokens.text, Qt::AlignLeft);
    painter.setFont(theme.label());
    const QColor calm =
        partition.state == PartitionState::kRunning ? tokens.textSoft : tokens.accent;
    write(partitionStateText(partition), failing ? tokens.failed : calm, Qt::AlignRight);
    line.translate(0, height);
    if (failing) {
        const QFontMetrics metrics = painter.fontMetrics();
        line.setHeight((kCardLines - 1) * metrics.lineSpacing());
        painter.setPen(tokens.text);
        painter.drawText(line.translated(0, space::kUnit), Qt::TextWordWrap,
                         metrics.elidedText(engineText(partition.problem), Qt::ElideRight,
                                            (kCardLines - 2) * line.width()));
        return;
    }
    if (partition.problem.empty())
        write(inputsText(partition), tokens.textSoft, Qt::AlignLeft);
    else
        write(engineText(partition.problem), tokens.failed, Qt::AlignLeft);
    const auto figures = cardFigures(partition);
    for (std::size_t i = 0; i < figures.size(); i += 2) {
        line.translate(0, height);
        const QColor& ink = i == 0 ? tokens.text : tokens.textSoft;
        write(figures[i], ink, Qt::AlignLeft);
        write(figures[i + 1], ink, Qt::AlignRight);
    }
}

QString partitionDetails(const PartitionSnapshot& partition)
{
    QStringList parts{partitionTitle(partition.id), partitionStateText(partition)};
    if (!partition.problem.empty()) parts << engineText(partition.problem);
    parts << inputsText(partition);
    if (!needsAction(partition)) {
        for (const QString& figure : cardFigures(partition))
            parts << figure;
    }
    QStringList counters;
    counters << QObject::tr("%1 records applied, %2 waiting")
                    .arg(formatCount(partition.recordsApplied), formatCount(partition.lagRecords))
             << QObject::tr("shards: %1, epoch: %2, worker restarts: %3")
                    .arg(partition.shards)
                    .arg(partition.epoch.value)
                    .arg(partition.restarts);
    const QString dot = QStringLiteral(" \u00B7 ");
    return parts.join(dot) + u'\n' + counters.join(dot);
}

}  // namespace foreshard::ui
