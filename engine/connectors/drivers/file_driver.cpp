// Text files.
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/env/real/worker_pool.h"
#include "engine/connectors/drivers/all_drivers.h"
#include "engine/connectors/drivers/parameters.h"
#include "engine/connectors/sink/file_target.h"
#include "engine/connectors/sink/real/file_publisher.h"
#include "engine/connectors/source/files/file_names.h"

#include <algorithm>
#include <system_error>

namespace foreshard {
namespace {

// A folder or pattern is represented by its first file. Pipes are not read: that would take rows.
Result<SourceSample> testFiles(const std::string& text)
{
    FS_TRY(const SourceUri uri, parseSourceUri(text));
    const std::string& path = uri.path;
    const auto tree = makePosixFileTree();
    if (path == "-" || tree->kindOf(path) == FileTree::Kind::kOther) return SourceSample{};
    std::string first = path;
    if (const FilePattern pattern = FilePattern::of(*tree, path); pattern.many) {
        FS_TRY(FileTree::Listing listing, tree->list(pattern.folders));
        std::erase_if(listing.files, [&pattern](const FileFacts& file) {
            return file.size == 0 || !pattern.matches(file.path);
        });
        if (listing.files.empty())
            return Error{Errc::kNotFound, "no file matches: check the folder or pattern"};
        first = std::ranges::min_element(listing.files, {}, &FileFacts::path)->path;
    }
    FS_TRY_STATUS(PosixDisk().openInput(first));
    return SourceSample{first};
}

Result<std::string> compressedSuffixOf(const SinkUri& uri)
{
    if (!uri.parameters.contains("compress")) return std::string();
    const std::string name = uri.parameter("compress");
    if (!uri.parameters.contains("rotate") || (name != "gzip" && name != "zstd"))
        return invalidSinkOption(
            "compress=",
            "gzip or zstd together with rotate=, because files are compressed when they "
            "are closed");
    return std::string(name == "gzip" ? ".gz" : ".zst");
}

Result<Formulas> formulasOf(const SinkUri& uri)
{
    const std::string value = uri.parameter("escape-formulas", "true");
    if (value != "true" && value != "false")
        return invalidSinkOption("escape-formulas=", "true or false");
    return value == "true" ? Formulas::kEscaped : Formulas::kRaw;
}

Result<std::string> resolveFileSink(const SinkUri& uri)
{
    FS_TRY_STATUS(rotationOf(uri));
    FS_TRY_STATUS(compressedSuffixOf(uri));
    FS_TRY_STATUS(formulasOf(uri));
    return uri.uri;
}

Error lockedByPredecessor(const std::string& path)
{
    const auto holder = lockHolder(path + ".lock");
    const std::string process = holder.ok() && *holder ? **holder : "another process";
    const char* advice =
        ": the partition's previous worker is probably frozen or isolated: end that process with "
        "`kill -9` on its machine, or shut the machine down, and do not delete the lock file; the "
        "partition then resumes without loss";
    return {Errc::kBusy, "sink " + path + " is locked by " + process + advice};
}

std::unique_ptr<Workers> makeFormatWorkers()
{
    constexpr std::size_t kCountMax = 4;
    try {
        return std::make_unique<WorkerPool>(std::min(WorkerPool::defaultCount(), kCountMax));
    } catch (const std::system_error&) {
        return nullptr;
    }
}

Result<std::unique_ptr<SinkTarget>> openFileTarget(Env& env, const TargetOptions& options,
                                                   SinkTarget::Events events)
{
    const SinkUri& uri = options.uri;
    FS_TRY(Rotation rotation, rotationOf(uri));
    FS_TRY(std::string suffix, compressedSuffixOf(uri));
    FS_TRY(const Formulas formulas, formulasOf(uri));
    const auto publisher = std::make_shared<FilePublisher>(uri.target, std::move(suffix),
                                                           options.log, options.endPatience);
    rotation.publish = [publisher](std::uint64_t number) { publisher->publish(number); };
    auto opened =
        FileTarget::open(env, {.path = uri.target, .format = uri.format, .formulas = formulas},
                         std::move(rotation), std::move(events), {makeFormatWorkers});
    const bool partitioned = uri.firstStream != 0;
    if (partitioned && !opened.ok() && opened.error().code == Errc::kBusy)
        return lockedByPredecessor(uri.target);
    FS_TRY(std::unique_ptr<SinkTarget> target, std::move(opened));
    if (!options.description) return target;
    for (const auto& [shard, n] : options.description->confirmed)
        FS_TRY_STATUS(checkHolds(shard, target->has(shard), n).during("sink " + uri.target));
    return target;
}

}  // namespace

ConnectorDriver fileDriver()
{
    ConnectorDriver driver;
    driver.source.test = testFiles;
    driver.sink.test = [](Disk& disk, const SinkUri& uri, const OutputLayout&) {
        return sinkStreamOf(disk, uri.target);
    };
    driver.sink.resolve = resolveFileSink;
    driver.sink.open = openFileTarget;
    return driver;
}

}  // namespace foreshard
