#pragma once
// Rehearsal plays recorded loads through a virtual cluster: the engine's own control, edge, boxes
// and nodes on a virtual clock, with a stream whose records cost every shard what was recorded of
// it. So a plan or a drill is carried out there as it would be for real, with its checkpoints,
// pauses and recoveries, before anybody makes it. What it does not know of the real cluster: how
// much state a shard has, how fast the disks are, and which keys a shard has beside its busiest.
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/base/work_count.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/command.h"
#include "engine/common/model/drill.h"
#include "engine/common/model/status/snapshot.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <vector>

namespace foreshard {

class ForecastModel;

struct RecordedLoad {
    NodeId node;              // that had the shard
    double load = 0;          // of a node's capacity
    Bytes hottestKey = {};    // as in ShardSnapshot; may be empty
    double hottestShare = 0;  // of what arrives for the shard
    std::uint32_t stage = 0;  // control applies the rules for stages, but no rows pass between them
};
struct RecordedLoads {
    std::uint32_t nodes = 0;
    IntervalPolicySetting policy = {};
    bool forecasts = true;  // see ControlOptions
    std::vector<std::map<ShardId, RecordedLoad>> seconds;
    std::function<std::unique_ptr<ForecastModel>()> model = {};  // empty: as `--predictor off`
    bool hasLargeState = false;                                  // as `work?state=large`
    std::map<Nanos, DrillCommand> drills = {};                   // by time since the start
};
// `samples`: a second apart, as the history keeps them.
RecordedLoads recordedLoads(const std::vector<ClusterSnapshot>& samples);

struct RehearsedNode {
    double mean = 0;  // offered load, of its capacity
    double most = 0;  // of a second
};
struct Rehearsed {
    std::map<NodeId, RehearsedNode> nodes;
    // From when a record was due until it was applied, in seconds.
    double waitP50 = 0;
    double waitP99 = 0;
    double waitMost = 0;
    double waitMean = 0;
    std::uint64_t moves = 0;
    double fullSeconds = 0;             // of any node with more to do than it can
    std::vector<PlanSnapshot> plans;    // that were made, oldest first
    std::vector<DrillSnapshot> drills;  // likewise
    double modelShare = 0;              // of the seconds, those with the model in use
    double checkpointOverhead = 0;      // of the nodes' time
    std::vector<RecoverySnapshot> recoveries;  // the newest, oldest first
};

inline constexpr std::size_t kRehearsedShardsMax = 4096;

// The commands are given one after the other, at the latest two seconds in; shards that they do not
// name move as they did. The same loads and commands give the same answer. Takes some seconds for
// an hour of loads, touches nothing outside, and runs on any thread. Errors are those of the
// command that control refuses; kInvalid for loads of no second, or of more than
// kRehearsedShardsMax shards. `watch` is told in seconds of loads. A request on `stop` ends the
// rehearsal with kUnavailable.
Result<Rehearsed> rehearse(const RecordedLoads& recorded, const std::vector<CommandBody>& commands,
                           const WorkWatch& watch = {}, const std::stop_token& stop = {});

}  // namespace foreshard
