#include "ui/timeline/timeline_painter.h"

#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"
#include "ui/models/checkpoint_status.h"
#include "ui/theme/formatting.h"
#include "ui/timeline/lane_figures.h"
#include "ui/timeline/timeline_glyphs.h"

#include <QPainter>
#include <QPainterPath>

#include <algorithm>

namespace foreshard::ui {

namespace {

constexpr double kFullShare = 0.66;  // of a lane's height
constexpr double kDeltaShare = 0.36;
constexpr double kTickPixels = 110;
constexpr double kIntervalBottomMs = 50;
constexpr double kIntervalTopMs = 600'000;
constexpr double kMarkRow = timeline_size::kRuler - timeline_size::kTimes;
constexpr double kLaneGap = 4;
constexpr double kRecoveryPixels = 3;  // at least
constexpr double kStepPixels = 3;      // shorter steps of the interval line are merged

QColor faded(QColor colour, float alpha)
{
    colour.setAlphaF(alpha);
    return colour;
}

WallRange shownRange(const TimelineCoordinates& time)
{
    return {std::llround(time.startMs()), std::llround(time.endMs())};
}

// The shared axis ends at seconds; the timeline zooms in further.
std::vector<TimeTick> rulerTicks(const TimelineCoordinates& time)
{
    const double step = time.tickStepMs(kTickPixels);
    const WallRange range = shownRange(time);
    if (step >= 1'000) return timeTicks(range, time.width());
    std::vector<TimeTick> ticks;
    for (WallMillis at = std::llround(time.firstTickMs(step)); at < range.toMs;
         at += std::llround(step))
        ticks.push_back({at, formatTime(at)});
    return ticks;
}

// What the labels say besides a shard's number and interval.
enum class LaneNote : std::uint8_t {
    kLoad,
    kStage,
    kMachine
};

LaneNote laneNoteOf(const TimelineState& state)
{
    const TimelineOrder order = state.arrangement.order;
    if (!state.newest->stages.empty() && order != TimelineOrder::kStage) return LaneNote::kStage;
    const bool names = !state.newest->machines.empty() && order != TimelineOrder::kNode;
    return names ? LaneNote::kMachine : LaneNote::kLoad;
}

QString laneStageName(const QStringList& stages, std::uint32_t stage)
{
    if (stages.isEmpty()) return QObject::tr("all operators");
    return stages.value(stage, QObject::tr("earlier stage %1").arg(stage));
}

// A stage's title that does not fit loses the name of its view first.
void drawElided(QPainter& painter, const QRectF& box, QString text)
{
    const qsizetype colon = text.indexOf(QStringLiteral(": "));
    if (colon >= 0 && painter.fontMetrics().horizontalAdvance(text) > box.width())
        text.remove(0, colon + 2);
    painter.drawText(box, Qt::AlignLeft | Qt::AlignVCenter,
                     painter.fontMetrics().elidedText(text, Qt::ElideMiddle, qRound(box.width())));
}

// From the lane's newest checkpoint until now.
QRectF replayStrip(const TimelineLane& lane, const QRectF& box, const TimelineCoordinates& time,
                   double nowMs)
{
    QRectF strip = box.adjusted(0, box.height() - kLaneGap, 0, -1);
    if (!lane.bars.empty())
        strip.setLeft(box.left() + std::max(0.0, time.toX(barStartMs(lane.bars.back()))));
    strip.setRight(box.left() + time.toX(nowMs));
    return strip;
}

double barHeight(bool full, const QRectF& lane)
{
    return std::round(lane.height() * (full ? kFullShare : kDeltaShare));
}

}  // namespace

TimelinePainter::TimelinePainter(const Theme& theme, const TimelineScene& scene,
                                 const TimelineCoordinates& time, const TimelineState& state)
    : theme_(theme),
      tokens_(theme.tokens()),
      scene_(scene),
      time_(time),
      state_(state),
      labelFont_(theme.label()),
      monoFont_(theme.mono()),
      stages_(stageNamesAt(*state.newest, std::llround(time.endMs()))),
      ticks_(rulerTicks(time))
{
}

QRectF TimelinePainter::strip() const
{
    return {double{timeline_size::kLabels}, double{timeline_size::kRuler},
            static_cast<double>(state_.size.width() - timeline_size::kLabels),
            static_cast<double>(state_.size.height() - timeline_size::kRuler)};
}

double TimelinePainter::rowTop(std::size_t row) const
{
    return timeline_size::kRuler + static_cast<double>(row) * state_.laneHeight - state_.scrollY;
}

void TimelinePainter::paint(QPainter& painter)
{
    painter.fillRect(QRectF{QPointF{}, state_.size}, tokens_.surface1);
    painter.save();
    painter.setClipRect(QRectF{0, strip().top(), strip().right(), strip().height()});
    paintGrid(painter);
    paintLanes(painter);
    painter.setClipRect(strip());
    paintArea(painter);
    painter.restore();
    paintMarks(painter);
    paintRuler(painter);
    paintCursor(painter);
}

void TimelinePainter::paintGrid(QPainter& painter)
{
    const QRectF area = strip();
    for (const TimeTick& tick : ticks_) {
        const double x = std::round(time_.toX(static_cast<double>(tick.atMs)));
        if (x < 0) continue;
        painter.fillRect(QRectF{area.left() + x, area.top(), 1, area.height()}, tokens_.grid());
    }
}

void TimelinePainter::paintLanes(QPainter& painter)
{
    const QRectF area = strip();
    std::vector<std::pair<const TimelineLane*, QRectF>> shown;
    for (std::size_t i = 0; i < state_.rows.size(); ++i) {
        const double top = rowTop(i);
        if (top + state_.laneHeight < area.top()) continue;
        if (top > area.bottom()) break;
        const QRectF row{0, top, area.right(), double(state_.laneHeight)};
        if (const auto lane = state_.rows[i].lane) {
            paintLane(painter, scene_.lanes()[*lane], row);
            shown.emplace_back(&scene_.lanes()[*lane], row.adjusted(area.left(), 0, 0, -1));
        } else {
            paintHeadline(painter, state_.rows[i], row);
        }
    }
    // An outage hides the interval lines, but not the marks of moves and retained checkpoints.
    painter.save();
    painter.setClipRect(area);
    paintOutages(painter, theme_, area, shownRange(time_), state_.outages);
    painter.restore();
    for (const auto& [lane, box] : shown) {
        painter.save();
        painter.setClipRect(box, Qt::IntersectClip);
        paintMoves(painter, *lane, box);
        paintSavepoints(painter, *lane, box);
        paintRestorable(painter, *lane, box);
        paintIdleNote(painter, *lane, box);
        paintSelection(painter, *lane, box);
        painter.restore();
    }
    painter.fillRect(QRectF{area.left() - 1, area.top(), 1, area.height()}, tokens_.line);
}

void TimelinePainter::paintLane(QPainter& painter, const TimelineLane& lane, const QRectF& row)
{
    if (state_.lane == lane.shard) {
        painter.fillRect(row, faded(tokens_.surface3, 0.7F));
        if (state_.focused) painter.fillRect(QRectF{0, row.top(), 2, row.height()}, tokens_.accent);
    }
    painter.fillRect(QRectF{0, row.bottom() - 1, row.width(), 1}, tokens_.grid());
    const QRectF box{strip().left(), row.top(), strip().width(), row.height() - 1};
    painter.save();
    painter.setClipRect(box, Qt::IntersectClip);
    if (lane.bufferedRecords > 0 && state_.live && state_.sight == EngineSight::kLive)
        painter.fillRect(replayStrip(lane, box, time_, scene_.lastMs()),
                         faded(tokens_.predicted, 0.6F));
    paintBars(painter, lane, box);
    paintSteps(painter, lane, box);
    paintRecoveries(painter, lane, box);
    painter.restore();
    paintLabel(painter, lane, {0, row.top(), timeline_size::kNameColumns, row.height() - 1});
    if (state_.sight != EngineSight::kLive || !lane.state) return;
    painter.setPen(tokens_.textSoft);
    drawLaneFigures(painter, row, formatPercent(lane.predicted), formatCount(lane.bufferedRecords));
}

void TimelinePainter::paintHeadline(QPainter& painter, const TimelineRow& head, const QRectF& row)
{
    painter.fillRect(row, tokens_.surface2);
    painter.fillRect(QRectF{0, row.bottom() - 1, row.width(), 1}, tokens_.line);
    painter.setFont(labelFont_);
    painter.setPen(tokens_.textSoft);
    const QRectF label =
        drawGroupFigures(painter, {8, row.top(), strip().left() - 16, row.height()}, scene_, head,
                         state_.sight == EngineSight::kLive);
    painter.setPen(tokens_.text);
    const QString name = state_.arrangement.order == TimelineOrder::kStage
                             ? laneStageName(stages_, head.group)
                             : nodeName(*state_.newest, NodeId{head.group});
    drawElided(painter, label, head.folded ? QStringLiteral("\u25B8") : QStringLiteral("\u25BE"));
    drawElided(painter, label.adjusted(11, 0, 0, 0), name);
    if (!head.folded) return;
    const QRectF box = row.adjusted(strip().left(), 0, 0, -1);
    const double bottom = box.bottom() - kLaneGap;
    double x = box.left();
    for (const FoldedPixel& pixel : foldedPixels(scene_, head, time_)) {
        if (pixel.recovers)
            painter.fillRect(QRectF{x, box.top() + 3, 1, box.height() - 7},
                             faded(tokens_.predicted, 0.4F));
        const double height = barHeight(pixel.full, box);
        if (pixel.saves) painter.fillRect(QRectF{x, bottom - height, 1, height}, tokens_.textSoft);
        x += 1;
    }
}

void TimelinePainter::paintArea(QPainter& painter)
{
    if (!state_.area) return;
    const QRectF all = strip();
    const double left = all.left() + time_.toX(state_.area->fromMs);
    const double right = all.left() + time_.toX(state_.area->toMs);
    const double top = rowTop(state_.area->firstRow);
    const QRectF box{left, top, std::max(1.0, right - left),
                     rowTop(state_.area->lastRow + 1) - top - 1};
    painter.fillRect(box, faded(tokens_.accent, 0.14F));
    painter.setPen(QPen{tokens_.accent, 1});
    painter.setBrush(Qt::NoBrush);
    painter.drawRect(box);
}

void TimelinePainter::paintLabel(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    painter.setFont(monoFont_);
    painter.setPen(tokens_.text);
    painter.drawText(QRectF{0, box.top(), 48, box.height()}, Qt::AlignRight | Qt::AlignVCenter,
                     shardNumber(*state_.newest, lane.shard));
    painter.setFont(labelFont_);
    painter.setPen(tokens_.textSoft);
    const bool known = state_.sight == EngineSight::kLive;
    const QString interval = known && !lane.state ? QString() : formatInterval(lane.intervalMs);
    QRectF room = box.adjusted(58, 0, -8, 0);
    painter.drawText(room, Qt::AlignRight | Qt::AlignVCenter, interval);
    room.setRight(room.right() - painter.fontMetrics().horizontalAdvance(interval) - 6);
    const LaneNote note = laneNoteOf(state_);
    if (known && lane.state != ShardState::kLive) {
        if (lane.state) painter.setPen(tokens_.accent);
        return drawElided(painter, room,
                          lane.state ? shardStateText(*lane.state) : QObject::tr("no data"));
    }
    drawElided(painter, room,
               note == LaneNote::kStage     ? laneStageName(stages_, lane.stage)
               : note == LaneNote::kMachine ? nodeName(*state_.newest, lane.node)
               : known                      ? loadClassText(lane.loadClass)
                                            : sightShardText(state_.sight));
}

void TimelinePainter::paintSteps(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    const auto& steps = lane.steps;
    auto at =
        std::upper_bound(steps.begin(), steps.end(), time_.startMs(),
                         [](double time, const IntervalStep& step) { return time < step.timeMs; });
    if (at != steps.begin()) --at;
    const double lastX = time_.toX(std::min(scene_.lastMs(), time_.endMs()));
    const auto yOf = [&](std::uint32_t intervalMs) {
        const double share =
            std::log(std::clamp<double>(intervalMs, kIntervalBottomMs, kIntervalTopMs)
                     / kIntervalBottomMs)
            / std::log(kIntervalTopMs / kIntervalBottomMs);
        return std::round(box.bottom() - kLaneGap - share * (box.height() - 2 * kLaneGap));
    };
    double drawnX = -1;
    double previousY = -1;
    for (; at != steps.end() && at->timeMs <= time_.endMs(); ++at) {
        const bool last = std::next(at) == steps.end();
        const double x0 = drawnX >= 0 ? drawnX : std::max(0.0, time_.toX(at->timeMs));
        const double x1 = last ? lastX : std::min(lastX, time_.toX(std::next(at)->timeMs));
        if (!last && x1 - x0 < kStepPixels && drawnX >= 0) continue;
        drawnX = x1;
        const QColor& ink = tokens_.loadLow;
        const double thickness = at->loadClass == LoadClass::kHigh ? 2 : 1;
        const double y = yOf(at->intervalMs);
        painter.fillRect(QRectF{box.left() + x0, y, std::max(1.0, x1 - x0), thickness}, ink);
        if (previousY >= 0 && previousY != y)
            painter.fillRect(QRectF{box.left() + std::round(x0), std::min(y, previousY), 1,
                                    std::abs(y - previousY) + 1},
                             ink);
        previousY = y;
    }
}

void TimelinePainter::paintBars(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    boxes_.clear();
    visibleBoxes(lane, time_, boxes_);
    const double bottom = box.bottom() - kLaneGap;
    const QColor ink = deletedBarInk(tokens_);
    for (const TimelineBox& bar : boxes_) {
        // Checkpoints that are too close to tell apart form a low band, which hides no line.
        const double height = bar.bars > 1 ? barHeight(false, box) / 2 : barHeight(bar.full, box);
        const double x0 = box.left() + bar.x0;
        if (bar.xMid <= bar.x0 && bar.x1 - bar.x0 <= 1) {  // too narrow for phases
            painter.fillRect(QRectF{x0, bottom - height, 1, height}, ink);
            continue;
        }
        const double snapshot = std::max(1.0, bar.xMid - bar.x0);
        painter.fillRect(QRectF{x0, bottom - height, snapshot, height}, ink);
        painter.fillRect(QRectF{x0 + snapshot, bottom - height,
                                std::max(0.0, bar.x1 - bar.x0 - snapshot), height},
                         faded(ink, 0.45F));
    }
}

void TimelinePainter::paintRestorable(QPainter& painter, const TimelineLane& lane,
                                      const QRectF& box)
{
    constexpr double kMarkPixels = 4;
    const std::vector<CheckpointId>& ids = restorableOf(lane.shard, *state_.newest);
    double freeUntil = time_.width() + kMarkPixels;
    std::size_t left = ids.size();
    for (auto bar = lane.bars.rbegin(); bar != lane.bars.rend() && left > 0; ++bar) {
        if (!std::ranges::binary_search(ids, bar->id)) continue;
        --left;
        if (checkpointStatus(*bar, *state_.newest) != CheckpointStatus::kRestorable) continue;
        const double x = std::round(time_.toX(barStartMs(*bar)));
        if (x > freeUntil || x < -kMarkPixels) continue;
        freeUntil = x - kMarkPixels;
        paintRestorableMark(painter, {box.left() + x, box.bottom() - kLaneGap},
                            barHeight(bar->kind == CheckpointKind::kFull, box), tokens_);
    }
}

void TimelinePainter::paintSavepoints(QPainter& painter, const TimelineLane& lane,
                                      const QRectF& box)
{
    const QFontMetricsF metrics{labelFont_};
    const std::vector<SavepointSnapshot>& all = state_.newest->savepoints;
    double freeUntil = box.right();
    for (auto one = all.rbegin(); one != all.rend(); ++one) {
        if (one->checkpoint.shard != lane.shard || one->state != SavepointState::kRestorable)
            continue;
        const double x = box.left() + std::round(time_.toX(barStartMs(one->checkpoint)));
        if (x < box.left() || x > box.right()) continue;
        const QString name = plainText(one->name, 24);
        const QRectF label{x + kSavepointFlagWidth, box.top(), metrics.horizontalAdvance(name) + 6,
                           metrics.height()};
        if (label.right() < freeUntil) {
            painter.fillRect(label, tokens_.surface2);
            painter.setFont(labelFont_);
            painter.setPen(tokens_.text);
            painter.drawText(label, Qt::AlignCenter, name);
        }
        paintSavepointMark(painter, {x, box.bottom() - kLaneGap}, box.height() - kLaneGap - 1,
                           tokens_);
        freeUntil = std::min(freeUntil, x);
    }
}

void TimelinePainter::paintIdleNote(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    const CheckpointInfo* bar = barBeforeView(lane, time_);
    if (bar == nullptr) return;
    const QString text = QStringLiteral("\u25C2 ")
                         + QObject::tr("Latest checkpoint: %1, %2")
                               .arg(momentText(bar->wallMs, state_.newest->wallMs),
                                    checkpointStatusText(checkpointStatus(*bar, *state_.newest)));
    const QRectF label{box.left() + 4, box.top() + 5,
                       QFontMetricsF{labelFont_}.horizontalAdvance(text) + 12, box.height() - 8};
    painter.fillRect(label, tokens_.surface2);
    painter.setFont(labelFont_);
    const bool chosen = state_.lane == lane.shard && state_.selected == bar->id;
    painter.setPen(chosen ? tokens_.accent : tokens_.textSoft);
    painter.drawText(label, Qt::AlignCenter, text);
}

void TimelinePainter::paintSelection(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    const double bottom = box.bottom() - kLaneGap;
    if (state_.selected.value == 0 || state_.lane != lane.shard) return;
    const auto* chosen = neighbour(lane, state_.selected, 0, state_.selectedMs);
    if (chosen == nullptr || chosen->id != state_.selected) return;
    const double x0 = time_.toX(barStartMs(*chosen));
    const double width = std::max(3.0, time_.toX(barEndMs(*chosen)) - x0);
    painter.setPen(QPen{tokens_.accent, 2});
    painter.setBrush(Qt::NoBrush);
    const double height = std::round(box.height() * kFullShare);
    painter.drawRect(QRectF{box.left() + x0 - 2, bottom - height - 2, width + 4, height + 4});
}

bool TimelinePainter::coversMark(const TimelineLane& lane, const QRectF& label) const
{
    const double fromMs = time_.toTime(label.left() - strip().left());
    const double toMs = time_.toTime(label.right() - strip().left());
    return std::any_of(std::ranges::lower_bound(lane.bars, fromMs, {}, barStartMs),
                       std::ranges::upper_bound(lane.bars, toMs, {}, barStartMs),
                       [this](const CheckpointInfo& bar) {
                           return checkpointStatus(bar, *state_.newest)
                                  > CheckpointStatus::kDeleted;
                       });
}

void TimelinePainter::paintRecoveries(QPainter& painter, const TimelineLane& lane,
                                      const QRectF& box)
{
    // A bar as high as the lane, as long as the shard was away: until its node's death was known,
    // until its state was loaded, until the records behind it were applied again. How long that was
    // stands in it, or beside it when it is too short.
    painter.setFont(labelFont_);
    const QFontMetricsF metrics{labelFont_};
    double labelledUntil = 0;
    for (const RecoverySnapshot& recovery : lane.recoveries) {
        const auto endMs = static_cast<double>(recovery.wallMs);
        const QString total = formatMillis(static_cast<double>(recovery.totalMs));
        const double words = metrics.horizontalAdvance(total) + 8;
        const double width = std::max(
            kRecoveryPixels, time_.toX(endMs) - time_.toX(endMs - double(recovery.totalMs)));
        const double x0 = time_.toX(endMs) - width;
        if (x0 + width + words < 0 || x0 > time_.width()) continue;
        const auto all = static_cast<double>(std::max<std::int64_t>(1, recovery.totalMs));
        const QRectF bar{box.left() + x0, box.top() + 3, width, box.height() - 7};
        const double load = width * static_cast<double>(recovery.detectMs) / all;
        const double replay = width * (1 - static_cast<double>(recovery.replayMs) / all);
        const bool within = words <= width;
        const bool room = x0 < words;  // otherwise on the left, away from newer checkpoints
        const QRectF label = within ? QRectF{bar.left(), bar.top(), words, bar.height()}
                                    : QRectF{room ? bar.right() : bar.left() - words, bar.top(),
                                             words, bar.height()};
        const bool labelled = label.left() >= labelledUntil
                              && recovery.cause != RestoreCause::kStart && !coversMark(lane, label);
        painter.fillRect(labelled ? bar.united(label) : bar, tokens_.surface2);
        painter.fillRect(QRectF{bar.left(), bar.top(), load, bar.height()},
                         faded(tokens_.textSoft, within ? 0.35F : 0.8F));
        painter.fillRect(
            QRectF{bar.left() + load, bar.top(), std::max(0.0, replay - load), bar.height()},
            faded(tokens_.predicted, within ? 0.25F : 0.6F));
        painter.fillRect(QRectF{bar.left() + replay, bar.top(), width - replay, bar.height()},
                         faded(tokens_.predicted, within ? 0.5F : 1.0F));
        if (!labelled) continue;
        labelledUntil = label.right();
        painter.setPen(tokens_.text);
        painter.drawText(label, Qt::AlignCenter, total);
    }
}

void TimelinePainter::paintMoves(QPainter& painter, const TimelineLane& lane, const QRectF& box)
{
    painter.setRenderHint(QPainter::Antialiasing);
    for (const MoveSnapshot& move : lane.moves) {
        const double x0 = time_.toX(static_cast<double>(move.startedWallMs));
        const double x1 = time_.toX(static_cast<double>(move.startedWallMs + move.pauseMs));
        if (x1 < -6 || x0 > time_.width() + 6) continue;
        const QPointF at{box.left() + x0, box.top() + 6};
        const bool failed = move.phase == MovePhase::kFailed;
        const QColor& ink = failed ? tokens_.failed : tokens_.accent;
        painter.fillRect(QRectF{at.x(), at.y() - 1, std::max(0.0, x1 - x0), 2}, ink);
        QPainterPath diamond{at + QPointF{0, -5}};
        diamond.lineTo(at + QPointF{5, 0});
        diamond.lineTo(at + QPointF{0, 5});
        diamond.lineTo(at + QPointF{-5, 0});
        diamond.closeSubpath();
        if (move.phase == MovePhase::kDone)
            painter.fillPath(diamond, ink);
        else
            painter.strokePath(diamond, QPen{ink, 1.5});
    }
    painter.setRenderHint(QPainter::Antialiasing, false);
}

void TimelinePainter::paintMarks(QPainter& painter)
{
    const QRectF area = strip();
    painter.save();
    painter.setClipRect(area);
    const auto xOf = [&](WallMillis at) {
        const double x = std::clamp(time_.toX(static_cast<double>(at)), -2.0, area.width() + 2);
        return area.left() + std::round(x);
    };
    for (const ClusterMark& mark : state_.marks) {
        if (mark.kind > MarkKind::kElection) continue;  // the others do not concern all lanes
        const QColor ink = inkOf(mark.kind, tokens_);
        const double x = xOf(mark.time.fromMs);
        painter.fillRect(QRectF{x, area.top(), xOf(mark.time.toMs) - x, area.height()},
                         faded(ink, 0.1F));
        painter.setPen(QPen{ink, 1, Qt::DashLine});
        painter.drawLine(QPointF{x + 0.5, area.top()}, QPointF{x + 0.5, area.bottom()});
    }
    painter.restore();
}

void TimelinePainter::paintRuler(QPainter& painter)
{
    const QRectF area = strip();
    painter.setFont(labelFont_);
    painter.setPen(tokens_.textSoft);
    const QRectF titles{58, area.top() - 20, timeline_size::kNameColumns - 66, 20};
    const LaneNote note = laneNoteOf(state_);
    painter.drawText(QRectF{0, titles.top(), 48, 20}, Qt::AlignRight | Qt::AlignVCenter,
                     QObject::tr("Shard"));
    drawElided(painter, titles,
               note == LaneNote::kStage     ? QObject::tr("Stage")
               : note == LaneNote::kMachine ? QObject::tr("Machine")
                                            : QObject::tr("Load"));
    painter.drawText(titles, Qt::AlignRight | Qt::AlignVCenter, QObject::tr("Interval"));
    drawLaneFigures(painter, titles, QObject::tr("Forecast"), QObject::tr("Replay"));
    painter.drawText(QRectF{8, timeline_size::kTimes, area.left() - 16, 36}, Qt::TextWordWrap,
                     QObject::tr("Failures, elections, moves, savepoints and versions"));
    painter.save();
    painter.setClipRect(QRectF{area.left(), 0, area.width(), area.top()});
    const QFontMetricsF metrics{labelFont_};
    for (const auto& [atMs, word] : ticks_) {
        const double x = area.left() + std::round(time_.toX(static_cast<double>(atMs)));
        painter.fillRect(QRectF{x, area.top() - kMarkRow - 8, 1, 8}, tokens_.lineStrong);
        const QRectF taken{x + 4, 0, metrics.horizontalAdvance(word), area.top()};
        if (taken.right() > area.right() || taken.intersects(cursorFlag())) continue;
        painter.drawText(QRectF{x + 4, 0, kTickPixels, area.top() - kMarkRow},
                         Qt::AlignLeft | Qt::AlignVCenter, word);
    }
    painter.restore();
    painter.fillRect(QRectF{0, area.top() - 1, area.right(), 1}, tokens_.lineStrong);
}

QRectF TimelinePainter::cursorFlag() const
{
    if (!state_.cursorX) return {};
    const QRectF area = strip();
    const double width =
        QFontMetricsF{labelFont_}.horizontalAdvance(QStringLiteral("00:00:00.000")) + 12;
    const double left = area.left() + std::round(*state_.cursorX) - width / 2;
    return {std::clamp(left, area.left(), area.right() - width), 4, width,
            area.top() - kMarkRow - 8};
}

void TimelinePainter::paintCursor(QPainter& painter)
{
    const QRectF area = strip();
    const double newest = area.left() + std::round(time_.toX(scene_.lastMs()));
    if (state_.live && newest < area.right())
        painter.fillRect(QRectF{newest, area.top(), 1, area.height()}, tokens_.accent);
    if (state_.shownMs > 0) {
        const double shown = std::round(time_.toX(state_.shownMs));
        if (shown >= 0 && shown < area.width())
            painter.fillRect(QRectF{area.left() + shown - 1, area.top(), 2, area.height()},
                             tokens_.accent);
    }
    if (!state_.cursorX) return;
    const double x = area.left() + std::round(*state_.cursorX);
    painter.fillRect(QRectF{x, area.top(), 1, area.height()}, faded(tokens_.text, 0.45F));
    painter.setFont(labelFont_);
    const QString word = formatTime(static_cast<WallMillis>(time_.toTime(*state_.cursorX)));
    const QRectF flag = cursorFlag();
    painter.fillRect(flag, tokens_.surface3);
    painter.setPen(tokens_.text);
    painter.drawText(flag, Qt::AlignCenter, word);
}

}  // namespace foreshard::ui
