#include "ui/window/sample_texts.h"

#include "ui/bridge/shard_names.h"

namespace foreshard::ui {
namespace {

SampleCaption recoveryCaption(const DrillSnapshot& drill, std::int64_t targetMs)
{
    if (!drill.over)
        return {QObject::tr("4 of 4: Recover from a failure"),
                QObject::tr("The shards load their checkpoints, and replay the rows after them.")};
    const QString title =
        drill.totalMs <= targetMs
            ? QObject::tr("4 of 4: Recovered in %1, within the target of %2")
            : QObject::tr("4 of 4: Recovered in %1, which misses the target of %2");
    return {title.arg(formatMillis(static_cast<double>(drill.totalMs)), formatSpan(targetMs)),
            QObject::tr("Busy shards had recent checkpoints, and quiet shards had few rows to "
                        "replay. The page Checkpoints shows each shard's recovery.")};
}

}  // namespace

SampleCaption sampleCaption(const SampleState& state, const ClusterSnapshot& now)
{
    if (state.step == SampleStep::kEnded)
        return {QObject::tr("The sample has ended"),
                QObject::tr("No more orders arrive. Play it again, or write a job of your own.")};
    const auto hot = std::ranges::find(now.shards, state.hot, &ShardSnapshot::id);
    const std::int64_t targetMs = now.policy.backWithinMs;
    if (state.step == SampleStep::kFailure && !now.drills.empty())
        return recoveryCaption(now.drills.back(), targetMs);
    if (state.step == SampleStep::kStarting || hot == now.shards.end())
        return {
            QObject::tr("Starting the sample"),
            QObject::tr("A SQL job scores generated orders for fraud, shop by shop. Two shops have "
                        "nearly all orders.")};
    const QString shard = shardName(now, hot->id);
    const QString place = nodeName(now, hot->node);
    const QString interval = formatInterval(hot->intervalMs);
    const QString longest =
        formatInterval(std::ranges::max(now.shards, {}, &ShardSnapshot::intervalMs).intervalMs);
    const QString lag = formatAge(now.flow.lagMs);
    if (state.step == SampleStep::kCalm && interval == longest)
        return {QObject::tr("1 of 4: Each shard has its own checkpoint interval"),
                QObject::tr("After a failure, a shard replays its rows since its last checkpoint. "
                            "At this load, even busy %1 can wait %2 and recover within %3.")
                    .arg(shard, interval, formatSpan(targetMs))};
    if (state.step == SampleStep::kCalm)
        return {
            QObject::tr("1 of 4: Each shard has its own checkpoint interval"),
            QObject::tr("After a failure, a shard replays its rows since its last checkpoint. To "
                        "recover within %1, busy %2 takes one every %3. A quiet shard has little to"
                        " replay, and waits up to %4.")
                .arg(formatSpan(targetMs), shard, interval, longest)};
    if (state.step == SampleStep::kForecast)
        return {
            QObject::tr("2 of 4: A burst is forecast in %1 s").arg(state.secondsLeft),
            QObject::tr("The shop has announced a sale. More rows take longer to replay, so the "
                        "interval of %1 has already gone from %2 to %3. Quiet shards still wait up "
                        "to %4.")
                .arg(shard, formatInterval(state.calmIntervalMs), interval, longest)};
    const bool isMoving =
        std::ranges::any_of(now.moves, [](const MoveSnapshot& move) { return !isOver(move.phase); })
        || std::ranges::any_of(now.plans, [](const PlanSnapshot& plan) { return plan.left > 0; });
    if (state.step == SampleStep::kBurst && isMoving)
        return {QObject::tr("3 of 4: The shard is moving while the job runs"),
                QObject::tr("The lag is %1.").arg(lag)};
    if (state.step == SampleStep::kBurst)
        return {
            QObject::tr("3 of 4: Drag %1 to another column").arg(shard),
            QObject::tr("%1 has both busy shops, and the lag is %2. To keep its replay short, %3 "
                        "takes a checkpoint every %4; quiet shards wait up to %5.")
                .arg(place, lag, shard, interval, longest)};
    if (state.step == SampleStep::kRelief)
        return {QObject::tr("3 of 4: The shard has moved while the job ran"),
                QObject::tr("The lag was %1 at its highest, and is now %2.")
                    .arg(formatAge(state.peakLagMs), lag)};
    return {QObject::tr("4 of 4: Recover from a failure"),
            QObject::tr("The sale is over, and the lag has gone from %1 to %2. Now kill %3, which "
                        "has %4. The intervals were chosen so that it recovers within %5.")
                .arg(formatAge(state.peakLagMs), lag, place, shard, formatSpan(targetMs))};
}

}  // namespace foreshard::ui
