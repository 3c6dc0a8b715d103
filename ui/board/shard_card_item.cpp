#include "ui/board/shard_card_item.h"

#include "ui/board/board_choice.h"
#include "ui/board/board_layout.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QPainter>
#include <QPixmapCache>

#include <algorithm>
#include <array>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr int kRing = space::kFocusRing;
constexpr double kHeadHeight = 26;
constexpr double kFigureHeight = 16;
constexpr double kSparklineWidthMin = 24;

struct CardFrame {
    QPen border;
    QColor fill;
    QColor hatch;
    QColor edge;
};

void drawCardFrame(QPainter& painter, const QRectF& rect, const CardFrame& frame)
{
    painter.setPen(Qt::NoPen);
    for (const QBrush& brush : {QBrush(frame.fill), QBrush(frame.hatch, Qt::BDiagPattern)}) {
        painter.setBrush(brush);
        painter.drawRoundedRect(rect, space::kRadius, space::kRadius);
    }
    painter.setClipRect(QRectF(0, 0, space::kClassBar, rect.height()));
    painter.setBrush(frame.edge);
    painter.drawRoundedRect(rect, space::kRadius, space::kRadius);
    painter.setClipping(false);
    painter.setPen(frame.border);
    painter.setBrush(Qt::NoBrush);
    painter.drawRoundedRect(rect.adjusted(0.5, 0.5, -0.5, -0.5), space::kRadius, space::kRadius);
}

// A load class is no fault, so the classes differ in strength, not in signal colours.
QColor classEdge(const Tokens& tokens, LoadClass loadClass)
{
    constexpr std::array kStrength = {0.2F, 0.55F, 1.0F};
    return withAlpha(tokens.accent, kStrength.at(static_cast<std::size_t>(loadClass)));
}

}  // namespace

void ShardCardItem::show(const ShardSnapshot& shard)
{
    const bool news = shard.state != shard_.state || shard.node != shard_.node;
    shard_ = shard;
    if (news || style_.isTurnOf(shard.node)) update();
}

void ShardCardItem::setLook(const Look& look)
{
    if (look == look_) return;
    look_ = look;
    setOpacity(look.lifted ? 0.45 : 1.0);
    update();
}

void ShardCardItem::setSize(QSizeF size)
{
    if (size == size_) return;
    prepareGeometryChange();
    size_ = size;
}

QRectF ShardCardItem::boundingRect() const
{
    return QRectF(QPointF(0, 0), size_).adjusted(-kRing, -kRing, kRing, kRing);
}

QString ShardCardItem::problemText() const
{
    if (!style_.live()) return {};
    if (shard_.state == ShardState::kUnowned) return shardStateText(shard_.state);
    if (shard_.predicted > kOneNode) return QObject::tr("needs a split");
    // A partition recovers as a whole, so its frame and not each of its cards reports that.
    const bool isSlow = !shard_.promiseKept && style_.cluster->partitions.empty();
    return isSlow && !style_.forecast ? QObject::tr("recovery at risk") : QString();
}

double ShardCardItem::shareOfLoad() const
{
    double load = look_.folded.empty() ? busyLoadOf(shard_) : 0;
    for (const ShardId id : look_.folded)
        if (const ShardSnapshot* shard = itemWithId(style_.cluster->shards, id))
            load += busyLoadOf(*shard);
    return style_.totalLoad > 0 ? std::min(1.0, load / style_.totalLoad) : 0;
}

// A large share matters only while records queue up.
bool ShardCardItem::isHot() const
{
    constexpr double kHotShare = 0.4;
    constexpr std::int64_t kQueuedMs = 1000;
    return style_.live() && !style_.forecast && !style_.stages.isEmpty() && look_.folded.empty()
           && style_.cluster->flow.inputLagMs >= kQueuedMs && shareOfLoad() >= kHotShare;
}

QString ShardCardItem::numberText() const
{
    return look_.folded.empty() ? shardNumber(*style_.cluster, shard_.id)
                                : QStringLiteral("\u00D7%1").arg(look_.folded.size());
}

QString ShardCardItem::stateText() const
{
    if (const auto target = look_.moving ? look_.moving : look_.requested)
        return QObject::tr("moving \u2192 %1").arg(nodeName(*style_.cluster, *target));
    if (look_.drafted)
        return QObject::tr("draft \u2192 %1").arg(nodeName(*style_.cluster, *look_.drafted));
    if (!style_.live()) return sightShardText(style_.sight);
    return shard_.state == ShardState::kLive ? QString() : shardStateText(shard_.state);
}

QString ShardCardItem::spokenText() const
{
    QString name = shardName(*style_.cluster, shard_.id);
    if (!look_.folded.empty())
        return QObject::tr("%1 shards of stage %2 on %3, with %4 of the load. Select to unfold")
            .arg(look_.folded.size())
            .arg(style_.stages.value(shard_.stage), nodeName(*style_.cluster, shard_.node),
                 formatPercent(clampPpm(shareOfLoad() * kOneNode)));
    if (!style_.stages.isEmpty())
        name = QObject::tr("%1 of stage %2").arg(name, style_.stages.value(shard_.stage));
    const QString node = nodeName(*style_.cluster, shard_.node);
    if (!style_.live()) return QStringLiteral("%1, %2, %3").arg(name, node, stateText());
    const QString state = stateText().isEmpty() ? shardStateText(shard_.state) : stateText();
    QStringList parts{
        style_.forecast
            ? QObject::tr("%1 on %2, forecast load %3, %4")
                  .arg(name, node, formatPercent(shard_.predicted), state)
            : QObject::tr("%1 on %2, %3, load %4, checkpoint every %5, %6")
                  .arg(name, node, QObject::tr(nameOf(shard_.loadClass)),
                       formatPercent(shard_.actual), formatInterval(shard_.intervalMs), state),
        problemText()};
    if (shard_.hasStandby)
        parts.append(QObject::tr("standby on %1").arg(nodeName(*style_.cluster, shard_.standby)));
    parts.removeAll(QString());
    return parts.join(QStringLiteral(", "));
}

BoardFigure ShardCardItem::mainFigure() const
{
    if (style_.forecast) return {QObject::tr("Forecast"), formatPercent(shard_.predicted)};
    if (style_.metric == ShardMetric::kLoad && style_.live() && !style_.stages.isEmpty())
        return {QObject::tr("Share of load"),
                QStringLiteral("%1 %").arg(std::lround(100 * shareOfLoad()))};
    const LoadSample* newest = style_.live() ? style_.newestOf(shard_.id) : nullptr;
    return {style_.metric == ShardMetric::kRecovery ? QObject::tr("Recovery")
                                                    : metricTitle(style_.metric),
            newest == nullptr ? unknownText()
                              : metricText(style_.metric, metricOf(style_.metric, *newest))};
}

std::vector<BoardFigure> ShardCardItem::figures() const
{
    if (style_.forecast)
        return {mainFigure(),
                {QObject::tr("Low (p10)"), formatPercent(shard_.predictedP10)},
                {QObject::tr("High (p90)"), formatPercent(shard_.predictedP90)}};
    const bool estimated = style_.live() && shard_.recoveryEstimateMs > 0;
    const bool standby = style_.live() && shard_.hasStandby && shard_.standbyReady;
    return {
        mainFigure(),
        {isPinned(shard_) ? QObject::tr("Pinned interval") : QObject::tr("Checkpoint every"),
         formatInterval(shard_.intervalMs)},
        {standby ? QObject::tr("Standby failover") : QObject::tr("Recovery"),
         estimated ? formatMillis(static_cast<double>(shard_.recoveryEstimateMs)) : unknownText()},
        {QObject::tr("Buffered"), formatBytes(shard_.bufferedBytes)}};
}

void ShardCardItem::paint(QPainter* painter, const QStyleOptionGraphicsItem* /*option*/,
                          QWidget* /*widget*/)
{
    paintFrame(*painter);
    const double left = space::kClassBar + space::kInCard;
    const QRectF inside(left, 0, size_.width() - left - space::kInCard, size_.height());
    if (inside.height() <= space::kRowHeight) return paintRow(*painter, inside);
    if (!style_.cluster->partitions.empty()) return paintCompact(*painter, inside);
    paintHead(*painter, QRectF(left, space::kUnit, inside.width(), kHeadHeight - space::kUnit));
    std::vector<BoardFigure> shown = figures();
    const double room = inside.height() - kHeadHeight - 6;
    // The least important figure gives way to the sparkline.
    if (room < 6 * kFigureHeight) shown.resize(3);
    const double spare = room - static_cast<double>(shown.size()) * kFigureHeight;
    QRectF line(left, kHeadHeight, inside.width(), kFigureHeight);
    const QRectF between = paintFigure(*painter, line, shown.front(), style_.tokens());
    paintSparkline(*painter, spare < kFigureHeight
                                 ? between
                                 : QRectF(left, line.bottom(), line.width(), spare - space::kUnit));
    line.translate(0, spare);
    for (std::size_t i = 1; i < shown.size(); ++i) {
        line.translate(0, kFigureHeight);
        paintFigure(*painter, line, shown[i], style_.tokens());
    }
}

// The stage, the number with the main figure, and as many further figures as there is room for.
void ShardCardItem::paintCompact(QPainter& painter, const QRectF& inside) const
{
    const Tokens& t = style_.tokens();
    QRectF line(inside.left(), space::kUnit, inside.width(), kFigureHeight);
    std::vector<BoardFigure> shown = figures();
    painter.setFont(style_.label);
    painter.setPen(t.text);
    if (style_.stages.isEmpty()) {
        painter.drawText(line, Qt::AlignVCenter, shardName(*style_.cluster, shard_.id));
    } else {
        paintStage(painter, line);
        shown.front().label = numberText();
    }
    if (!style_.forecast)
        shown[1].label = isPinned(shard_) ? QObject::tr("Pinned") : QObject::tr("Interval");
    line.translate(0, kFigureHeight);
    const QString note = stateText().isEmpty() ? problemText() : stateText();
    if (!stateText().isEmpty()) shown.front().value.clear();
    if (note.isEmpty() && !style_.forecast && inside.height() < 3 * kFigureHeight)
        shown.front().label += QStringLiteral("  \u21BB ") + shown[1].value;
    QRectF rest = paintFigure(painter, line, shown.front(), t);
    if (note.isEmpty()) {
        paintSparkline(painter, rest.adjusted(0, 2, 0, -2));
    } else {
        if (!stateText().isEmpty()) rest.setRight(line.right());
        painter.setPen(note == problemText() ? t.failed : t.accent);
        paintElided(painter, rest, note, Qt::AlignRight);
    }
    for (std::size_t i = 1; i < shown.size() && line.bottom() + kFigureHeight < inside.height();
         ++i) {
        line.translate(0, kFigureHeight);
        paintFigure(painter, line, shown[i], t);
    }
}

void ShardCardItem::paintRow(QPainter& painter, const QRectF& line) const
{
    const Tokens& t = style_.tokens();
    const bool isFramed = !style_.cluster->partitions.empty();
    const QString number = numberText();
    painter.setFont(style_.label);
    painter.setPen(problemText().isEmpty() ? t.text : t.failed);
    painter.drawText(line, Qt::AlignLeft | Qt::AlignVCenter, number);
    const QFontMetrics metrics = painter.fontMetrics();
    const double idWidth = isFramed ? metrics.horizontalAdvance(number) + space::kInCard : 34;
    QRectF rest = line.adjusted(idWidth, space::kUnit, 0, -space::kUnit);
    BoardFigure figure = mainFigure();
    const QString state = stateText();
    if (!style_.stages.isEmpty()) {
        const double needed =
            metrics.horizontalAdvance(state.isEmpty() ? figure.value : state) + space::kUnit;
        const double kept = isFramed ? needed : rest.width() / 2;
        paintStage(painter, line.adjusted(idWidth, 0, -kept, 0));
        rest.setLeft(rest.right() - kept);
        figure.label.clear();
    }
    if (!state.isEmpty()) {
        painter.setPen(style_.live() ? t.accent : t.textSoft);
        painter.drawText(rest, Qt::AlignRight | Qt::AlignVCenter, state);
        return;
    }
    paintSparkline(painter, paintFigure(painter, rest, figure, t));
}

void ShardCardItem::paintStage(QPainter& painter, const QRectF& room) const
{
    QString title = style_.stages.value(shard_.stage);
    // "revenue: join" keeps its view only if the job has several, and there is room.
    const auto views = std::ranges::count_if(style_.cluster->stages,
                                             [](auto& stage) { return !stage.output.empty(); });
    if (views == 1 || painter.fontMetrics().horizontalAdvance(title) > room.width())
        title = title.section(QStringLiteral(": "), -1);
    painter.setPen(style_.tokens().text);
    paintElided(painter, room, title, Qt::AlignLeft);
}

// Antialiased rounded shapes are expensive, and most frames look alike: each look is drawn once.
void ShardCardItem::paintFrame(QPainter& painter) const
{
    const Tokens& t = style_.tokens();
    CardFrame frame{QPen(look_.selected ? t.accent : t.line),
                    look_.selected ? t.surface3 : t.surface2, Qt::transparent,
                    style_.live() ? classEdge(t, shard_.loadClass) : t.lineStrong};
    if (style_.forecast) frame.edge = t.predicted;
    if (!problemText().isEmpty() || isHot()) frame.edge = t.failed;
    if (isHot()) frame.border = QPen(t.failed);
    if (look_.requested || look_.drafted) frame.border = QPen(t.accent, 1, Qt::DashLine);
    if (look_.focused) frame.border = QPen(t.accent, space::kFocusRing);
    if (look_.requested || (style_.live() && shard_.state != ShardState::kLive))
        frame.hatch = withAlpha(look_.requested || look_.moving ? t.accent : t.textFaint, 0.22F);
    const double ratio = painter.device()->devicePixelRatioF();
    const QString key = QString::asprintf(
        "card %g %g %g %x %d %d %x %x %x", size_.width(), size_.height(), ratio,
        frame.border.color().rgba(), frame.border.width(), static_cast<int>(frame.border.style()),
        frame.fill.rgba(), frame.hatch.rgba(), frame.edge.rgba());
    QPixmap picture;
    if (!QPixmapCache::find(key, &picture)) {
        picture = QPixmap(boundingRect().size().toSize() * ratio);
        picture.setDevicePixelRatio(ratio);
        picture.fill(Qt::transparent);
        QPainter once(&picture);
        once.setRenderHint(QPainter::Antialiasing);
        once.translate(kRing, kRing);
        drawCardFrame(once, QRectF(QPointF(0, 0), size_), frame);
        once.end();
        QPixmapCache::insert(key, picture);
    }
    painter.drawPixmap(QPointF(-kRing, -kRing), picture);
}

void ShardCardItem::paintHead(QPainter& painter, const QRectF& line) const
{
    const Tokens& t = style_.tokens();
    QString note = stateText();
    QColor ink = style_.live() ? t.accent : t.textSoft;
    if (note.isEmpty() || note == problemText()) {
        note = problemText();
        ink = t.failed;
    }
    if (note.isEmpty() && !style_.forecast) {
        note = loadClassText(shard_.loadClass);
        if (style_.stages.isEmpty()) note = QObject::tr("Class %1").arg(note);
        ink = t.textSoft;
    }
    painter.setFont(style_.title);
    painter.setPen(t.text);
    painter.drawText(line, Qt::AlignLeft | Qt::AlignVCenter, numberText());
    painter.setFont(style_.label);
    painter.setPen(ink);
    painter.drawText(line, Qt::AlignRight | Qt::AlignVCenter, note);
    if (style_.stages.isEmpty()) return;
    const int idWidth = QFontMetrics(style_.title).horizontalAdvance(numberText());
    paintStage(painter,
               line.adjusted(idWidth + space::kInCard, 0,
                             -painter.fontMetrics().horizontalAdvance(note) - space::kUnit, 0));
}

// The median and the band from p10 to p90, as shares of one node.
void ShardCardItem::paintForecastBar(QPainter& painter, const QRectF& rect) const
{
    const auto span = [&rect](Ppm from, Ppm to, double height) {
        const auto x = [&rect](Ppm load) {
            return rect.width() * std::min(load, kOneNode) / kOneNode;
        };
        return QRectF(rect.left() + x(from), rect.center().y() - height / 2, x(to) - x(from),
                      height);
    };
    const Tokens& t = style_.tokens();
    painter.fillRect(span(0, kOneNode, space::kUnit), t.grid());
    painter.fillRect(span(shard_.predictedP10, shard_.predictedP90, space::kBetweenCards), t.band);
    painter.fillRect(span(0, shard_.predicted, space::kUnit), t.predicted);
}

void ShardCardItem::paintSparkline(QPainter& painter, const QRectF& rect) const
{
    if (rect.width() < kSparklineWidthMin) return;
    if (style_.forecast) return paintForecastBar(painter, rect);
    const Tokens& t = style_.tokens();
    painter.fillRect(QRectF(rect.left(), rect.bottom() - 1, rect.width(), 1), t.grid());
    const auto& samples = style_.history.samples(shard_.id);
    constexpr std::size_t kShown = BoardStyle::kSparklineSamples;
    const std::size_t size = style_.countOf(samples);
    const std::size_t bucket = rect.width() < 150 ? 4 : 2;
    QPolygonF actual;
    QPolygonF predicted;
    for (std::size_t i = size - std::min(size, kShown); i < size; i += bucket) {
        const std::size_t end = std::min(i + bucket, size);
        double sum = 0;
        double sumPredicted = 0;
        for (std::size_t j = i; j < end; ++j) {
            sum += metricOf(style_.metric, samples[j]);
            sumPredicted += samples[j].predicted;
        }
        const auto pointOf = [&](double total) {
            const double share = total / static_cast<double>(end - i) / style_.scaleEnd;
            return QPointF(rect.right() - rect.width() * static_cast<double>(size - end) / kShown,
                           rect.bottom() - 1 - std::min(1.0, share) * (rect.height() - 2));
        };
        actual.append(pointOf(sum));
        predicted.append(pointOf(sumPredicted));
    }
    // Cosmetic pens: wide pens on long polylines are slow at a screen scale of 2.
    painter.setPen(QPen(t.actual, 0));
    painter.drawPolyline(actual);
    if (style_.metric != ShardMetric::kLoad) return;  // nothing else is forecast
    painter.setPen(QPen(t.predicted, 0, Qt::DashLine));
    painter.drawPolyline(predicted);
}

}  // namespace foreshard::ui
