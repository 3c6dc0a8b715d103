#include "engine/directory/sink_binding.h"

#include "engine/checkpoint/checkpoint_store.h"
#include "engine/control/log/single_control_log.h"
#include "engine/directory/resink.h"
#include "engine/directory/sink_name.h"
#include "engine/directory/source_guard.h"
#include "engine/model/data_directory.h"
#include "engine/node/output_core.h"
#include "engine/operator/operator_layout.h"
#include "engine/operator/operator_set.h"
#include "engine/sink/real/targets.h"
#include "engine/sink/sink_file.h"
#include "engine/wire/codec.h"

namespace foreshard {
namespace {

// Checked before any record is taken: the sink itself would refuse only with the first outputs.
Status checkSink(Disk& disk, const SinkSettings& options, std::uint64_t stream)
{
    if (disk.readWhole(DataDirectory(options.dataDirectory).at(kResinkMarker)).ok())
        return Error{Errc::kGap,
                     "sink " + options.sink.uri
                         + " is incomplete: `foreshard resink` did not finish: run it again"};
    FS_TRY_STATUS(refuseTheSource(options.schema, options.sink));
    if (options.sink.kind != SinkUri::Kind::kFile) return {};
    FS_TRY(const std::uint64_t owner, sinkStreamOf(disk, options.sink.target));
    if (owner == 0 || owner == stream) return {};
    return Error{Errc::kInvalid,
        "sink " + options.sink.target
        + " contains the outputs of another data directory, according to its .progress file: "
          "the outputs would be mixed: use a separate file, or delete both files to start from "
          "scratch; "
          "`foreshard resink` restores earlier outputs"};
}

// The file was moved, perhaps with the data directory: its progress names the stream.
bool hasMoved(Disk& disk, const SinkSettings& options, const SinkBinding& binding)
{
    const SinkUri& sink = options.sink;
    if (!isOnDisk(sink) || placelessSinkName(sink.uri) != placelessSinkName(binding.uri))
        return false;
    const auto ownerOf = [&]() -> Result<std::uint64_t> {
        if (sink.kind == SinkUri::Kind::kFile) return sinkStreamOf(disk, sink.target);
        FS_TRY_STATUS(disk.open(sink.target, OpenMode::kAppend));
        FS_TRY(const StreamDescription stream, describeForSink(disk, options, binding.stream));
        FS_TRY(const std::unique_ptr<Store> store, makeStore(sink, stream.layout));
        FS_TRY_STATUS(store->connect());
        FS_TRY(const std::string text, store->read());
        FS_TRY(const StoreProgress progress, parseProgress(text));
        return progress.stream;
    };
    const Result<std::uint64_t> owner = ownerOf();
    return owner.ok() && *owner == binding.stream;
}

std::string wordsOf(const std::string& uri, SinkMode mode)
{
    return uri == SinkUri{}.uri ? "no --sink" : "--sink " + sinkWords(uri, mode);
}

}  // namespace

Result<std::uint64_t> bindSink(Disk& disk, const SinkSettings& options, std::uint64_t fresh)
{
    const std::string path = DataDirectory(options.dataDirectory).sinkBinding();
    const SinkUri& wanted = options.sink;
    const std::string name = storedSinkName(wanted.uri);
    SinkBinding made{SinkUri{}.uri, wanted.mode, 0};
    const Result<Bytes> bytes = disk.readWhole(path);
    if (bytes.ok()) {
        FS_TRY(made, decodeSinkBinding(*bytes).during("read " + path));
    } else if (bytes.error().code != Errc::kNotFound) {
        return bytes.error();
    } else if (fresh != 0 && wanted.kind != SinkUri::Kind::kNull) {
        made = {name, wanted.mode, fresh};
    }
    if (made.mode != wanted.mode || !(isSameSink(made.uri, name) || hasMoved(disk, options, made)))
        return Error{
            Errc::kInvalid,
            options.dataDirectory + " was created with " + wordsOf(made.uri, made.mode)
                + ", not with " + wordsOf(name, wanted.mode)
                + ": outputs would be missing or duplicated: use the same --sink, or another --data"
                + (made.stream == 0 ? "; `run --reprocess` adds a sink"
                                    : "; `foreshard resink --sink` changes the sink")};
    FS_TRY_STATUS(checkSink(disk, options, made.stream));
    if (made.stream != 0 && (!bytes.ok() || (isOnDisk(wanted) && made.uri != name)))
        FS_TRY_STATUS(disk.writeWhole(path, encodeSinkBinding({name, made.mode, made.stream})));
    return made.stream;
}

Result<StreamDescription> describeForSink(Disk& disk, const SinkSettings& options,
                                          std::uint64_t stream)
{
    const std::string& data = options.dataDirectory;
    FS_TRY(const Job job, jobOf(options.schema));
    FS_TRY(const std::unique_ptr<KeyedOperator> keyed, makeOperator(options.schema));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    StreamDescription description{stream, layoutOf(job, *keyed), {}};
    const AssignmentState& map = known.assignment;
    description.layout.byShard =
        (map.shards.empty() ? options.routing : map.routing) == RoutingMode::kClass;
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
