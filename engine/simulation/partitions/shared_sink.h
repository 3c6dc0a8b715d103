#pragma once
// SharedSink is a table that all workers write, with the progress of each partition. It fences no
// writer until it is emptied, so a zombie's outputs count like any others.
#include "engine/connectors/sink/sink_target.h"
#include "engine/simulation/partitions/topic_job.h"

namespace foreshard::sim {

class SharedSink {
public:
    struct Progress {
        std::uint64_t stream = 0;
        std::string columns;
        std::map<ShardId, FrameNo> frames;
    };

    explicit SharedSink(TopicJob::SinkRows kind, std::string ofOutput = {})
        : output(std::move(ofOutput)), kind_(kind)
    {
    }

    // Before `opensAt`, the target does not know what the table has.
    std::unique_ptr<SinkTarget> open(std::uint32_t partition, Strand& strand,
                                     SinkTarget::Events events, std::function<bool()> isReachable,
                                     Instant opensAt);
    FrameNo has(std::uint32_t partition, ShardId shard);
    // As a worker fills an added sink: takes the batch unless the table has it.
    Status catchUp(std::uint32_t partition, const OutputBatch& batch);
    const Progress& progressOf(std::uint32_t partition) { return progress_[partition]; }
    // With the progress of all partitions.
    void clear();
    const RowCounts& rows() const { return rows_; }
    bool wasWritten() const { return wasWritten_; }

    std::string output;  // empty if the job has only one

private:
    class Target;

    void add(BytesView packed);

    TopicJob::SinkRows kind_;
    std::map<std::uint32_t, Progress> progress_;
    RowCounts rows_;
    std::uint32_t clearings_ = 0;
    bool wasWritten_ = false;
};

}  // namespace foreshard::sim
