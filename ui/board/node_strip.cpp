#include "ui/board/node_strip.h"

#include "ui/board/board_items.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QMouseEvent>
#include <QPainter>

#include <algorithm>

namespace foreshard::ui {
namespace {

constexpr double kGap = 4;
constexpr double kNamed = 64;  // a narrower tile has only its number

}  // namespace

NodeStrip::NodeStrip(const Theme& theme, QWidget* parent) : QWidget(parent), theme_(theme)
{
    setAccessibleName(tr("All columns"));
    setToolTip(tr("Click a name to see its shards, or drop shards on it"));
    connect(&theme_, &Theme::changed, this, qOverload<>(&QWidget::update));
}

void NodeStrip::show(const ClusterSnapshot& snapshot)
{
    nodes_ = snapshot.nodes;
    names_.clear();
    for (NodeSnapshot& node : nodes_) {
        node.load /= capacityOf(snapshot, node.id) / kOneNode;
        names_.push_back(nodeName(snapshot, node.id));
    }
    update();
}

void NodeStrip::setTarget(std::optional<NodeId> target)
{
    if (target == target_) return;
    target_ = target;
    update();
}

QRectF NodeStrip::tile(std::size_t index) const
{
    const auto count = static_cast<double>(std::max<std::size_t>(1, nodes_.size()));
    const double pitch = (width() - 2.0 * space::kAroundPanel + kGap) / count;
    return {space::kAroundPanel + static_cast<double>(index) * pitch, kGap, pitch - kGap,
            height() - 2 * kGap};
}

QRectF NodeStrip::tileOf(NodeId node) const
{
    for (std::size_t i = 0; i < nodes_.size(); ++i)
        if (nodes_[i].id == node) return tile(i);
    return {};
}

std::optional<NodeId> NodeStrip::nodeAt(QPointF at) const
{
    for (std::size_t i = 0; i < nodes_.size(); ++i)
        if (tile(i).adjusted(-kGap / 2, 0, kGap / 2, 0).contains(at)) return nodes_[i].id;
    return std::nullopt;
}

void NodeStrip::mousePressEvent(QMouseEvent* event)
{
    if (const auto node = nodeAt(event->position())) Q_EMIT nodePressed(*node);
}

void NodeStrip::paintEvent(QPaintEvent*)
{
    QPainter painter(this);
    painter.setRenderHint(QPainter::Antialiasing);
    const Tokens& t = theme_.tokens();
    painter.fillRect(rect(), t.surface0);
    painter.setFont(theme_.label());
    const double numberWidth = painter.fontMetrics().horizontalAdvance(
                                   QString::number(nodes_.empty() ? 0 : nodes_.back().id.value))
                               + space::kInCard;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
        const NodeSnapshot& node = nodes_[i];
        const QRectF place = tile(i);
        const bool target = node.id == target_;
        painter.setPen(QPen(target ? t.accent : t.line, target ? 2 : 1));
        painter.setBrush(t.surface1);
        painter.drawRoundedRect(place, 3, 3);
        QRectF bar = place.adjusted(3, place.height() - 6, -3, -3);
        bar.setWidth(bar.width() * std::clamp(node.load / static_cast<double>(kOneNode), 0.0, 1.0));
        painter.fillRect(bar, nodeLoadColour(t, node.load, t.textSoft));
        painter.setPen(node.state == NodeState::kDead ? t.failed : t.text);
        // Where numbers would touch each other, some are left out.
        const auto every = static_cast<std::size_t>(numberWidth / std::max(1.0, place.width())) + 1;
        if (i % every != 0 && !target && node.state != NodeState::kDead) continue;
        painter.drawText(
            place.adjusted(0, 0, 0, -4), Qt::AlignCenter,
            place.width() >= kNamed ? names_[i] : QString::number(node.id.value));
    }
}

}  // namespace foreshard::ui
