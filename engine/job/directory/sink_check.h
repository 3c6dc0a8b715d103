#pragma once
// Checks sinks before a job starts to use them. Connects to their servers, blocks, and leaves every
// sink as it is. kUnavailable: a server cannot be reached.
#include "engine/job/directory/sink_binding.h"

namespace foreshard {

// Whether the databases and brokers can take the outputs of a new job.
Status checkNewSinks(Disk& disk, const SinkSettings& settings);

// Whether the sink can take all outputs of the stream numbers.back(). Returns what filling it
// deletes, as previewSink() does.
Result<std::string> previewFilling(Disk& disk, const SinkSettings& settings, const SinkUri& sink,
                                   const std::vector<std::uint64_t>& numbers);

// Whether catchUpSink() can write the outputs of `stream` there. True: the sink has some already.
Result<bool> checkCatchUp(Disk& disk, const SinkSettings& settings, const SinkUri& sink,
                          std::uint64_t stream);

// Writes the outputs of the job in `built` to each database sink and rolls them back. This finds
// what no catalog shows, such as a row that violates a constraint.
Status rehearseFilling(Disk& disk, const SinkSettings& settings, const DataDirectory& built,
                       const std::vector<std::uint64_t>& numbers);

// publishSink() for each sink of a job that has stopped.
Status publishSinks(const SinkSettings& settings);

// Whether the sink is in a file that does not exist yet.
bool isNewSinkFile(const SinkUri& sink);

}  // namespace foreshard
