#include "engine/server/report/shard_tables.h"

#include "engine/common/model/plain_text.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/text_line.h"

#include <algorithm>

namespace foreshard {
namespace {

double loadPercent(Ppm load) { return 100 * static_cast<double>(load) / kOneNode; }

std::string standbyOf(const ShardSnapshot& shard)
{
    if (!shard.hasStandby) return {};
    return line("  standby on node %u%s", shard.standby.value,
                shard.standbyReady ? "" : ", catching up");
}

std::string busiestKeyOf(const ShardSnapshot& shard)
{
    constexpr Ppm kWorthAWord = kOneNode / 5;
    if (shard.hottestKey.empty() || shard.hottestShare < kWorthAWord) return {};
    return line("  %.0f %% of its records have key '%s'", loadPercent(shard.hottestShare),
                printable(shard.hottestKey).c_str());
}

int shardWidth(const ClusterSnapshot& s) { return s.partitions.size() > 1 ? 9 : 5; }

}  // namespace

std::string shardLines(const ClusterSnapshot& s)
{
    std::string out =
        line("%*s %5s %6s %-10s %-7s %11s %9s %8s %10s %9s %9s %12s %8s %10s\n", shardWidth(s),
             "shard", "node", "epoch", "state", "class", "predicted", "actual", "rec/s", "kB/s",
             "us/rec", "interval", "buffered", "recovery", "applied");
    if (!s.stages.empty()) out.insert(0, "stage ");
    for (const ShardSnapshot& shard : s.shards) {
        if (!s.stages.empty()) out += line("%5u ", shard.stage);
        const bool measured = shard.recordsApplied > 0;
        const double micros = shard.nanosPerRecord / 1000;
        const std::string cost = measured ? line("%.*f", micros < 100 ? 2 : 0, micros) : "-";
        out += line(
            "%*u %5u %6llu %-10s %-7s %9.3g %% %7.3g %% %8.0f %10.1f %9s %6u ms %9.1f kB "
            "%5lld ms %10llu%s\n",
            shardWidth(s), shard.id.value, shard.node.value,
            static_cast<unsigned long long>(shard.epoch.value), nameOf(shard.state),
            nameOf(shard.loadClass), loadPercent(shard.predicted), loadPercent(shard.actual),
            shard.recordsPerSecond, shard.bytesPerSecond / 1000, cost.c_str(), shard.intervalMs,
            static_cast<double>(shard.bufferedBytes) / 1000.0,
            static_cast<long long>(shard.recoveryEstimateMs),
            static_cast<unsigned long long>(shard.recordsApplied),
            (busiestKeyOf(shard) + standbyOf(shard)).c_str());
    }
    return out;
}

std::string nodeLines(const ClusterSnapshot& s)
{
    std::string out = line("%5s %-9s %6s %8s %8s %9s %10s %11s\n", "node", "state", "shards", "cpu",
                           "load", "waiting", "recovery", "incarnation");
    for (const NodeSnapshot& node : s.nodes) {
        double waiting = 0;
        std::int64_t backMs = 0;  // the last of its shards, if it died now
        for (const ShardSnapshot& shard : s.shards) {
            if (shard.node != node.id) continue;
            waiting += static_cast<double>(shard.waiting) / kOneNode;
            backMs = std::max(backMs, shard.recoveryEstimateMs);
        }
        out += line("%5u %-9s %6u %6.3g %% %6.3g %% %7.2f s %7lld ms %11u%s%s\n", node.id.value,
                    nameOf(node.state), node.shards, loadPercent(node.cpu), loadPercent(node.load),
                    waiting, static_cast<long long>(backMs), node.incarnation,
                    placeText(node).c_str(), node.cordoned ? "  cordoned" : "");
        if (node.spilledBytes == 0) continue;
        out += line("      state: %.1f MB resident, %.1f MB spilled\n",
                    static_cast<double>(node.residentBytes) / 1e6,
                    static_cast<double>(node.spilledBytes) / 1e6);
    }
    return out;
}

std::string checkpointLines(const ClusterSnapshot& s)
{
    std::string out =
        line("%8s %*s %8s %10s %-6s %8s %8s %9s %-8s %s\n", "id", shardWidth(s), "shard", "n",
             "offset", "kind", "keys", "bytes", "ms", "state", "reason");
    for (const CheckpointInfo& info : s.checkpoints) {
        out += line("%8llu %*u %8llu %10llu %-6s %8llu %8llu %9.2f %-8s %s\n",
                    static_cast<unsigned long long>(info.id.value), shardWidth(s), info.shard.value,
                    static_cast<unsigned long long>(info.n),
                    static_cast<unsigned long long>(info.offset), nameOf(info.kind),
                    static_cast<unsigned long long>(info.keys),
                    static_cast<unsigned long long>(info.bytes),
                    static_cast<double>(info.snapshotMicros + info.storeMicros) / 1000.0,
                    nameOf(info.state), nameOf(info.reason));
    }
    return out;
}

}  // namespace foreshard
