#pragma once
// A data directory keeps to one sink, as it keeps to one stream.
#include "app/engine_host.h"
#include "engine/sink/stream_description.h"

namespace foreshard {

// The number by which the sink knows the stream; 0: there is no sink. `fresh`: the one for a
// directory that has taken nothing yet, else 0. kInvalid: it was made with another sink.
Result<std::uint64_t> bindSink(Disk& disk, const EngineHostOptions& options, std::uint64_t fresh);

// REQUIRES: the directory is bound, and no part of the engine runs yet.
Result<StreamDescription> describeForSink(Disk& disk, const EngineHostOptions& options,
                                          std::uint64_t stream);

}  // namespace foreshard
