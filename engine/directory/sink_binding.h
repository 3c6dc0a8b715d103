#pragma once
// A data directory keeps to one sink, as it keeps to one stream.
#include "engine/env/env.h"
#include "engine/model/assignment.h"
#include "engine/model/record.h"
#include "engine/sink/sink_uri.h"
#include "engine/sink/stream_description.h"

namespace foreshard {

// The settings that a sink depends on.
struct SinkSettings {
    std::string dataDirectory;
    StreamSchema schema;
    SinkUri sink;
    RoutingMode routing = RoutingMode::kKeyed;  // of a directory that has no shard map yet
};

// The number by which the sink knows the stream; 0: there is no sink. `fresh`: the one for a
// directory that has taken nothing yet, else 0. kInvalid: it was made with another sink.
Result<std::uint64_t> bindSink(Disk& disk, const SinkSettings& options, std::uint64_t fresh);

// REQUIRES: the directory is bound, and no part of the engine runs yet.
Result<StreamDescription> describeForSink(Disk& disk, const SinkSettings& options,
                                          std::uint64_t stream);

}  // namespace foreshard
