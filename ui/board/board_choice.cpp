#include "ui/board/board_choice.h"

#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QObject>

#include <algorithm>
#include <utility>
#include <vector>

namespace foreshard::ui {
namespace {

bool isNumber(const QString& word)
{
    return !word.isEmpty()
           && std::all_of(word.begin(), word.end(), [](QChar one) { return one.isDigit(); });
}

}  // namespace

bool isPinned(const ShardSnapshot& shard) { return shard.intervalCode == IntervalCode::kOverride; }

std::set<std::uint32_t> stagesOfShards(const ClusterSnapshot& snapshot,
                                       const std::vector<ShardId>& shards)
{
    std::set<std::uint32_t> stages;
    for (const ShardSnapshot& shard : snapshot.shards)
        if (std::ranges::count(shards, shard.id) > 0) stages.insert(shard.stage);
    return stages;
}

bool fits(const ClusterSnapshot& snapshot, const ShardSnapshot& shard, const QStringList& words)
{
    if (words.isEmpty()) return true;
    QStringList said = {shardName(snapshot, shard.id),
                        nodeName(snapshot, shard.node),
                        loadClassText(shard.loadClass),
                        shardStateText(shard.state),
                        formatInterval(shard.intervalMs),
                        plainText(shard.hottestKey)};
    if (isPinned(shard)) said.append(QObject::tr("pinned"));
    if (shard.hasStandby) said.append(QObject::tr("standby"));
    const QString all = said.join(u'\n');
    bool ofNode = false;  // "node 2" is one word
    for (const QString& word : words) {
        if (nodeWords().contains(word, Qt::CaseInsensitive)) {
            ofNode = true;
            continue;
        }
        const std::uint32_t own = std::exchange(ofNode, false) ? shard.node.value : shard.id.value;
        const bool has =
            isNumber(word) ? QString::number(own) == word : all.contains(word, Qt::CaseInsensitive);
        if (!has) return false;
    }
    return true;
}

std::map<ShardId, std::size_t> ranksOf(const ClusterSnapshot& snapshot,
                                       const SnapshotHistory& history, ShardMetric metric)
{
    std::vector<std::pair<double, ShardId>> values;
    for (const ShardSnapshot& shard : snapshot.shards) {
        const auto& samples = history.samples(shard.id);
        values.emplace_back(samples.empty() ? 0 : -metricOf(metric, samples.back()), shard.id);
    }
    std::sort(values.begin(), values.end());
    std::map<ShardId, std::size_t> ranks;
    for (const auto& [value, id] : values)
        ranks.emplace(id, ranks.size());
    return ranks;
}

std::map<ShardId, std::size_t> ranksByClass(const ClusterSnapshot& snapshot)
{
    std::map<ShardId, std::size_t> ranks;
    for (const LoadClass group : {LoadClass::kHigh, LoadClass::kMedium, LoadClass::kLow})
        for (const ShardSnapshot& shard : snapshot.shards)
            if (shard.loadClass == group) ranks.emplace(shard.id, ranks.size());
    return ranks;
}

}  // namespace foreshard::ui
