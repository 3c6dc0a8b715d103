#pragma once
// ExchangeCore is the sink of the stages that feed other stages. It accepts each shard's outputs
// once and in order, queues them by stage, and confirms those that are durable. The nodes' limit on
// unconfirmed outputs bounds the queues. Stages are indexes into Plan::stages. Pure.
#include "engine/common/model/message.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/query/pipeline/plan.h"

#include <deque>
#include <functional>

namespace foreshard {

// The rows that one frame has produced.
struct StageOutput {
    ShardId shard;
    FrameNo n = 0;
    std::uint32_t rows = 0;
    Bytes packed = {};
    Instant dueAt = {};  // of the frame
    Instant receivedAt = {};
};

class ExchangeCore {
public:
    enum class Verdict : std::uint8_t {
        kIgnore,   // for the sink, from a former owner, out of order, or on its way to the disk
        kConfirm,  // durable already
        kAccept
    };
    struct Queue {
        std::deque<StageOutput> outputs;
        std::uint64_t bytes = 0;
        bool feedsStages = false;
    };

    // `skipsLostInput`: see EdgeOptions.
    explicit ExchangeCore(const sql::Plan& plan, bool skipsLostInput = false);

    // Shards that are new here resume from `progress`. Returns those that have left the table.
    std::vector<ShardId> assign(const RouteTable& routes, const ProgressByShard& progress);
    // A split or merge raises the epoch while messages are in flight, so the owner's node may still
    // use an older one. A shard's outputs are the same in every epoch.
    bool isOwner(const Tenure& tenure, NodeId node) const;

    // kCorrupt: the shard and the buffer boxes disagree on the earlier outputs.
    Result<Verdict> judge(const OutputBatch& batch) const;
    // REQUIRES: judge() has said kAccept.
    void accept(StageOutput output);
    const Queue& queue(std::size_t stage) const { return queues_[stage]; }
    // The oldest outputs up to each shard's `limit`, and no more once they have `bytes`.
    using Limit = std::function<FrameNo(ShardId)>;
    std::vector<StageOutput> take(std::size_t stage, std::uint64_t bytes, const Limit& limit = {});

    void durable(ShardId id, FrameNo n);
    // For the shard's owner; nothing while no output is durable.
    std::optional<OutputTaken> confirmation(ShardId id) const;

private:
    struct Shard {
        std::size_t stage = 0;
        NodeId node;
        Epoch epoch;
        FrameNo accepted = 0;
        FrameNo durable = 0;
    };

    std::map<ShardId, Shard> shards_;
    std::vector<Queue> queues_;
    bool skipsLostInput_;
};

}  // namespace foreshard
