#include "ui/board/board_items.h"

#include "ui/board/board_layout.h"
#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>
#include <QPainter>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

QString tr(const char* text) { return QCoreApplication::translate("board", text); }

}  // namespace

void BoardStyle::refresh()
{
    body = theme.body();
    label = theme.label();
    title = theme.title();
    mono = theme.mono();
    strong = label;
    strong.setWeight(QFont::DemiBold);
}

std::size_t BoardStyle::countOf(const std::deque<LoadSample>& samples) const
{
    const auto last = std::find_if(samples.rbegin(), samples.rend(),
                                   [this](const LoadSample& one) { return one.wallMs <= until; });
    return static_cast<std::size_t>(samples.rend() - last);
}

const LoadSample* BoardStyle::newestOf(ShardId shard) const
{
    const auto& samples = history.samples(shard);
    const std::size_t count = countOf(samples);
    return count == 0 ? nullptr : &samples[count - 1];
}

void BoardStyle::fitScale(const ClusterSnapshot& snapshot)
{
    // Neighbouring samples overlap, as each is the mean of a second. Of many shards, fewer
    // samples find the scale as well.
    const std::size_t stride = std::max<std::size_t>(5, snapshot.shards.size() / 50);
    double most = 0;
    for (const auto& shard : snapshot.shards) {
        const auto& samples = history.samples(shard.id);
        const std::size_t end = countOf(samples);
        for (std::size_t i = end - std::min(end, kSparklineSamples); i < end; i += stride) {
            most = std::max(most, metricOf(metric, samples[i]));
            if (metric == ShardMetric::kLoad)
                most = std::max(most, static_cast<double>(samples[i].predicted));
        }
    }
    scaleEnd = metricLeast(metric);
    for (int step = 0; scaleEnd < most; ++step)
        scaleEnd *= step % 3 == 1 ? 2.5 : 2;
}

QRectF paintFigure(QPainter& painter, const QRectF& line, const BoardFigure& figure,
                   const Tokens& tokens)
{
    constexpr int kValueWidthMin = 44;  // so that the room rests while the value changes
    const QFontMetrics metrics = painter.fontMetrics();
    const int value = metrics.horizontalAdvance(figure.value) + space::kUnit;
    const int label = metrics.horizontalAdvance(figure.label);
    const int room = static_cast<int>(line.width()) - value;
    const double base =
        std::round(line.center().y() + (metrics.ascent() - metrics.descent()) / 2.0);
    painter.setPen(tokens.textSoft);
    painter.drawText(
        QPointF(line.left(), base),
        label <= room ? figure.label : metrics.elidedText(figure.label, Qt::ElideRight, room));
    painter.setPen(tokens.text);
    painter.drawText(QPointF(line.right() - value + space::kUnit, base), figure.value);
    return line.adjusted(label + space::kInCard, 0, -std::max(value, kValueWidthMin) - space::kUnit,
                         0);
}

void paintElided(QPainter& painter, const QRectF& line, const QString& text, Qt::Alignment side)
{
    painter.drawText(
        line, static_cast<int>(side | Qt::AlignVCenter),
        painter.fontMetrics().elidedText(text, Qt::ElideRight, static_cast<int>(line.width())));
}

QColor nodeLoadColour(const Tokens& tokens, Ppm load, const QColor& normal)
{
    if (load > kOneNode) return tokens.failed;
    return load >= kTightLoad ? tokens.loadMedium : normal;
}

QColor withAlpha(QColor colour, float alpha)
{
    colour.setAlphaF(alpha);
    return colour;
}

// ---------------------------------------------------------------------------------- column

namespace {

// "b, rack-2"; empty for a node of the engine's own process.
QString placeText(const NodePlace& place)
{
    constexpr int kNameMax = 40;
    const QString host = plainText(place.host, kNameMax);
    if (host.isEmpty() || place.zone.empty()) return host;
    return host + QStringLiteral(", ") + plainText(place.zone, kNameMax);
}

Ppm shareOfCapacity(Ppm load, Ppm capacity)
{
    return clampPpm(static_cast<double>(load) * kOneNode / capacity);
}

}  // namespace

void NodeColumnItem::show(const NodeSnapshot& node)
{
    const bool changes = node.state != node_.state || node.cordoned != node_.cordoned;
    node_ = node;
    if (!changes && !style_.cluster->partitions.empty() && !style_.isTurnOf(node.id)) return;
    // What lies below the head would be drawn again with it.
    changes ? update() : update(QRectF(0, 0, size_.width(), BoardLayout::kHeaderHeight - 8));
}

void NodeColumnItem::setSize(QSizeF size)
{
    if (size == size_) return;
    prepareGeometryChange();
    size_ = size;
}

void NodeColumnItem::setSelected(bool selected)
{
    if (selected == selected_) return;
    selected_ = selected;
    update();
}

void NodeColumnItem::setPreview(std::optional<NodeChange> change, Ppm scale, bool target,
                                bool possible)
{
    const bool outline = target != target_ || possible != possible_;
    scale_ = scale;
    change_ = change;
    target_ = target;
    possible_ = possible;
    outline ? update() : update(QRectF(0, 0, size_.width(), BoardLayout::kHeaderHeight - 8));
}

void NodeColumnItem::paint(QPainter* painter, const QStyleOptionGraphicsItem*, QWidget*)
{
    const Tokens& t = style_.tokens();
    painter->setRenderHint(QPainter::Antialiasing);
    const bool dead = style_.live() && node_.state == NodeState::kDead;
    QColor border = dead ? t.failed : t.line;
    if (style_.forecast) border = t.predicted;
    if (selected_) border = t.accent;
    if (target_) border = possible_ ? t.accent : t.failed;
    painter->setPen(QPen(border, target_ ? space::kFocusRing : 1,
                         (target_ && possible_) || style_.forecast ? Qt::DashLine : Qt::SolidLine));
    painter->setBrush(target_ && possible_ ? t.surface3 : t.surface1);
    const double inset = target_ ? 1 : 0.5;
    painter->drawRoundedRect(boundingRect().adjusted(inset, inset, -inset, -inset), space::kRadius,
                             space::kRadius);
    if (dead)
        painter->fillRect(boundingRect().adjusted(1, BoardLayout::kHeaderHeight - 8, -1, -1),
                          QBrush(withAlpha(t.failed, 0.3F), Qt::BDiagPattern));
    const double pad = space::kBetweenCards;
    const QRectF line(pad, 8, size_.width() - 2 * pad, 20);
    painter->setFont(style_.title);
    painter->setPen(dead ? t.failed : t.text);
    const QString name = painter->fontMetrics().elidedText(
        nodeName(*style_.cluster, node_.id), Qt::ElideMiddle, static_cast<int>(line.width() * 0.6));
    painter->drawText(line, Qt::AlignLeft | Qt::AlignVCenter, name);
    const double nameWidth = QFontMetricsF(style_.title).horizontalAdvance(name);
    painter->setFont(style_.label);
    painter->setPen(t.textSoft);
    const QRectF beside = line.adjusted(nameWidth + 8, 0, 0, 0);
    QString words = node_.shards == 1 ? tr("1 shard") : tr("%1 shards").arg(node_.shards);
    const auto isElsewhere = [this](const NodeSnapshot& one) { return one.place != node_.place; };
    if (const QString place = placeText(node_.place);
        !place.isEmpty() && std::ranges::any_of(style_.cluster->nodes, isElsewhere)) {
        // Where there is no room for both, the cards tell how many they are.
        const QFontMetricsF metrics(style_.label);
        const double room = beside.width() - metrics.horizontalAdvance(stateText()) - 8;
        words = place + QStringLiteral(" \u00B7 ") + words;
        if (metrics.horizontalAdvance(words) > room)
            words = metrics.elidedText(place, Qt::ElideRight, room);
    }
    painter->drawText(beside, Qt::AlignLeft | Qt::AlignVCenter, words);
    painter->setPen(dead ? t.failed : t.textSoft);
    if (style_.live()) {
        painter->drawText(line, Qt::AlignRight | Qt::AlignVCenter, stateText());
        if (dead && !style_.cluster->machines.empty())
            return paintElided(*painter, QRectF(pad, 34, line.width(), 18),
                               tr("The machine does not respond"), Qt::AlignLeft);
        if (change_) return paintChange(*painter, QRectF(pad, 32, line.width(), 16));
        paintBar(*painter, QRectF(pad, 34, line.width(), 6));
    } else {
        // Without a running engine there is no load to draw: the longer state text takes the bar's
        // place.
        painter->drawText(QRectF(pad, 28, line.width(), 18), Qt::AlignLeft | Qt::AlignVCenter,
                          stateText());
    }
    paintFigures(*painter, QRectF(pad, 46, line.width(), 18));
}

QString NodeColumnItem::stateText() const
{
    if (!style_.live()) return QStringLiteral("\u25CC ") + sightNodeText(style_.sight);
    const QString state = nodeStateText(node_.state);
    const bool leads = std::ranges::any_of(style_.cluster->machines, [this](const auto& machine) {
        return machine.leads && machine.node == node_.id.value;
    });
    switch (node_.state) {
        case NodeState::kUp:
            return node_.cordoned ? tr("cordoned") : leads ? tr("%1, leader").arg(state) : state;
        case NodeState::kDead:
            return QStringLiteral("\u2715 ") + state;
        case NodeState::kStarting:
            return QStringLiteral("\u25CC ") + state;
    }
    return state;
}

QString NodeColumnItem::spokenText() const
{
    QStringList words{nodeName(*style_.cluster, node_.id), placeText(node_.place), stateText()};
    words.removeAll(QString());
    const QString head = words.join(QStringLiteral(", "));
    if (!style_.live()) return head;
    if (change_)
        return tr("%1, load %2 before the change, %3 after")
            .arg(head, formatPercent(change_->before), formatPercent(change_->after));
    if (style_.forecast)
        return head + QStringLiteral(", ") + tr("forecast %1").arg(formatPercent(node_.predicted));
    return tr("%1, load %2, forecast %3, cpu %4")
        .arg(head, formatPercent(node_.load), formatPercent(node_.predicted),
             formatPercent(node_.cpu));
}

void NodeColumnItem::paintBar(QPainter& painter, const QRectF& rect) const
{
    const Tokens& t = style_.tokens();
    const Ppm capacity = capacityOf(*style_.cluster, node_.id);
    const auto upTo = [&](Ppm share) {
        return rect.width() * std::clamp(static_cast<double>(share) / capacity, 0.0, 1.0);
    };
    painter.setPen(Qt::NoPen);
    painter.setBrush(t.surface3 == t.surface1 ? t.line : t.surface3);
    if (target_) painter.setBrush(t.surface0);
    painter.drawRoundedRect(rect, 3, 3);
    const Ppm load = style_.forecast ? node_.predicted : node_.load;
    painter.setBrush(nodeLoadColour(t, shareOfCapacity(load, capacity),
                                    style_.forecast ? t.predicted : t.textSoft));
    painter.drawRoundedRect(QRectF(rect.topLeft(), QSizeF(upTo(load), rect.height())), 3, 3);
    if (style_.forecast) return;
    // Predicted as a tick, in its own colour everywhere.
    painter.setBrush(t.predicted);
    painter.drawRect(
        QRectF(rect.left() + upTo(node_.predicted) - 1, rect.top() - 3, 2, rect.height() + 6));
}

void NodeColumnItem::paintChange(QPainter& painter, const QRectF& line) const
{
    const Tokens& t = style_.tokens();
    const QRectF second = line.translated(0, line.height());
    const QRectF before =
        paintFigure(painter, line, {tr("Before"), formatPercent(change_->before)}, t);
    const QRectF after =
        paintFigure(painter, second, {tr("After"), formatPercent(change_->after)}, t);
    const double left = std::max(before.left(), after.left());
    const double width = std::min(before.right(), after.right()) - left;
    const Ppm full = change_->capacity;
    const auto bar = [&](const QRectF& row, Ppm load, const QColor& colour) {
        painter.fillRect(QRectF(left, row.center().y() - 4, width * full / scale_, 8), t.grid());
        painter.fillRect(QRectF(left, row.center().y() - 4, width * load / scale_, 8), colour);
    };
    bar(before, change_->before, t.textFaint);
    bar(after, change_->after, nodeLoadColour(t, shareOfCapacity(change_->after, full), t.accent));
    const double capacity = left + width * full / scale_;
    painter.fillRect(QRectF(capacity, line.top() + 1, 1, 2 * line.height() - 2), t.text);
}

void NodeColumnItem::paintFigures(QPainter& painter, const QRectF& rect) const
{
    constexpr double kWidthWithCpu = 280;
    const Tokens& t = style_.tokens();
    painter.setFont(style_.label);
    const auto figure = [&](const QString& label, Ppm value, Qt::Alignment side,
                            const QColor& ink) {
        // Decimals of a nearly idle node would run into the next figure.
        const bool idle = value > 0 && value < kOneNode / 100;
        const QString text = idle ? QStringLiteral("<1 %") : formatPercent(value);
        painter.setPen(ink);
        painter.drawText(rect, static_cast<int>(side | Qt::AlignVCenter),
                         label + u' ' + (style_.live() ? text : unknownText()));
    };
    figure(tr("Forecast"), node_.predicted, style_.forecast ? Qt::AlignLeft : Qt::AlignRight,
           t.predicted);
    if (style_.forecast) return;
    figure(tr("Load"), node_.load, Qt::AlignLeft, t.text);
    // A machine uses more than its node does: see the inspector and the Machines tab.
    if (rect.width() >= kWidthWithCpu && style_.cluster->machines.empty())
        figure(tr("CPU"), node_.cpu, Qt::AlignHCenter, t.textSoft);
}

// ---------------------------------------------------------------------------------- ghost

void GhostCardItem::show(const LoadTransfer& transfer)
{
    transfer_ = transfer;
    update();
}

void GhostCardItem::setSize(QSizeF size)
{
    if (size == size_) return;
    prepareGeometryChange();
    size_ = size;
}

void GhostCardItem::paint(QPainter* painter, const QStyleOptionGraphicsItem*, QWidget*)
{
    const Tokens& t = style_.tokens();
    painter->setPen(QPen(t.accent, 1, Qt::DashLine));
    painter->setBrush(withAlpha(t.accent, 0.12F));
    painter->drawRoundedRect(boundingRect().adjusted(0.5, 0.5, -0.5, -0.5), space::kRadius,
                             space::kRadius);
    QString title = tr("Draft: %1");
    if (transfer_.kind == PlanStepKind::kSplit) title = tr("Split of %1");
    if (transfer_.kind == PlanStepKind::kMerge) title = tr("Merge of %1");
    const QString name = transfer_.partition == kNoPartition
                             ? shardName(*style_.cluster, transfer_.shard)
                             : partitionTitle(transfer_.partition);
    BoardFigure figure{title.arg(name), formatPercent(transfer_.load)};
    QRectF line =
        boundingRect().adjusted(space::kBetweenCards, space::kUnit, -space::kInCard, -space::kUnit);
    painter->setFont(style_.label);
    if (size_.height() > space::kRowHeight) {
        line.setHeight(line.height() / 2);
        painter->drawText(line, Qt::AlignLeft | Qt::AlignVCenter, figure.label);
        line.translate(0, line.height());
        figure.label = tr("Load from %1").arg(nodeName(*style_.cluster, transfer_.from));
    }
    paintFigure(*painter, line, figure, t);
}

GhostItem::GhostItem(const BoardStyle& style) : style_(style)
{
    setZValue(100);
    setVisible(false);
}

void GhostItem::setText(const QString& text, bool possible)
{
    if (text == text_ && possible == possible_) return;
    prepareGeometryChange();
    text_ = text;
    possible_ = possible;
    update();
}

QRectF GhostItem::boundingRect() const
{
    const double width = QFontMetricsF(style_.body).horizontalAdvance(text_) + 32;
    return {0, 0, std::max(static_cast<double>(space::kCardWidth), width), 36};
}

void GhostItem::paint(QPainter* painter, const QStyleOptionGraphicsItem*, QWidget*)
{
    const Tokens& t = style_.tokens();
    painter->setRenderHint(QPainter::Antialiasing);
    painter->setPen(QPen(possible_ ? t.accent : t.failed, 1.5, Qt::DashLine));
    painter->setBrush(withAlpha(t.surface3, 0.94F));
    painter->drawRoundedRect(boundingRect().adjusted(1, 1, -1, -1), space::kRadius, space::kRadius);
    painter->setFont(style_.body);
    painter->setPen(possible_ ? t.text : t.failed);
    painter->drawText(boundingRect().adjusted(12, 0, -8, 0), Qt::AlignVCenter | Qt::AlignLeft,
                      text_);
}

}  // namespace foreshard::ui
