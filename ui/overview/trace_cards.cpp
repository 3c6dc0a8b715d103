#include "ui/overview/trace_cards.h"

#include "ui/bridge/shard_names.h"
#include "ui/bridge/stage_names.h"

namespace foreshard::ui {
namespace {

const ShardSnapshot* shardOfStep(const TraceStep& step, const ClusterSnapshot& now)
{
    const auto found = std::ranges::find(now.shards, step.shard, &ShardSnapshot::id);
    return found == now.shards.end() ? nullptr : &*found;
}

// Since the search.
bool hasStoppedWaiting(const TraceStep& step, const ClusterSnapshot& now)
{
    return step.fate == RowFate::kWaiting && step.stage > 0 && step.stage <= now.stages.size()
           && now.stages[step.stage - 1].watermarkMs >= step.dueMs;
}

// A stage's watermark can trail that of the source, for example by one window after a join.
QString waitText(const TraceStep& step, const ClusterSnapshot& now)
{
    QString text =
        QObject::tr("Waits until the watermark reaches %1 UTC.").arg(formatEventTime(step.dueMs));
    if (step.stage == 0 || step.stage > now.stages.size()) return text;
    const std::int64_t watermarkMs = now.stages[step.stage - 1].watermarkMs;
    if (watermarkMs < kNoTime / 2) return text;
    return text + u' ' + QObject::tr("At this stage it is %1.").arg(formatEventTime(watermarkMs));
}

QString fateText(const TraceStep& step, const ClusterSnapshot& now)
{
    if (hasStoppedWaiting(step, now))
        return QObject::tr("The watermark has released the row since this search.");
    switch (step.fate) {
        case RowFate::kPassed:
            break;
        case RowFate::kWaiting:
            return waitText(step, now);
        case RowFate::kLate:
            return QObject::tr("Dropped: the row arrived after its window had closed.");
        case RowFate::kFiltered:
            return QObject::tr("Filtered out.");
        case RowFate::kRejected:
            return QObject::tr("Rejected");
        case RowFate::kNoPartner:
            return QObject::tr("No retained row of the other side matches.");
        case RowFate::kNotArrived:
            return QObject::tr(
                "The row has not reached this stage: it was filtered out, changed no result, or is "
                "on its way.");
        case RowFate::kNotRetained:
            return QObject::tr(
                "The earlier row was not found. Retention or a rescale may have removed it.");
    }
    return {};
}

// "buffer box 0, frame 12 → shard 2.3 on m1 → checkpoint 40"
QString storageText(const TraceStep& step, const ClusterSnapshot& now)
{
    const ShardSnapshot* const shard = shardOfStep(step, now);
    const QString name = shardName(now, step.shard);
    CheckpointId checkpoint = step.checkpoint;
    if (checkpoint.value == 0 && shard != nullptr && shard->hasCheckpoint
        && shard->lastCheckpoint.n >= step.frame)
        checkpoint = shard->lastCheckpoint.id;
    QStringList parts{
        step.isFromLog ? QObject::tr("partition log, frame %1").arg(formatCount(step.frame))
                       : QObject::tr("buffer box %1, frame %2")
                             .arg(step.box.value)
                             .arg(formatCount(step.frame)),
        shard == nullptr ? name : QObject::tr("%1 on %2").arg(name, nodeName(now, shard->node))};
    if (checkpoint.value != 0)
        parts << QObject::tr("checkpoint %1").arg(checkpoint.value);
    else if (shard != nullptr)
        parts << QObject::tr("no checkpoint yet");
    return parts.join(QStringLiteral(" \u2192 "));
}

TraceCard cardOfStep(const TraceStep& step, const ClusterSnapshot& now)
{
    constexpr int kRowLengthMax = 200;
    TraceCard made{{}, step.inputs, step.shard, step.partition, step.shard != kNoShard};
    JobStage& card = made.card;
    card.title = step.table.empty() ? QObject::tr("Source") : plainText(step.table, 40);
    if (!step.place.empty())
        card.title += QStringLiteral(": ") + engineText(step.place, kRowLengthMax);
    if (step.stage > 0) card.title = stageNamesOf(now).value(step.stage);
    for (const std::string& row : step.rows)
        card.details << plainText(row, kRowLengthMax);
    if (made.isReached) {
        card.details << storageText(step, now);
        card.state = step.stage == 0 ? QObject::tr("record %1").arg(formatOffset(step.offset))
                                     : formatTime(step.wallMs);
    }
    if (step.alike > step.rows.size())
        card.state = QObject::tr("one of %1 retained rows").arg(formatCount(step.alike));
    if (step.fate != RowFate::kPassed)
        card.details << QStringLiteral("\u25B3 ") + fateText(step, now);
    card.failed = step.fate == RowFate::kLate || step.fate == RowFate::kRejected;
    return made;
}

// `stage` is null in a job made of flags.
TraceCard cardOfOutput(const TraceStep& step, const StageSnapshot* stage,
                       const ClusterSnapshot& now)
{
    TraceCard made;
    made.isReached = step.fate == RowFate::kPassed;
    JobStage& card = made.card;
    card.title = stage == nullptr
                     ? QObject::tr("Results")
                     : (stage->materialized ? QObject::tr("View %1") : QObject::tr("Table %1"))
                           .arg(plainText(stage->output, 40));
    if (!step.output.empty()) card.details << plainText(step.output);
    if (!made.isReached && !hasStoppedWaiting(step, now)) card.state = QObject::tr("not reached");
    if (!made.isReached || now.sink.uri.empty()
        || (stage != nullptr && !writesToSink(*stage, now.sink)))
        return made;
    // The output of a window belongs to a later frame.
    const ShardSnapshot* const shard = shardOfStep(step, now);
    card.details << plainText(now.sink.uri) + QStringLiteral(": ")
                        + (shard != nullptr && shard->delivered >= step.frame
                               ? QObject::tr(
                                   "the sink has confirmed the shard's outputs up to this frame")
                               : QObject::tr("delivery to the sink is not known"));
    return made;
}

void assignLevels(std::vector<TraceCard>& cards)
{
    int least = 0;
    for (std::size_t i = 0; i < cards.size(); ++i) {
        for (const std::uint32_t input : cards[i].inputs) {
            if (input < i)
                cards[i].level = cards[input].level + 1;
            else
                cards.at(input).level = cards[i].level - 1;
        }
        least = std::min(least, cards[i].level);
    }
    for (TraceCard& card : cards)
        card.level -= least;
}

}  // namespace

std::vector<TraceCard> traceCardsOf(const std::vector<TraceStep>& steps, const ClusterSnapshot& now)
{
    std::vector<TraceCard> cards;
    cards.reserve(2 * steps.size());
    for (const TraceStep& step : steps)
        cards.push_back(cardOfStep(step, now));
    for (std::uint32_t i = 0; i < steps.size(); ++i) {
        const std::uint32_t number = steps[i].stage;
        const StageSnapshot* const stage =
            number > 0 && number <= now.stages.size() ? &now.stages[number - 1] : nullptr;
        if (stage == nullptr ? now.stages.empty() : !stage->output.empty())
            cards.emplace_back(cardOfOutput(steps[i], stage, now)).inputs = {i};
    }
    assignLevels(cards);
    return cards;
}

}  // namespace foreshard::ui
