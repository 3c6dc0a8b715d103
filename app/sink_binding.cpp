#include "app/sink_binding.h"

#include "app/source_guard.h"
#include "engine/model/data_directory.h"
#include "engine/sink/sink_file.h"
#include "engine/wire/codec.h"

namespace foreshard {
namespace {

// Checked before any record is taken: the sink itself would refuse only with the first outputs.
Status checkSinkFile(Disk& disk, const EngineHostOptions& options, std::uint64_t stream)
{
    if (options.sink.kind != SinkUri::Kind::kFile) return {};
    FS_TRY_STATUS(refuseTheSource(options.edge.schema, options.sink.target, "sink"));
    FS_TRY(const std::uint64_t owner, sinkStreamOf(disk, options.sink.target));
    if (owner == 0 || owner == stream) return {};
    return Error{Errc::kInvalid, "sink " + options.sink.target
                                     + " holds the outputs of another data directory, as its "
                                       ".progress says: they would mix: give this one a file of "
                                       "its own, or remove both files to begin anew"};
}

}  // namespace

Result<std::uint64_t> bindSink(Disk& disk, const EngineHostOptions& options, std::uint64_t fresh)
{
    std::uint64_t stream = 0;
    const std::string path = DataDirectory(options.control.dataDirectory).sinkBinding();
    const SinkUri& wanted = options.sink;
    const std::string words = wanted.kind == SinkUri::Kind::kNull
                                  ? "no --sink"
                                  : "--sink " + wanted.uri + "?mode=" + nameOf(wanted.mode);
    std::string made = "no --sink";
    const Result<Bytes> bytes = disk.readWhole(path);
    if (bytes.ok()) {
        FS_TRY(const SinkBinding binding, decodeSinkBinding(*bytes).during("read " + path));
        made = "--sink " + binding.uri + "?mode=" + nameOf(binding.mode);
        stream = binding.stream;
    } else if (bytes.error().code != Errc::kNotFound) {
        return bytes.error();
    } else if (fresh != 0 && wanted.kind != SinkUri::Kind::kNull) {
        stream = fresh;
        FS_TRY_STATUS(checkSinkFile(disk, options, stream));
        FS_TRY_STATUS(disk.writeWhole(path, encodeSinkBinding({wanted.uri, wanted.mode, stream})));
        return stream;
    }
    if (made == words) {
        FS_TRY_STATUS(checkSinkFile(disk, options, stream));
        return stream;
    }
    return Error{Errc::kInvalid, options.control.dataDirectory + " was made with " + made
                                     + ", not with " + words
                                     + ": outputs would be missing or doubled: use the same "
                                       "--sink, or another --data"};
}

}  // namespace foreshard
