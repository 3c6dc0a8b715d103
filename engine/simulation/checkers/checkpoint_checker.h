#pragma once
// Invariant I3, from outside. What the edge has handed out as durable stays; no checkpoint contains
// more than that; a checkpoint holds exactly the state its frames lead to; boxes are cut behind the
// second-newest one at most; and after a crash the disk holds a restorable one of every shard that
// ever had one, and every frame behind the second-newest.
#include "engine/job/archive/archive.h"
#include "engine/storage/checkpoint/manifest_core.h"
#include "engine/common/env/env.h"
#include "engine/common/model/checkpoint.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/message.h"
#include "engine/simulation/checkers/frame_ledger.h"
#include "engine/simulation/checkers/listed_checkpoints.h"
#include "engine/simulation/checkers/violations.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace foreshard::sim {

class CheckpointChecker {
public:
    // `disk` is a door that no crash closes. What is given outlives it.
    CheckpointChecker(Violations& violations, const KeyedOperator& keyed, FrameLedger& ledger,
                      Disk& disk, DataDirectory dataDirectory)
        : violations_(violations),
          operator_(keyed),
          ledger_(ledger),
          disk_(disk),
          dataDirectory_(std::move(dataDirectory))
    {
    }

    void onRoutes(const RouteTable& routes);
    void onSubscribed(const Subscribed& subscribed);
    void onDone(const CheckpointDone& done);
    void onCommitted(const CheckpointAnswer& committed) { listed_.committed(committed); }
    void onAssign(const Assign& assign);
    void onScrub(const ScrubRequest& request) { listed_.told(request.chain); }
    void onTruncate(const Truncate& truncate);
    // REQUIRES: nothing writes to the data directory.
    void checkDisk(const Archive& archive);

private:
    void checkContent(const CheckpointInfo& info);
    // The second-newest sound checkpoint: the box holds at least every frame behind it.
    FrameNo secondThatHolds(ShardId shard) const;
    FrameNo cutBehind(const ManifestCore& manifest, ShardId shard);
    void noteSetBack(const std::vector<CheckpointInfo>& list);
    void noteStageState(const CheckpointInfo& info, KeyedState& state);
    void checkRestorable(const std::vector<CheckpointInfo>& chain);
    void report(ShardId shard, const std::string& text);

    Violations& violations_;
    const KeyedOperator& operator_;
    FrameLedger& ledger_;
    Disk& disk_;
    DataDirectory dataDirectory_;
    ListedCheckpoints listed_;
    std::optional<std::set<ShardId>> shards_;  // that there are
    // By epoch, file and position. One that is announced again may have been damaged meanwhile.
    std::map<ShardId, std::set<std::tuple<Epoch, std::string, std::uint64_t>>> checked_;
    // How far each box may have been truncated, and the restore that last took that back.
    std::map<ShardId, FrameNo> cut_;
    std::map<ShardId, CheckpointId> setBack_;
};

}  // namespace foreshard::sim
