#pragma once
// What an engine is started with, apart from the doors to the world.
#include "engine/common/base/ids.h"
#include "engine/common/base/log.h"
#include "engine/common/model/status/machine_snapshot.h"
#include "engine/control/history_rings.h"
#include "engine/control/history_watch.h"
#include "engine/control/view/silence.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/command.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/scaling/offered_load.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/common/model/standby.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class SpillStore;

struct CapacityLink;
class FailoverModel;
class MachineAdmin;
class NodeProvider;
class ReplicatedLog;

// Starts and kills nodes; in the engine it owns strands of this process, in the simulation virtual
// ones. Called on the control strand; acts later.
class NodeSupervisor {
public:
    virtual ~NodeSupervisor() = default;
    // Ends the node without a farewell, if it runs, and starts it anew as its next incarnation.
    virtual void restart(NodeId node) = 0;
    // The newest incarnation there can be by now; nobody can speak as a later one.
    virtual std::uint32_t newestIncarnation(NodeId node) const = 0;
    // Whether it runs, as far as that can be seen without it.
    virtual NodePulse pulse(NodeId node) const = 0;
    // See DrillKind; nothing where the control log has one member.
    virtual void drill(DrillKind, std::uint32_t, const StandStill&) {}
    virtual void changeMember(const MemberCommand&) {}
    // By bit: those that were removed, and have left or will.
    virtual std::uint32_t membersLeaving() const { return 0; }
};

struct ControlOptions {
    std::string dataDirectory;
    // Of a control log with others, which outlives control; null: there is one member, opened here.
    ReplicatedLog* member = nullptr;
    std::uint32_t members = 1;
    bool membersElsewhere = false;  // those beside the first are processes of their own
    std::function<void(std::uint32_t member)> memberRemoved = {};  // of them; on control's strand
    std::string sourceUri;
    std::vector<OperatorSnapshot> operators = {};  // without figures
    bool mergesKeys = true;                        // see Job
    std::uint32_t nodes = 4;                       // at the start
    std::uint32_t nodesMax = 0;                    // see nodeSeats()
    std::uint32_t boxes = 0;                       // that the edge has open; 0: one for each node
    NodeProvider* provider = nullptr;              // outlives control; null: the nodes are threads
    std::string provisioner = "local";
    Nanos provisionDelay{0};  // before `local` starts a node
    Nanos provisionTimeout = 10min;
    std::vector<NodePlace> places = {};  // of each node; empty: all are in this process
    // The shards of a node that is not back so long after it went go to the others. None: they wait
    // for it, as a node of this process always comes back.
    std::optional<Nanos> spreadAfter = {};
    std::function<std::vector<MachineSnapshot>()> machines = {};  // on control's strand
    MachineAdmin* machineAdmin = nullptr;  // outlives control; null: the engine is one process
    std::uint32_t shards = 16;             // of a pipeline: for each stage
    // With which a new data directory begins; empty: all alike, over the nodes in turn.
    std::vector<ShardAssignment> firstShards = {};
    RoutingMode routing = RoutingMode::kKeyed;
    IntervalPolicySetting policy;
    CapacityClockSetting capacityClock = {};
    std::function<WallMillis()> wallNow = {};  // for the capacity clock; set by the driver
    bool untilEnd = false;  // done when the source is: checkpoint everything, then kDone
    std::uint32_t keepCheckpoints = 0;  // listed per shard beyond the newest two, to go back to
    // See SingleControlLog; small in simulations.
    std::uint64_t logSnapshotBytesMin = 1U << 20U;
    std::uint64_t memoryTotalBytes = 0;
    std::uint64_t reserveBytes = 0;  // see SpaceReserve
    StandbyFor standby = StandbyFor::kNone;
    // The target of a move keeps the shard's state beside its owner first. False, for benches: the
    // shard stops, and the target restores it.
    bool movesFollow = true;
    // Loads are forecast. False, for benches: the mean of the last second stands for what comes.
    bool forecasts = true;
    BalanceMode balance = BalanceMode::kOff;
    AutoscaleSettings autoscale = {};
    // Of a partition, whose coordinator sizes the cluster. Outlives control.
    const CapacityLink* capacityLink = nullptr;
    std::uint64_t moveBytesPerSecond = 0;  // that plans may bring to other nodes; 0: no limit
    Nanos silence = 1s;                    // a node that shows no life for so long is restarted
    Nanos recordPatience{0};               // how long the operator may take for one record
    bool nodesReadBoxes = false;   // so they can replay the frames of other shards
    bool boxesAreLimited = false;  // by retention
    bool slowsWhenIdle = false;            // see TickTimer
    std::string predictorName = "predictor";
    OnPoison onPoison = OnPoison::kSkip;
    // Records on which the operator ended the process before this one, and what to call once they
    // are counted durably; may be empty.
    std::vector<OperatorMark> marks = {};
    std::function<void()> marksTaken = {};
    // Of the data directory: files that are looked after like the journals.
    std::vector<std::string> keptFiles = {};
    std::string sinkUri = {};  // empty: no sink, no outputs
    SinkMode sinkMode = SinkMode::kCommitted;
    bool outputsAwaitCheckpoints = true;  // false: synced frames commit them
    LogSink log;
    // The data directory is new, or the last engine in it ended well: the start recovers nothing.
    bool endedWell = false;
    // It follows another control of the same engine, whose edge and nodes have gone on meanwhile.
    bool goesOn = false;
    std::shared_ptr<PastOfRun> past = {};  // between the controls of an engine; may be empty
    HistorySink onHistory;  // called on the control strand with everything that happens
    // Called on the control strand whenever the engine's state changes.
    std::function<void(EngineState, const Error*)> onState;
    std::vector<StageSnapshot> stages = {};  // without figures
    std::shared_ptr<SpillStore> spill = {};  // see NodeOptions
    std::function<void(const Command&, WallMillis)> onCommand = {};  // before it is executed
    // Of a partition: the node in this process. It takes the shards of all nodes that are not
    // members of `provider` at the start, and its failure ends the engine.
    std::optional<NodeId> homeNode = {};
    std::shared_ptr<FailoverModel> failover = {};  // of a partition; may be empty
    Nanos intervalMax = 10min;                     // that a recovery target chooses
    // Of an engine in one process. Neither may block.
    std::function<MachineUsage()> usage = {};
    std::function<Bytes(const MachineLogCommand&)> readLog = {};
    // The diagnosis of an engine in one process. None may block.
    std::function<Diagnosis()> diagnosis = {};
    std::function<void(const LoadSeries&)> onLoadHistory = {};  // see LoadArchive
    // Calls its argument with the outcome, later and on any thread.
    std::function<void(std::function<void(Result<std::string>)>)> testAlert = {};
    std::function<std::vector<TimeShare>()> readTime = {};  // of this process; may be empty
    std::vector<FunctionUse> functions = {};
};

// In the first shard map, at most.
inline std::uint32_t firstShardCount(const ControlOptions& options)
{
    const auto stages = static_cast<std::uint32_t>(options.stages.size());
    return stages == 0 ? options.shards : 1 + stages * options.shards;
}

// Every node number of the running engine is below this.
inline std::uint32_t nodeSeats(const ControlOptions& options)
{
    return std::max(options.nodes, options.nodesMax);
}

}  // namespace foreshard
