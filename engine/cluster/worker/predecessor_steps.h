#pragma once
// What a starting worker does about the previous generation (docs/internals/generations.md). Each
// step may be repeated after any failure, and waits only for the broker and the sinks.
#include "engine/common/env/broker_log.h"
#include "engine/common/env/env.h"
#include "engine/common/env/repository.h"
#include "engine/common/model/cluster.h"
#include "engine/connectors/sink/sink_uri.h"

namespace foreshard {

// In a partition's repository: the sinks whose rows an edit of the job replaces, one per line.
inline constexpr char kReplacedSinksObject[] = "replaced-sinks";
// Likewise: the first output stream of each earlier version whose rows a reprocessed job replaces.
inline constexpr char kEarlierStreamsObject[] = "earlier-streams";

class PredecessorSteps {
public:
    // `roster` is borrowed.
    PredecessorSteps(const Roster& roster, std::uint32_t partition)
        : roster_(roster), partition_(partition)
    {
    }
    virtual ~PredecessorSteps() = default;

    // Claims this partition's share of the old logs, so that no old worker starts again.
    Status fenceLogs(Random& random);
    // Deletes the rows of replaced outputs. kBusy: partition 0 has yet to empty a shared sink.
    Status emptySinks(Repository& own);

protected:
    struct Emptying {
        SinkUri sink;              // of one partition
        std::uint64_t stream = 0;  // whose rows are deleted
        std::uint64_t heir = 0;    // the stream in the sink's progress afterwards
    };

    // kStale: another worker has claimed the partition.
    Status checkOwnership();

private:
    virtual Result<std::shared_ptr<BrokerLogs>> openOldLogs() = 0;
    virtual Result<std::shared_ptr<Repository>> openFirstRepository() = 0;
    virtual Result<bool> isOwner() = 0;
    // Of the whole job.
    virtual Result<std::vector<SinkUri>> sinks() = 0;
    // The stream in the sink's progress, even if that has no rows yet; 0: none.
    virtual Result<std::uint64_t> streamIn(const SinkUri& sink) = 0;
    // After an edit, a successor writes the same stream. So this must call checkOwnership() while
    // it has the sink locked.
    virtual Status empty(const Emptying& emptying) = 0;

    bool isSwitched() const { return roster_.change.step == GenerationStep::kSwitched; }
    bool isReplaced(std::uint64_t stream, std::uint32_t partition) const;
    Status checkSharedSinksAreEmpty();
    Status emptyAllParts(const SinkUri& sink);
    Status emptyPart(const SinkUri& sink, std::uint32_t partition);

    const Roster& roster_;
    std::uint32_t partition_;
    Bytes earlierStreams_;
};

}  // namespace foreshard
