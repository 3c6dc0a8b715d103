#include "engine/connectors/drivers/sinks.h"

#include "engine/connectors/drivers/address_files.h"
#include "engine/connectors/drivers/driver.h"
#include "engine/connectors/sink/fan_out_target.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/real/store_target.h"
#include "engine/connectors/sink/sink_file.h"

#include <filesystem>

namespace foreshard {
namespace {

const SinkFunctions& sinkFunctionsOf(const SinkUri& uri) { return driverOf(uri.connector()).sink; }

}  // namespace

Result<SinkUri> resolveSinkUri(const std::string& text)
{
    FS_TRY(SinkUri uri, parseSinkUri(text));
    FS_TRY_STATUS(checkAddressFiles(uri.connector(), uri.target, text));
    if (const auto resolve = sinkFunctionsOf(uri).resolve) {
        FS_TRY(uri.uri, resolve(uri));
    }
    return uri;
}

bool isOnDisk(const SinkUri& uri) { return uri.connector().location == ConnectorLocation::kPath; }

bool hasStore(const SinkUri& uri)
{
    return uri.kind == SinkKind::kDatabase || uri.kind == SinkKind::kBroker
           || uri.kind == SinkKind::kFolder;
}

bool holdsResults(const SinkUri& uri)
{
    return uri.kind == SinkKind::kDatabase && uri.parameter("form") != "log";
}

Result<std::uint64_t> testSink(Disk& disk, const SinkUri& uri, const OutputLayout& layout)
{
    namespace fs = std::filesystem;
    std::error_code unknown;
    if (isOnDisk(uri) && uri.kind != SinkKind::kFolder
        && !fs::is_directory(fs::absolute(uri.target, unknown).parent_path(), unknown))
        return Error{Errc::kNotFound, "its folder is missing: create it"};
    return sinkFunctionsOf(uri).test(disk, uri, layout);
}

Result<std::unique_ptr<Store>> makeStore(const SinkUri& uri, const OutputLayout& layout)
{
    const auto storeOfWriter = sinkFunctionsOf(uri).makeStore;
    FS_CHECK(storeOfWriter != nullptr);
    FS_TRY(std::unique_ptr<Store> first, storeOfWriter(uri, layout, ""));
    if (uri.partition == 0) return first;
    FS_TRY(auto own, storeOfWriter(uri, layout, uri.writerSuffix()));
    return sharedStore(uri, std::move(own), std::move(first));
}

Result<std::unique_ptr<Store>> makeRewritingStore(const SinkUri& uri, const OutputLayout& layout,
                                                  std::unique_ptr<Store>& rewrite)
{
    if (!rewrite) {
        FS_TRY(rewrite, makeStore(uri, layout));
    }
    FS_TRY(std::unique_ptr<Store> store, rewrite->joinRewrite(uri.writerSuffix()));
    FS_CHECK(store != nullptr);
    if (uri.partition == 0) return store;
    return sharedStore(uri, std::move(store), nullptr);
}

Result<std::string> previewSink(Disk& disk, const SinkUri& uri, const OutputLayout& layout,
                                const StoreClaim& claim)
{
    std::string deletions;
    if (hasStore(uri)) {
        const auto readOnly = sinkFunctionsOf(uri).makeReadOnlyStore;
        FS_TRY(const auto store,
               readOnly != nullptr ? readOnly(disk, uri, layout) : makeStore(uri, layout));
        FS_TRY(deletions, store ? previewClaim(*store, claim) : std::string());
    } else if (std::error_code missing, unknown; isOnDisk(uri)) {
        const std::uintmax_t bytes = std::filesystem::file_size(uri.target, missing);
        if (!missing || std::filesystem::exists(sinkProgressPath(uri.target), unknown))
            deletions = "deletes the file (" + std::to_string(missing ? 0 : bytes)
                        + " bytes) and any files rotated from it";
    }
    return deletions.empty() ? deletions : "rewriting sink " + uri.uri + ' ' + deletions;
}

Status publishSink(const SinkUri& uri, const OutputLayout& layout)
{
    const auto publish = sinkFunctionsOf(uri).publish;
    return publish != nullptr ? publish(uri, layout) : Status{};
}

bool feedsSource(const SinkUri& uri, const std::string& source)
{
    const auto feeds = sinkFunctionsOf(uri).feeds;
    const Result<SourceUri> parsed = parseSourceUri(source);
    return feeds != nullptr && parsed.ok() && feeds(uri, *parsed);
}

Result<std::unique_ptr<SinkTarget>> openTarget(const TargetOptions& options, Env& env,
                                               SinkTarget::Events events)
{
    if (const auto open = sinkFunctionsOf(options.uri).open)
        return open(env, options, std::move(events));
    const MakeStore make = [uri = options.uri](const OutputLayout& layout) {
        return makeStore(uri, layout);
    };
    return openStoreTarget(env, options.uri.uri, make, options.description, std::move(events),
                           options.log);
}

Result<std::unique_ptr<SinkTarget>> openTargets(const std::vector<SinkUri>& uris,
                                                const std::vector<StreamDescription>& descriptions,
                                                const LogSink& log, Env& env,
                                                const SinkTarget::Events& events)
{
    TargetsByOutput targets;
    for (std::size_t i = 0; i < uris.size(); ++i) {
        FS_TRY(targets[descriptions[i].layout.output].emplace_back(),
               openTarget({uris[i], descriptions[i], log}, env, events));
    }
    return fanOutByOutput(std::move(targets));
}

}  // namespace foreshard
