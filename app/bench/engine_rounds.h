#pragma once
// One round of the real engine over a csv file of a BenchStream, from its start to its end, and the
// exact check of what it computed.
#include "app/bench/bench_stream.h"
#include "app/bench/meter.h"
#include "engine/server/host/run_options.h"
#include "engine/common/base/result.h"
#include "engine/common/model/status/snapshot.h"
#include "engine/connectors/source/source.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

struct EngineWork {
    const BenchStream* stream = nullptr;
    std::string csvPath;
    std::uint64_t passes = 1;
    std::string dataDirectory;  // fresh
    // Changes what `foreshard run` is told; may be empty. A round that keeps other things than the
    // plain loop is not checked against it.
    std::function<void(RunWords&)> adjust = {};
    bool checked = true;
    // Takes the place of the file's source; may be empty.
    std::function<std::unique_ptr<Source>(std::unique_ptr<Source>)> wrapSource = {};
    // For a source without an end: pipelineRound() stops the engine when this has returned.
    std::function<Status()> produce = {};
};
struct EngineRound {
    Round round;              // items: records
    LatencySnapshot latency;  // edge to operator; of records the source had ready at once
    std::uint64_t checkpoints = 0;
    double checkpointOverhead = 0;  // share of node time
    // How long each of the last checkpoints held its shard up.
    std::vector<double> checkpointMicros;
};

// The whole engine as `foreshard run` builds it: 4 nodes, 16 shards, `aggregate`, synced boxes, no
// predictor, until the end of the source. The round holds start, last checkpoints and all.
Result<EngineRound> pipelineRound(const EngineWork& work);

// The same for `seconds`, whatever is left of the source then: for what happens at a given rate.
// Processor time and latency are those of the last part of it, without the start. Not checked.
Result<EngineRound> steadyRound(const EngineWork& work, double seconds);

// From nothing to the first record that is applied, with a folder that does not exist.
Result<Round> startRound(const EngineWork& work);

// Producers' way: every record of the stream with a call of its own over ZeroMQ, until all are
// acknowledged as durable.
Result<Round> produceRound(const EngineWork& work);

// Cuts the csv file into records with their fields, and drops them.
Result<Round> parseRound(const EngineWork& work, bool twoThreads = false);

// The edge alone, until everything is durable in the buffer boxes; nobody subscribes. Timed between
// two of its ten reports a second, or as a whole when there were too few.
Result<EngineRound> ingestRound(const EngineWork& work);

}  // namespace foreshard
