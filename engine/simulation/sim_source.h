#pragma once
// What a simulated engine reads besides a steady file: a source that pauses, or the buffer boxes of
// an earlier run.
#include "engine/job/archive/replay/replay_source.h"
#include "engine/simulation/random_stream.h"
#include "engine/simulation/sim_engine.h"

namespace foreshard::sim {

// Gives the engine the stream's idle time, and pauses that exceed it.
void addIdleness(SimEngine::Options& options, const RandomStream& stream);
// Gives the source the transactions of a drawn pipeline.
void addTransactions(SimEngine::Options& options, const RandomStream& stream);

// One attempt to build the state of `stream` from the archive of an earlier job. As in the program,
// a build whose engine ends early is discarded.
class Reprocessing {
public:
    // `disk` has the earlier job's directory, and outlives it.
    Reprocessing(Disk& disk, const DataDirectory& data, const StreamSchema& stored,
                 RandomStream stream, std::uint64_t attempt);

    const RandomStream& stream() const { return stream_; }
    std::uint64_t attempt() const { return attempt_; }
    bool isBuilt() const { return built_; }

    // For the first life of the engine.
    void replayInto(SimEngine::Options& options);
    // Calls `onBuilt` once all replayed records are durable. `engine` is null while it is down.
    void watch(World& world, const std::unique_ptr<SimEngine>& engine,
               const std::function<void()>& onBuilt);

private:
    RandomStream stream_;
    std::uint64_t attempt_;
    Archive archive_;
    ReplayProgress progress_;
    ReplayRequest request_;
    bool built_ = false;
};

}  // namespace foreshard::sim
