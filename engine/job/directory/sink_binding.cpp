#include "engine/job/directory/sink_binding.h"

#include "engine/common/base/error_reason.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/sink_output.h"
#include "engine/job/directory/source_guard.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/plain_text.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/common/wire/codec.h"

namespace foreshard {
namespace {

// Checked before any record is taken: the sink itself would refuse only with the first outputs.
Status checkSink(Disk& disk, const SinkSettings& options, const SinkUri& sink, std::uint64_t stream)
{
    const auto marker = disk.readWhole(DataDirectory(options.dataDirectory).at(kResinkMarker));
    if (marker.ok() && !marker->empty())
        return Error{Errc::kGap, printable(*marker), ErrorReason::kNeedsResink};
    if (marker.ok())
        return Error{
            Errc::kGap,
            "sink " + sink.uri + " is incomplete: `foreshard resink` did not finish: run it again",
            ErrorReason::kNeedsResink};
    FS_TRY_STATUS(refuseTheSource(options.schema, sink));
    if (sink.kind != SinkUri::Kind::kFile) return {};
    FS_TRY(const std::uint64_t owner, sinkStreamOf(disk, sink.target));
    if (owner == 0 || owner == stream) return {};
    return Error{Errc::kInvalid,
        "sink " + sink.target
        + " contains the outputs of another data directory, according to its .progress file: "
          "the outputs would be mixed: use a separate file, or delete both files to start from "
          "scratch; "
          "`foreshard resink` restores earlier outputs", ErrorReason::kNeedsResink};
}

// The file was moved, perhaps with the data directory: its progress names the stream.
bool hasMoved(Disk& disk, const SinkSettings& options, const SinkUri& sink,
              const SinkBinding& binding)
{
    if (!isOnDisk(sink) || placelessSinkName(sink.uri) != placelessSinkName(binding.uri))
        return false;
    const Result<std::uint64_t> owner = ownerOfSink(disk, options, sink);
    return owner.ok() && *owner == binding.stream;
}

template <class Sinks>
std::string wordsOf(const Sinks& sinks)
{
    std::string words;
    for (const auto& sink : sinks)
        words += " --sink " + sinkWords(storedSinkName(sink.uri), sink.mode);
    return words.empty() ? " no --sink" : words;
}

}  // namespace

Result<std::map<std::size_t, SinkBinding>> boundSinks(Disk& disk, const DataDirectory& data)
{
    std::map<std::size_t, SinkBinding> all;
    for (std::size_t slot = 0; slot < (all.empty() ? 1 : kSinksMax); ++slot) {
        const std::string path = data.sinkBinding(slot);
        const Result<Bytes> bytes = disk.readWhole(path);
        if (!bytes.ok() && bytes.error().code == Errc::kNotFound) continue;
        if (!bytes.ok()) return bytes.error();
        FS_TRY(all[slot], decodeSinkBinding(*bytes).during("read " + path));
    }
    return all;
}

Result<SinkDifference> compareSinks(Disk& disk, const SinkSettings& options)
{
    SinkDifference difference{{}, {}, options.sinks};
    FS_TRY(difference.omitted, boundSinks(disk, options.dataDirectory));
    // By name first, because all sinks of a directory have the same owner.
    for (const bool moved : {false, true}) {
        std::erase_if(difference.added, [&](const SinkUri& sink) {
            const auto bound = std::ranges::find_if(difference.omitted, [&](const auto& one) {
                return one.second.mode == sink.mode
                       && (moved ? hasMoved(disk, options, sink, one.second)
                                 : isSameSink(one.second.uri, sink.uri));
            });
            if (bound == difference.omitted.end()) return false;
            if (isOnDisk(sink)) bound->second.uri = storedSinkName(sink.uri);
            difference.kept.insert(difference.omitted.extract(bound));
            return true;
        });
    }
    return difference;
}

Result<std::uint64_t> ownerOfSink(Disk& disk, const SinkSettings& options, const SinkUri& sink)
{
    if (!hasStore(sink)) return testSink(disk, sink, {});
    FS_TRY(const SinkOutput rows, sinkOutputOf(options.schema, sink.output));
    return testSink(disk, sink, rows.layout);
}

Result<std::uint64_t> bindSink(Disk& disk, const SinkSettings& options, std::uint64_t fresh)
{
    const DataDirectory data = options.dataDirectory;
    FS_TRY(const auto bound, boundSinks(disk, data));
    FS_TRY(SinkDifference sinks, compareSinks(disk, options));
    if (bound.empty() && fresh != 0) {
        for (const SinkUri& sink : std::exchange(sinks.added, {}))
            sinks.kept.emplace(sinks.kept.size(),
                               SinkBinding{storedSinkName(sink.uri), sink.mode, fresh});
    }
    if (sinks.any()) {
        std::vector<SinkBinding> stored;
        for (const auto& [slot, sink] : bound)
            stored.push_back(sink);
        return Error{
            Errc::kInvalid,
            options.dataDirectory + " was created with" + wordsOf(stored) + ", not with"
                + wordsOf(options.sinks)
                + ": outputs would be missing or duplicated: use the same --sink, or another --data"
                + (bound.empty() ? ""
                                 : "; `foreshard resink --sink` changes the sink, and replaces the "
                                   "job's rows in it"),
            bound.empty() ? ErrorReason::kUnspecified : ErrorReason::kNeedsResink};
    }
    const std::uint64_t stream = sinks.kept.empty() ? 0 : sinks.kept.at(0).stream;
    for (const SinkUri& sink : options.sinks)
        FS_TRY_STATUS(checkSink(disk, options, sink, stream));
    // Slot 0 comes last: it makes the others count.
    for (auto one = sinks.kept.rbegin(); one != sinks.kept.rend(); ++one) {
        const auto& [slot, sink] = *one;
        if (bound.empty() || bound.at(slot).uri != sink.uri)
            FS_TRY_STATUS(disk.writeWhole(data.sinkBinding(slot), encodeSinkBinding(sink)));
    }
    return stream;
}

Result<StreamDescription> describeForSink(Disk& disk, const SinkSettings& options,
                                          std::uint64_t stream, const std::string& output)
{
    const std::string& data = options.dataDirectory;
    FS_TRY(const SinkOutput rows, sinkOutputOf(options.schema, output));
    FS_TRY(const ControlState known, SingleControlLog::read(disk, data));
    StreamDescription description{stream, rows.layout, {}};
    const AssignmentState& map = known.assignment;
    description.layout.byShard =
        (map.shards.empty() ? options.routing : map.routing) == RoutingMode::kClass;
    for (const auto& [id, shard] : map.shards) {
        const CheckpointInfo* const newest = known.checkpoints.newest(id);
        if (newest == nullptr || shard.stage != rows.stage) continue;
        // Damage is for the node that restores the shard to deal with.
        const Result<Bytes> packed = CheckpointStore::loadOutputs(disk, data, *newest);
        OutputCore outputs(SinkMode::kCommitted, 0);
        if (packed.ok() && outputs.load(*packed).ok()) description.confirmed[id] = outputs.floor();
    }
    return description;
}

}  // namespace foreshard
