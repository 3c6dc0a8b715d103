#pragma once
// ControlDriver is the coordinator of an engine as it meets the world: it listens at "control" and
// at the door for outsiders, performs what ControlCore decides (messages, appends to the log,
// restarts of nodes, events), and looks after the files. It decides nothing about shards itself.
// Lives on the control strand.
#include "engine/control/control_core.h"
#include "engine/control/control_options.h"
#include "engine/control/history_watch.h"
#include "engine/control/log_writer.h"
#include "engine/control/message_gate.h"
#include "engine/control/space_reserve.h"
#include "engine/control/view/effects.h"
#include "engine/common/env/env.h"
#include "engine/common/env/tick_timer.h"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class ClusterDriver;
class RepositoryKeeper;
class StateFileKeeper;

class ControlDriver {
public:
    ControlDriver(Env& env, NodeSupervisor& supervisor, ControlOptions options);
    ~ControlDriver();
    ControlDriver(const ControlDriver&) = delete;
    ControlDriver& operator=(const ControlDriver&) = delete;

    // Opens the logs, makes every shard's epoch a new one, and begins to speak.
    Status start();
    // As if a Stop command had come: no more input, checkpoint everything, kDone.
    void stop();
    // Its supervisor has seen the node end.
    void nodeGone(NodeId node);
    // Counts a try for every record on which the operator has ended a process.
    Status countTries(const std::vector<OperatorMark>& marks);
    // The network has not let somebody in: counted, and an event.
    void turnedAway(const std::string& text);
    // Empty before start() has opened the log.
    ClusterSnapshot snapshot();
    EngineState state() const { return state_; }
    // REQUIRES, for both: start() has opened the log.
    const NodeReport& reportOf(NodeId node) const { return core_->view().nodes.of(node).report; }
    const LoadTracker& loads() const { return core_->loads(); }
    // Reports an event that happened outside of control, now unless `wallMs` says when.
    void note(EventSeverity severity, EventCode code, const std::string& text,
              std::optional<WallMillis> wallMs = {});

private:
    Status open();
    Status listen();
    Status reinstateRepaired();
    void take(const std::string& from, const std::string& to, const Bytes& message);
    void updateReserve(const EdgeReport& report);
    void tick();
    void perform(Effects effects);
    void performOne(Effect effect);
    void endIfSettled();
    void watchFiles(Instant now);
    // False when the file of a checkpoint that the end would rely on is gone.
    bool checkpointsThere();
    void publish(Instant now);
    const Bytes& sealedSnapshot();
    void setState(EngineState state, const Error* error = nullptr);
    void fail(const Error& error);

    Env& env_;
    NodeSupervisor& supervisor_;
    ControlOptions options_;
    Lifetime lifetime_;
    std::vector<std::string> doors_;  // that it listens at
    std::unique_ptr<LogWriter> log_;
    std::unique_ptr<ControlCore> core_;
    std::unique_ptr<MessageGate> gate_;
    std::unique_ptr<ClusterDriver> cluster_;  // null: the log is not replicated
    SpaceReserve reserve_;
    HistoryWatch history_;
    std::deque<Effect> effects_;  // to be performed
    bool performing_ = false;
    EngineState state_ = EngineState::kStarting;
    RunningTime running_;
    Instant began_;
    struct Ended {
        Instant at;  // done or failed; 0: not yet
        std::string failure;
    } ended_;
    struct Looked {
        Instant garbage;
        Instant files;
        std::unique_ptr<RepositoryKeeper> keeper;  // empty: checkpoints have no repository
        std::unique_ptr<StateFileKeeper> stateFiles;
    } looked_;
    struct Shown {
        Bytes sealed;  // a whole snapshot
        Instant at;
        std::optional<ClusterSnapshot> last;  // that was published: what changes build on
    } shown_;
    struct Ticks {
        TickTimer timer;
        std::uint64_t frames = 0;  // of all shards, in the edge's last report
        std::uint64_t usual = 0;
        std::uint64_t early = 0;
    } ticks_{{env_.strand, options_.slowsWhenIdle, [this] { tick(); }}};
};

}  // namespace foreshard
