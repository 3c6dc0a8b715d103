#pragma once
// The source of a partition whose job is made of flags and needs a shuffle. It yields the records
// of the partition's keys, from all partitions, and the rejected rows of its own share.
#include "engine/connectors/source/source_doors.h"
#include "engine/dataflow/edge/edge_options.h"

namespace foreshard {

bool needsShuffledSource(const EdgeOptions& options);
// `env` and `options` outlive the source. Errors as openSource().
Result<std::unique_ptr<Source>> openShuffledSource(const Env& env, const EdgeOptions& options,
                                                   const SourcePosition& resumeAt,
                                                   const SourceHelp& help);

}  // namespace foreshard
