#pragma once
// A data directory keeps to its sinks, as it keeps to one stream.
#include "engine/common/env/env.h"
#include "engine/common/model/assignment.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/connectors/sink/stream_description.h"

namespace foreshard {

// The settings that a sink depends on.
struct SinkSettings {
    std::string dataDirectory;
    StreamSchema schema;
    std::vector<SinkUri> sinks;                 // all with one mode; without null:
    RoutingMode routing = RoutingMode::kKeyed;  // of a directory that has no shard map yet
};

// By slot; empty unless slot 0 has one.
Result<std::map<std::size_t, SinkBinding>> boundSinks(Disk& disk, const DataDirectory& data);

struct SinkDifference {
    std::map<std::size_t, SinkBinding> kept;  // by slot, under their present names
    std::map<std::size_t, SinkBinding> omitted;
    std::vector<SinkUri> added;

    bool any() const { return !omitted.empty() || !added.empty(); }
};
Result<SinkDifference> compareSinks(Disk& disk, const SinkSettings& options);

// The stream whose outputs the sink has; 0: none. Connects to a server, and changes nothing.
Result<std::uint64_t> ownerOfSink(Disk& disk, const SinkSettings& options, const SinkUri& sink);

// The number by which the sink knows the stream; 0: there is no sink. `fresh`: the one for a
// directory that has taken nothing yet, else 0. kInvalid: it was made with another sink.
Result<std::uint64_t> bindSink(Disk& disk, const SinkSettings& options, std::uint64_t fresh);

// `output`: SinkUri::output.
// REQUIRES: the directory is bound, and no part of the engine runs yet.
Result<StreamDescription> describeForSink(Disk& disk, const SinkSettings& options,
                                          std::uint64_t stream, const std::string& output = {});

}  // namespace foreshard
