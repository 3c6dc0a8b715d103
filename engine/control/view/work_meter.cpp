#include "engine/control/view/work_meter.h"

#include "engine/common/model/message.h"

#include <algorithm>

namespace foreshard {
namespace {

// The first call in the stage's statement, or else the last one before it.
std::uint32_t lineOfCall(const TimeShare& share, const std::vector<StageSnapshot>& stages,
                         const std::vector<FunctionUse>& functions)
{
    const bool hasStage = share.stage > 0 && share.stage <= stages.size();
    const std::uint32_t statement = hasStage ? stages[share.stage - 1].line : 0;
    std::uint32_t line = 0;
    for (const FunctionUse& use : functions)
        if (use.name == share.name && (line == 0 || line < statement)) line = use.line;
    return line;
}

std::vector<HotKey> hotKeysOf(const std::vector<ShardSnapshot>& shards)
{
    std::map<std::uint32_t, HotKey> byStage;
    for (const ShardSnapshot& shard : shards) {
        const double rate = shard.recordsPerSecond * shard.hottestShare / kOneNode;
        HotKey& hottest = byStage[shard.stage];
        hottest.stagePerSecond += shard.recordsPerSecond;
        if (rate >= hottest.recordsPerSecond)
            hottest = {shard.stage, shard.id, shard.hottestKey, rate, hottest.stagePerSecond};
    }
    std::vector<HotKey> keys;
    keys.reserve(byStage.size());
    for (auto& [stage, key] : byStage)
        keys.push_back(std::move(key));
    return keys;
}

}  // namespace

void WorkMeter::heard(const NodeReport& report)
{
    if (!report.time.empty()) guests_[report.node] = report.time;
}

void WorkMeter::complete(ClusterSnapshot& snapshot, std::vector<TimeShare> own,
                         const std::vector<FunctionUse>& functions) const
{
    snapshot.time = std::move(own);
    for (const NodeSnapshot& node : snapshot.nodes) {
        const auto guest = guests_.find(node.id);
        if (guest == guests_.end() || node.state != NodeState::kUp) continue;
        snapshot.time.insert(snapshot.time.end(), guest->second.begin(), guest->second.end());
    }
    for (TimeShare& share : snapshot.time)
        if (share.kind == WorkKind::kFunctions)
            share.line = lineOfCall(share, snapshot.stages, functions);
    snapshot.hotKeys = hotKeysOf(snapshot.shards);
}

}  // namespace foreshard
