#pragma once
// Adds sinks to a data directory that has records, and detaches those that a run omits. An added
// sink is bound only after it has received the earlier outputs, so a kill repeats the step.
#include "engine/common/base/log.h"
#include "engine/job/directory/sink_binding.h"

#include <vector>

namespace foreshard {

// False where no bound sink remains, which is more likely a mistake, and for zmq: sinks.
bool appliesAtOnce(const SinkDifference& difference);

// The numbers by which sinks have known the directory's jobs; the last is the current one.
Result<std::vector<std::uint64_t>> streamNumbersOf(Disk& disk, const DataDirectory& data);
Status storeStreamNumbers(Disk& disk, const DataDirectory& data,
                          const std::vector<std::uint64_t>& numbers);

// Whether the sink can take all outputs of the stream numbers.back(). Returns its present owner.
Result<std::uint64_t> checkAddable(Disk& disk, const SinkSettings& options, const SinkUri& sink,
                                   const std::vector<std::uint64_t>& numbers);

// Blocks, and tells `log` what each sink has received. REQUIRES: the directory is locked, and
// appliesAtOnce().
Status changeSinks(Disk& disk, Random& random, const SinkSettings& options, const LogSink& log);

// catchUpSink() for a sink that is added to a partition. Tells `log` what the sink has received.
Status catchUpAddedSink(Disk& disk, const std::string& dataDirectory, const SinkUri& sink,
                        std::uint64_t stream, const LogSink& log);

}  // namespace foreshard
