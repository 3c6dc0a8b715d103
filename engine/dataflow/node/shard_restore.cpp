#include "engine/dataflow/node/shard_restore.h"

#include "engine/query/state/state_spill.h"

namespace foreshard {

RestoredShard restoreShard(Disk& disk, const std::string& dataDirectory, const KeyedOperator& keyed,
                           const std::vector<CheckpointInfo>& chain, bool withOutputs,
                           const std::shared_ptr<SpillStore>& spill)
{
    RestoredShard restored;
    restored.state = std::make_unique<KeyedState>(keyed);
    // The table is sized once, from the full state: growing it while loading is quadratic.
    if (!chain.empty() && !spill) restored.state->reserve(chain.front().keys);
    StateSpill::attach(*restored.state, spill, disk);
    const auto read = spill ? CheckpointStore::readStored : CheckpointStore::read;
    const auto load = [&](const CheckpointData& data) {
        if (withOutputs) restored.outputs += data.outputs;
        return restored.state->load(data.state);
    };
    for (const CheckpointInfo& info : chain) {
        restored.bad = info.id;
        restored.outputs.clear();  // only those of the newest checkpoint are pending
        restored.status = read(disk, dataDirectory, info, load);
        if (!restored.status.ok()) return restored;
    }
    restored.bad = {};
    return restored;
}

}  // namespace foreshard
