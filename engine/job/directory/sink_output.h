#pragma once
// Which of a job's rows a sink receives: all of them, or those of one output of a pipeline.
#include "engine/job/directory/sink_binding.h"
#include "engine/query/compiled/compiled_job.h"

namespace foreshard {

// Checks SinkUri::output, or fills it in if there is only one choice. kInvalid lists the choices.
Status chooseOutput(const StreamSchema& schema, SinkUri& sink);

// `output`: see chooseOutput().
Result<SinkOutput> sinkOutputOf(const StreamSchema& schema, const std::string& output);

// describeForSink() for each of the sinks.
Result<std::vector<StreamDescription>> describeForSinks(Disk& disk, const SinkSettings& options,
                                                        std::uint64_t stream);

}  // namespace foreshard
