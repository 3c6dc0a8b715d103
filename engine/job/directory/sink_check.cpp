#include "engine/job/directory/sink_check.h"

#include "engine/common/wire/codec.h"
#include "engine/connectors/drivers/sinks.h"
#include "engine/connectors/sink/sink_file.h"
#include "engine/job/directory/resink.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_output.h"

#include <filesystem>
#include <unistd.h>

namespace foreshard {
namespace {

Result<std::string> previewForJob(Disk& disk, const SinkSettings& settings, const SinkUri& sink,
                                  const StoreClaim& claim)
{
    FS_TRY(SinkOutput rows, sinkOutputOf(settings.schema, sink.output));
    rows.layout.byShard = settings.routing == RoutingMode::kClass;
    return previewSink(disk, sink, rows.layout, claim).during("sink " + sink.uri);
}

Status checkSinkIsWritable(const SinkUri& sink)
{
    if (!isOnDisk(sink)) return {};
    std::error_code unknown;
    const bool isFolder = sink.kind == SinkKind::kFolder;  // which is created with its parents
    auto folder =
        std::filesystem::absolute(sink.target + (isFolder ? "/" : ""), unknown).parent_path();
    while (isFolder && folder.has_relative_path() && !std::filesystem::exists(folder, unknown))
        folder = folder.parent_path();
    if (::access(folder.c_str(), W_OK) == 0
        && (isNewSinkFile(sink) || ::access(sink.target.c_str(), W_OK) == 0))
        return {};
    return Error{Errc::kReadOnly,
                 "sink " + sink.uri + " cannot be written: the file or its folder is read-only"}
        .withAdvice("change the permissions, or use another path");
}

// Whether the sink still has the rows that its progress counts.
Status checkIntact(Disk& disk, const SinkSettings& settings, const SinkUri& sink)
{
    FS_TRY(SinkOutput rows, sinkOutputOf(settings.schema, sink.output));
    rows.layout.byShard = settings.routing == RoutingMode::kClass;
    if (sink.kind == SinkKind::kDatabase || sink.kind == SinkKind::kFolder) {
        FS_TRY(const std::unique_ptr<Store> store, makeStore(sink, rows.layout));
        FS_TRY_STATUS(store->connect());
        FS_TRY(const std::string text, store->read());
        FS_TRY(StoreProgress progress, parseProgress(text));
        return store->compare(progress);
    }
    if (sink.kind != SinkKind::kFile) return {};
    FS_TRY(const Bytes bytes, disk.readWhole(sinkProgressPath(sink.target)));
    FS_TRY(const SinkProgress progress, decodeSinkProgress(bytes));
    std::error_code missing;
    const std::uintmax_t size = std::filesystem::file_size(sink.target, missing);
    if (progress.columns == rows.layout.cellLines() && (missing ? 0 : size) >= progress.bytes)
        return {};
    return Error{Errc::kInvalid,
                 "it cannot be continued: it has lost rows, or has other columns: use another "
                 "sink, or move the files of every partition away, with their .progress files"};
}

}  // namespace

Status checkNewSinks(Disk& disk, const SinkSettings& settings)
{
    for (const SinkUri& sink : settings.sinks)
        if (hasStore(sink)) FS_TRY_STATUS(previewForJob(disk, settings, sink, {}));
    return {};
}

Status publishSinks(const SinkSettings& settings)
{
    for (const SinkUri& sink : settings.sinks) {
        if (sink.kind != SinkKind::kFolder) continue;
        FS_TRY(const SinkOutput rows, sinkOutputOf(settings.schema, sink.output));
        FS_TRY_STATUS(
            publishSink(sink, rows.layout)
                .during("the last rows of sink " + sink.uri + " wait for the next start"));
    }
    return {};
}

Result<std::string> previewFilling(Disk& disk, const SinkSettings& settings, const SinkUri& sink,
                                   const std::vector<std::uint64_t>& numbers)
{
    FS_TRY(const std::uint64_t owner, checkAddable(disk, settings, sink, numbers));
    FS_TRY_STATUS(checkSinkIsWritable(sink));
    // A broker keeps what it has of the stream.
    if (sink.kind == SinkKind::kBroker && owner != 0) return std::string();
    return previewForJob(disk, settings, sink, {numbers.empty() ? 0 : numbers.back(), owner});
}

Result<bool> checkCatchUp(Disk& disk, const SinkSettings& settings, const SinkUri& sink,
                          std::uint64_t stream)
{
    FS_TRY(const std::uint64_t owner, checkAddable(disk, settings, sink, {stream}));
    FS_TRY_STATUS(checkSinkIsWritable(sink));
    if (owner == 0)
        FS_TRY_STATUS(previewForJob(disk, settings, sink, {stream}));
    else
        FS_TRY_STATUS(checkIntact(disk, settings, sink).during("sink " + sink.uri));
    return owner != 0;
}

Status rehearseFilling(Disk& disk, const SinkSettings& settings, const DataDirectory& built,
                       const std::vector<std::uint64_t>& numbers)
{
    for (const SinkUri& sink : settings.sinks) {
        if (sink.kind != SinkKind::kDatabase || isNewSinkFile(sink)) continue;
        FS_TRY(const std::uint64_t owner, checkAddable(disk, settings, sink, numbers));
        std::unique_ptr<Store> rewrite;
        const SinkFilling filling{.stream = numbers.back(), .owner = owner, .rewrite = &rewrite};
        FS_TRY_STATUS(fillSink(disk, {built.path(), {}}, sink, filling).during("sink " + sink.uri));
        FS_TRY_STATUS(rewrite->endRewrite(false).during("sink " + sink.uri));
    }
    return {};
}

bool isNewSinkFile(const SinkUri& sink)
{
    std::error_code unknown;
    return isOnDisk(sink) && !std::filesystem::exists(sink.target, unknown);
}

}  // namespace foreshard
