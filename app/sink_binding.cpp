#include "app/sink_binding.h"

#include "app/resink.h"
#include "app/source_guard.h"
#include "engine/control/log/single_control_log.h"
#include "engine/model/data_directory.h"
#include "engine/operator/operator_layout.h"
#include "engine/operator/operator_set.h"
#include "engine/sink/real/targets.h"
#include "engine/sink/sink_file.h"
#include "engine/wire/codec.h"

namespace foreshard {
namespace {

// Checked before any record is taken: the sink itself would refuse only with the first outputs.
Status checkSink(Disk& disk, const EngineHostOptions& options, std::uint64_t stream)
{
    if (disk.readWhole(DataDirectory(options.control.dataDirectory).at(kResinkMarker)).ok())
        return Error{
            Errc::kGap,
            "sink " + options.sink.uri
                + " lacks outputs: `foreshard resink` did not come to its end: run it again"};
    if (isOnDisk(options.sink))
        FS_TRY_STATUS(refuseTheSource(options.edge.schema, options.sink.target, "sink"));
    if (options.sink.kind != SinkUri::Kind::kFile) return {};
    FS_TRY(const std::uint64_t owner, sinkStreamOf(disk, options.sink.target));
    if (owner == 0 || owner == stream) return {};
    return Error{Errc::kInvalid,
        "sink " + options.sink.target
        + " holds the outputs of another data directory, as its .progress says: they would mix: "
          "give this one a file of its own, or remove both files to begin anew; `foreshard "
          "resink` brings earlier outputs back"};
}

std::string wordsOf(const std::string& uri, SinkMode mode)
{
    return "--sink " + uri + (uri.find("?table=") == std::string::npos ? "?mode=" : "&mode=")
           + nameOf(mode);
}

}  // namespace

Result<std::uint64_t> bindSink(Disk& disk, const EngineHostOptions& options, std::uint64_t fresh)
{
    std::uint64_t stream = 0;
    const std::string path = DataDirectory(options.control.dataDirectory).sinkBinding();
    const SinkUri& wanted = options.sink;
    const std::string words =
        wanted.kind == SinkUri::Kind::kNull ? "no --sink" : wordsOf(wanted.uri, wanted.mode);
    std::string made = "no --sink";
    const Result<Bytes> bytes = disk.readWhole(path);
    if (bytes.ok()) {
        FS_TRY(const SinkBinding binding, decodeSinkBinding(*bytes).during("read " + path));
        made = wordsOf(binding.uri, binding.mode);
        stream = binding.stream;
    } else if (bytes.error().code != Errc::kNotFound) {
        return bytes.error();
    } else if (fresh != 0 && wanted.kind != SinkUri::Kind::kNull) {
        stream = fresh;
        FS_TRY_STATUS(checkSink(disk, options, stream));
        FS_TRY_STATUS(disk.writeWhole(path, encodeSinkBinding({wanted.uri, wanted.mode, stream})));
        return stream;
    }
    if (made == words) {
        FS_TRY_STATUS(checkSink(disk, options, stream));
        return stream;
    }
    return Error{
        Errc::kInvalid,
        options.control.dataDirectory + " was made with " + made + ", not with " + words
            + ": outputs would be missing or doubled: use the same --sink, or another --data"
            + (stream == 0 ? "" : "; `foreshard resink --sink` changes the sink")};
}

Result<StreamDescription> describeForSink(Disk& disk, const EngineHostOptions& options,
                                          std::uint64_t stream)
{
    const std::string& data = options.control.dataDirectory;
    FS_TRY(const Job job, jobOf(options.edge.schema));
    FS_TRY(const std::unique_ptr<KeyedOperator> keyed, makeOperator(options.edge.schema));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    StreamDescription description{stream, layoutOf(job, *keyed), {}};
    const AssignmentState& map = known.assignment;
    description.layout.byShard =
        (map.shards.empty() ? options.control.routing : map.routing) == RoutingMode::kClass;
    for (const auto& [id, shard] : map.shards) {
        const CheckpointInfo* const newest = known.checkpoints.newest(id);
        if (newest == nullptr) continue;
        // Damage is for the node that restores the shard to deal with.
        const Result<Bytes> packed = CheckpointStore::loadOutputs(disk, data, *newest);
        OutputCore outputs(options.sink.mode, 0);
        if (packed.ok() && outputs.load(*packed).ok()) description.confirmed[id] = outputs.floor();
    }
    return description;
}

}  // namespace foreshard
