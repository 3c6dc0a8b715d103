#pragma once
// NodeDriver is one downstream node: it listens at "node/<id>", runs the shards that control gives
// it, and reports every 50 ms. Destroying it is what a crash of the node looks like to everybody
// else: nothing is said and nothing is saved. Lives on its own strand.
#include "engine/dataflow/node/frame_inbox.h"
#include "engine/common/env/tick_timer.h"
#include "engine/dataflow/node/pack_queue.h"
#include "engine/dataflow/node/recent_messages.h"
#include "engine/dataflow/node/shard_runner.h"

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace foreshard {

class SpillStore;

class ParkedShards;

struct NodeOptions {
    NodeId node;
    std::uint32_t incarnation = 1;  // grows with every start of this node in one run of the engine
    std::string dataDirectory;
    OperatorSpec operatorSpec;
    const CompiledJob* job = nullptr;       // not null; outlives the node
    std::uint64_t windowBytes = 1U << 20U;  // of one shard's frames, on their way to the node
    OperatorWatch watch = {};
    std::atomic<std::uint64_t>* beat = nullptr;  // grows with every tick; null: nobody looks
    OutputOptions outputs = {};
    std::function<std::uint64_t()> rssBytes;  // of this process; may be empty
    // The state of a shard is packed in pieces of about so many bytes, with frames between them,
    // and loaded on another thread when there is more of it.
    std::size_t piecesOfBytes = 256U << 10U;
    // Nanoseconds by which the edge's clock is ahead of this one; null: they are the same.
    const std::atomic<std::int64_t>* edgeAhead = nullptr;
    // The edge runs in this process and passes frames by pointer, so no transport can damage them.
    bool sharesEdgeMemory = false;
    std::shared_ptr<SpillStore> spill = {};  // of this process; null: state stays in memory
    ParkedShards* parked = nullptr;          // null: the node never outlives its edge
    // For Assign::replaysAncestors; may be empty. Called on any thread.
    std::function<RestoredShard(Disk&, ShardId)> replayAncestors = {};
    bool slowsWhenIdle = false;              // see TickTimer
    std::function<std::vector<TimeShare>()> readTime = {};  // for NodeReport::time; may be empty
};

class NodeDriver {
public:
    NodeDriver(Env& env, NodeOptions options);
    ~NodeDriver();
    NodeDriver(const NodeDriver&) = delete;
    NodeDriver& operator=(const NodeDriver&) = delete;

    Status start();
    // Parks all shards and continues under a new leader. REQUIRES: NodeOptions::parked is set, and
    // the node's address is closed. After an error the driver must be replaced.
    Status changeLeader(std::uint32_t incarnation, const BoxEnds& ends,
                        bool sharesEdgeMemory = false);

private:
    void onMessage(const std::string& from, SharedBytes message);
    void say(const char* to, const Message& message);
    void sayApplied();
    void onAnswer(const CheckpointAnswer& answer);
    void onCommand(const Command& command);
    void applyNextFrame();
    void packIfDue();
    void packNext();
    void onAssign(const Assign& assign);
    // `load` gives the state, on another thread, and after `pause`.
    void loadLater(std::unique_ptr<ShardRunner> runner, std::function<RestoredShard()> load,
                   Nanos pause = Nanos{0});
    void beginBirth(const ShardAssignment& child, const CheckpointInfo& first, const Pieces& state);
    void loaded(ShardId shard, RestoredShard restored);
    void begin(std::unique_ptr<ShardRunner> runner, RestoredShard restored);
    ShardRunner* runnerOf(const Tenure& tenure);
    void tick();
    bool tickShards(Instant now);  // false: the node hangs, and does nothing more
    void sendReport(Instant now);
    void fail(const Error& error);

    Env& env_;
    NodeOptions options_;
    std::string address_;
    Lifetime lifetime_;
    LatencyHistogram latency_;
    LatencyHistogram outputLatency_;
    WorkClock clock_;
    struct Applying {
        explicit Applying(const NodeOptions& options)
            : applier(options.job->makeApplier(options.operatorSpec, costs))
        {
        }
        CostMeter costs;
        std::unique_ptr<FrameApplier> applier;
        RecentMessages recent;
    } applying_{options_};
    std::unique_ptr<CheckpointStore> store_;
    std::optional<NodeContext> context_;
    std::map<ShardId, std::unique_ptr<ShardRunner>> shards_;
    // Those whose state is being loaded on another thread.
    struct Loading {
        std::unique_ptr<ShardRunner> runner;
        std::optional<Assign> again = {};  // was said meanwhile
        Lifetime lifetime = {};
    };
    std::map<ShardId, Loading> loading_;
    // Frames wait here and are applied one a task, so that a tick (checkpoints, heartbeat) never
    // has to wait for more than one. Bounded by the windows of the subscriptions.
    FrameInbox inbox_;
    struct Packing {
        PackQueue queue;
        bool isPosted = false;  // packNext()
    } packing_;
    std::vector<Bytes> applied_;  // said of frames, and not sent yet
    struct Begin {
        Instant at;
        Nanos used;  // by the strand, before this node
    } const begin_;
    struct Ticks {
        TickTimer timer;
        Instant report = {};  // the last one; zero: there is news, a tick reports soon
        Instant sent = {};    // when it was, in any case
        Instant costs = {};
        Instant busy = {};  // when the node last needed quick ticks
        ShardId next = {};  // where the next tick begins
    } ticks_{{env_.strand, options_.slowsWhenIdle, [this] { tick(); }}};
    std::set<ShardId> withSeams_;  // split or merged before: they may store others' first states
    std::uint64_t netBytes_ = 0;
    std::optional<Error> failure_;
};

}  // namespace foreshard
