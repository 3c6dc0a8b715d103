#include "ui/bridge/commands/checkpoint_effect.h"

#include "ui/bridge/future_texts.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {

RecoveryParts recoveryPartsOf(const ClusterSnapshot& now)
{
    // A node's shards recover in turn, so the first one waits only for the restore and its replay.
    std::map<NodeId, double> firstMs;
    std::int64_t longestMs = 0;
    for (const ShardSnapshot& shard : now.shards) {
        if (shard.standbyReady) continue;
        const double replayMs =
            static_cast<double>(shard.bufferedRecords) * shard.nanosPerRecord / 1e6;
        const double ms = static_cast<double>(shard.recoveryEstimateMs) - replayMs;
        double& first = firstMs.try_emplace(shard.node, ms).first->second;
        first = std::min(first, ms);
        longestMs = std::max(longestMs, shard.recoveryEstimateMs);
    }
    double restoreMs = 0;
    for (const auto& [node, ms] : firstMs)
        restoreMs = std::max(restoreMs, ms);
    std::int64_t failoverMs = 0;
    for (const PartitionSnapshot& partition : now.partitions)
        failoverMs = std::max(failoverMs, partition.recoveryEstimateMs - longestMs);
    const auto rounded = [](double ms) { return 10 * std::int64_t{clampPpm(ms / 10)}; };
    return {rounded(restoreMs + static_cast<double>(failoverMs)),
            rounded(now.intervalGain.replayMs), rounded(now.intervalGain.singleReplayMs)};
}

QString checkpointRateText(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    // Longer intervals would make the count depend on when it is taken.
    constexpr WallMillis kPeriodMs = 10'000;
    if (now.intervalGain.checkpointsPerSecond > 0
        && std::ranges::any_of(now.shards, [](auto& one) { return one.intervalMs > kPeriodMs; }))
        return estimateText(tenthsText(now.intervalGain.checkpointsPerSecond));
    const auto& samples = history.cluster();
    for (WallMillis spanMs = 2 * kPeriodMs; spanMs > 0; spanMs -= kPeriodMs) {
        const auto first =
            std::ranges::lower_bound(samples, now.wallMs - spanMs, {}, &ClusterSample::wallMs);
        if (first == samples.end() || now.wallMs - first->wallMs < spanMs * 9 / 10
            || first->checkpoints > now.checkpointCount)
            continue;
        return tenthsText(1000 * static_cast<double>(now.checkpointCount - first->checkpoints)
                          / static_cast<double>(now.wallMs - first->wallMs));
    }
    return now.intervalGain.checkpointsPerSecond > 0
               ? estimateText(tenthsText(now.intervalGain.checkpointsPerSecond))
               : unknownText();
}

QString sameIntervalText(const ClusterSnapshot& now)
{
    const auto hasIt = [&now](const ShardSnapshot& one) {
        return one.intervalMs == now.intervalGain.singleIntervalMs;
    };
    if (now.shards.empty() || !std::ranges::all_of(now.shards, hasIt)) return {};
    return QObject::tr("All shards have an interval of %1, so separate intervals save nothing now.")
        .arg(formatInterval(now.shards.front().intervalMs));
}

QString checkpointEffectText(const ClusterSnapshot& now, const SnapshotHistory& history)
{
    const IntervalGain& gain = now.intervalGain;
    if (!gain.isKnown()) return {};
    if (QString same = sameIntervalText(now); !same.isEmpty()) return same;
    const RecoveryParts parts = recoveryPartsOf(now);
    const auto side = [&](const QString& rate, double bytesPerSecond, std::int64_t replayMs) {
        const QString written = estimateText(formatByteRate(bytesPerSecond));
        return QObject::tr("%1 checkpoints/s, %2, recovery %3")
            .arg(rate, written,
                 estimateText(formatMillis(static_cast<double>(parts.restoreMs + replayMs))));
    };
    return QObject::tr("This job: %1. With one interval of %2: %3.")
        .arg(side(checkpointRateText(now, history), gain.bytesPerSecond, parts.replayMs),
             formatMillis(gain.singleIntervalMs),
             side(estimateText(tenthsText(gain.singleCheckpointsPerSecond)),
                  gain.singleBytesPerSecond, parts.fixedReplayMs));
}

std::optional<HealthPart> checkpointStormOf(const ClusterSnapshot& now)
{
    constexpr std::uint32_t kShortMs = 200;
    constexpr double kIdleLoad = 0.05 * kOneNode;
    constexpr double kStormPerSecond = 20;
    std::map<NodeId, double> loads;
    for (const ShardSnapshot& shard : now.shards)
        loads[shard.node] += static_cast<double>(shard.actual) + shard.waiting;
    double perSecond = 0;
    Target target{.page = QStringLiteral("timeline")};
    for (const ShardSnapshot& shard : now.shards) {
        const bool isPlanned = shard.intervalCode == IntervalCode::kRecoveryTarget
                               || shard.intervalCode == IntervalCode::kRecoveryTargetMissed;
        if (!isPlanned || shard.intervalMs > kShortMs || loads[shard.node] >= kIdleLoad) continue;
        perSecond += std::min(shard.recordsPerSecond, 1000.0 / std::max(shard.intervalMs, 1U));
        target.shard = shard.id;
    }
    if (perSecond < kStormPerSecond) return std::nullopt;
    return HealthPart{
        QObject::tr("%1 checkpoints/s at low load").arg(std::lround(perSecond)),
        HealthTone::kHigh,
        true,
        target,
        QStringLiteral("checkpoint-storm"),
        QObject::tr("The intervals are set for far more load than arrives, or the recovery target "
                    "is too short. Explain (Y) shows which. If this lasts, raise the target or "
                    "choose a fixed interval under Interval policy.")};
}

}  // namespace foreshard::ui
