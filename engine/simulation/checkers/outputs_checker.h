#pragma once
// Invariant I10: a sink's file holds the outputs of every shard once and in order, nothing that was
// confirmed is ever missing from it, and a committed output is not even sent before a checkpoint
// that contains it is listed. The reference is made here, from the frames the edge hands out.
// For a pipeline it is what the nodes send, which checkStages() compares with the frames.
#include "engine/common/env/env.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/state/keyed_state.h"
#include "engine/simulation/checkers/violations.h"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace foreshard::sim {

class OutputsChecker {
public:
    // Borrows both.
    OutputsChecker(Violations& violations, const CompiledJob& job)
        : violations_(violations), job_(job)
    {
    }

    // What it is to expect; without this call it checks nothing.
    // Records of `dead` keys are never applied.
    void expect(std::string path, SinkFormat format, SinkMode mode, std::set<Bytes> dead);

    void onRoutes(const RouteTable& routes);
    // The first time the edge hands the frame out.
    void onFrame(const Frame& frame);
    // A checkpoint of the shard at frame n is listed.
    void onListed(ShardId shard, FrameNo n);
    void onBatch(const OutputBatch& batch);
    void onTaken(const OutputTaken& taken);

    // The sink's process has ended; at the `end` its file must be complete.
    void checkFile(Disk& disk, bool end);

private:
    struct Output {
        FrameNo n = 0;
        Bytes text;
    };
    struct Shard {
        explicit Shard(const KeyedOperator& keyed) : state(keyed) {}
        KeyedState state;
        std::vector<Output> outputs;
        FrameNo listed = 0;
        FrameNo confirmed = 0;
        Epoch slotsSince;  // of the state
        bool begun = false;
        // Behind a seam at which another shard's state is taken over, until all of that is there:
        // the first output from there says so.
        std::vector<Frame> held;
    };
    void passSeam(ShardId shard, Epoch epoch);
    bool takesOver(ShardId shard, Epoch epoch);
    void apply(const Frame& frame);
    void applyHeld(ShardId shard);

    Shard& shardOf(ShardId id) { return shards_.try_emplace(id, job_.keyed()).first->second; }
    Bytes columns() const;
    // The shard is of a stage whose outputs go to the edge.
    bool feedsEdge(ShardId shard);
    bool on() const { return !path_.empty(); }
    // Walks over the file; the position behind the last row that is as it should be, and how many
    // outputs of each shard came before it.
    std::size_t follow(BytesView text, std::map<ShardId, std::size_t>& seen);

    Violations& violations_;
    const CompiledJob& job_;
    std::string path_;
    SinkFormat format_ = SinkFormat::kJsonl;
    SinkMode mode_ = SinkMode::kCommitted;
    std::set<Bytes> dead_;
    Bytes pipelineColumns_;
    std::string stopped_;  // at which row of the file, for people
    std::map<ShardId, Shard> shards_;
    std::map<ShardId, ShardAssignment> owners_;
    LogIndex version_ = 0;
};

}  // namespace foreshard::sim
