#pragma once
// Decides what an edit of the job means for one of its sinks. Connects to the sink's server,
// blocks, and changes nothing.
#include "engine/job/directory/sink_binding.h"
#include "engine/job/edit/job_edit.h"

namespace foreshard {

// The stored name of the sink's output. Nothing: that output is not kept.
std::optional<std::string> storedOutputOf(const JobEdit& edit, const SinkUri& sink);
// Whether a sink that the old job has written can simply continue.
bool continuesSink(const JobEdit& edit, const SinkUri& sink);

// For any other sink: checks that it can receive all rows of its output, and returns what that
// deletes. `numbers`: see previewFilling().
Result<std::string> previewEditedSink(Disk& disk, const JobEdit& edit, const SinkUri& sink,
                                      const std::vector<std::uint64_t>& numbers);

// kGap: the sink of a kept output is to be filled, and `data`, which has the old job, can no longer
// regenerate its rows.
Status checkSinkHistory(Disk& disk, const JobEdit& edit, const DataDirectory& data,
                        const SinkUri& sink);

}  // namespace foreshard
