#include "ui/board/partition_frame_item.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"

#include <QPainter>
#include <QStyleOptionGraphicsItem>

#include <algorithm>

namespace foreshard::ui {
namespace {

bool recoversSlowly(const BoardStyle& style, std::uint32_t partition)
{
    const ClusterSnapshot& cluster = *style.cluster;
    return style.live() && !style.forecast && partition < cluster.partitions.size()
           && cluster.partitions[partition].state == PartitionState::kRunning
           && std::ranges::any_of(cluster.shards, [partition](const ShardSnapshot& one) {
                  return !one.promiseKept && partitionOfShard(one.id) == partition;
              });
}

}  // namespace

PartitionFrameItem::PartitionFrameItem(const BoardStyle& style, FrameKey key)
    : style_(style), key_(key)
{
    setZValue(-0.5);
    setFlag(ItemUsesExtendedStyleOption);
    refresh();
}

void PartitionFrameItem::refresh()
{
    const std::vector<PartitionSnapshot>& all = style_.cluster->partitions;
    if (key_.partition >= all.size()) return;
    const bool changesState = all[key_.partition].state != partition_.state;
    partition_ = all[key_.partition];
    if (changesState) update();
    if (style_.isTurnOf(key_.node)) update(place_.header());
}

void PartitionFrameItem::setPlace(const FramePlace& place)
{
    if (place == place_) return;
    prepareGeometryChange();
    place_ = place;
}

void PartitionFrameItem::setLook(const Look& look)
{
    if (std::exchange(look_, look) != look) update();
}

QString PartitionFrameItem::stateText() const
{
    const NodeSnapshot* const node = itemWithId(style_.cluster->nodes, key_.node);
    if (!place_.owns && node != nullptr && node->state == NodeState::kDead)
        return QObject::tr("failing over to %1").arg(plainText(partition_.owner));
    if (!place_.owns)
        return plainText(partition_.target) == nodeName(*style_.cluster, key_.node)
                   ? QObject::tr("arriving")
                   : QObject::tr("guest shards");
    if (look_.drafted)
        return QObject::tr("draft \u2192 %1").arg(nodeName(*style_.cluster, *look_.drafted));
    return recoversSlowly(style_, key_.partition) ? QObject::tr("recovery at risk")
                                                  : partitionStateText(partition_);
}

QStringList PartitionFrameItem::details() const
{
    if (!place_.owns) return {};
    if (!partition_.problem.empty()) return {engineText(partition_.problem)};
    if (style_.forecast)
        return {QObject::tr("forecast %1").arg(formatPercent(partition_.forecast))};
    if (partition_.state == PartitionState::kStarting || needsAction(partition_)) return {};
    QStringList figures{formatRate(partition_.recordsPerSecond),
                        QObject::tr("lag %1").arg(formatAge(partition_.lagMs)),
                        QObject::tr("load %1").arg(formatPercent(partition_.load))};
    if (partition_.stateBytes > 0)  // the history does not record it
        figures << QObject::tr("state %1").arg(formatBytes(partition_.stateBytes));
    return figures;
}

QString PartitionFrameItem::spokenText() const
{
    const QString name = QObject::tr("%1 on %2")
                             .arg(partitionTitle(*style_.cluster, key_.partition),
                                  nodeName(*style_.cluster, key_.node));
    return (QStringList{name, stateText()} + details()).join(QStringLiteral(", "));
}

void PartitionFrameItem::paint(QPainter* painter, const QStyleOptionGraphicsItem* option,
                               QWidget* /*widget*/)
{
    const Tokens& t = style_.tokens();
    const bool staged = look_.drafted && place_.owns;
    QColor border = needsAction(partition_) ? t.failed : t.lineStrong;
    if (look_.selected || staged) border = t.accent;
    painter->setPen(QPen(border, 1, place_.owns && !staged ? Qt::SolidLine : Qt::DashLine));
    painter->setBrush(look_.selected ? t.surface3 : t.surface0);
    painter->drawRoundedRect(place_.rect.adjusted(0.5, 0.5, -0.5, -0.5), space::kRadius,
                             space::kRadius);
    if (option->exposedRect.intersects(place_.header())) paintHeader(*painter);
}

void PartitionFrameItem::paintHeader(QPainter& painter) const
{
    const Tokens& t = style_.tokens();
    QRectF line = place_.header().adjusted(space::kInCard, space::kUnit, -space::kInCard, 0);
    line.setHeight(20);
    const QRectF below = line.translated(0, line.height() - 1);
    if (place_.owns) {
        for (const double x : {0.0, 4.0})
            for (const double y : {5.0, 9.0, 13.0})
                painter.fillRect(QRectF(line.left() + x, line.top() + y, 2, 2), t.textFaint);
        line.setLeft(line.left() + space::kBetweenCards);
    }
    const QString title = partitionTitle(*style_.cluster, key_.partition);
    painter.setFont(style_.strong);
    painter.setPen(t.text);
    painter.drawText(line, Qt::AlignVCenter, title);
    line.setLeft(line.left() + painter.fontMetrics().horizontalAdvance(title) + space::kUnit);
    painter.setFont(style_.label);
    const bool calm = partition_.state == PartitionState::kRunning && !look_.drafted;
    const bool isWrong =
        needsAction(partition_) || (calm && place_.owns && recoversSlowly(style_, key_.partition));
    painter.setPen(isWrong ? t.failed : calm ? t.textSoft : t.accent);
    paintElided(painter, line, stateText(), Qt::AlignRight);
    QStringList parts = details();
    const auto text = [&parts] { return parts.join(QStringLiteral(" \u00B7 ")); };
    while (parts.size() > 1 && painter.fontMetrics().horizontalAdvance(text()) > below.width())
        parts.removeLast();
    painter.setPen(partition_.problem.empty() ? t.textSoft : t.failed);
    paintElided(painter, below, text(), Qt::AlignLeft);
}

}  // namespace foreshard::ui
