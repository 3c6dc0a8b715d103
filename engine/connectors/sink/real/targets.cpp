#include "engine/connectors/sink/real/targets.h"

#include "engine/common/env/real/lock_probe.h"
#include "engine/common/model/byte_size.h"
#include "engine/common/model/event_time.h"
#include "engine/connectors/sink/fan_out_target.h"
#include "engine/connectors/sink/file_target.h"
#include "engine/connectors/sink/partition_sink.h"
#include "engine/connectors/sink/real/file_publisher.h"
#include "engine/connectors/sink/real/kafka_store.h"
#include "engine/connectors/sink/real/nats_store.h"
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/connectors/sink/real/sqlite_connection.h"
#include "engine/connectors/sink/real/store_target.h"

namespace foreshard {
namespace {

using Kind = SinkUri::Kind;

std::string parameter(const SinkUri& uri, const char* name, const char* usual = "")
{
    const auto found = uri.parameters.find(name);
    return found == uri.parameters.end() ? usual : found->second;
}

Error invalid(const std::string& what, const std::string& wanted)
{
    return {Errc::kInvalid, "the sink's " + what + " is invalid: use " + wanted};
}

bool isMadeOf(const std::string& name, const std::string& more)
{
    return !name.empty()
           && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_" + more)
                  == std::string::npos;
}

bool isSql(const SinkUri& uri) { return uri.kind == Kind::kSqlite || uri.kind == Kind::kPostgres; }

std::string tableOf(const SinkUri& uri)
{
    return parameter(uri, "table", uri.kind == Kind::kSqlite ? "results" : "");
}

// The parameters that are for the client's library.
std::string queryOf(const SinkUri& uri)
{
    std::string query;
    for (const auto& [name, value] : uri.parameters)
        if (!isSql(uri) || (name != "table" && name != "form"))
            query.append(query.empty() ? "" : "&").append(name).append("=").append(value);
    return query;
}

Result<Rotation> rotationOf(const SinkUri& uri)
{
    Rotation rotation;
    if (!uri.parameters.contains("rotate")) return rotation;
    for (const std::string_view limit : splitAt(uri.parameters.at("rotate"), ',')) {
        if (const auto bytes = parseByteSize(limit).value_or(0); bytes > 0 && rotation.bytes == 0)
            rotation.bytes = bytes;
        else if (const auto ms = parseSpanMs(limit).value_or(0); ms > 0 && rotation.ageMs == 0)
            rotation.ageMs = ms;
        else
            return invalid("rotate=", "a size like 100MB, a time like 1h, or both: 100MB,1h");
    }
    return rotation;
}

Result<std::string> compressedSuffixOf(const SinkUri& uri)
{
    if (!uri.parameters.contains("compress")) return std::string();
    const std::string name = parameter(uri, "compress");
    if (!uri.parameters.contains("rotate") || (name != "gzip" && name != "zstd"))
        return invalid("compress=",
                       "gzip or zstd together with rotate=, because files are compressed when they "
                       "are closed");
    return std::string(name == "gzip" ? ".gz" : ".zst");
}

Result<bool> escapesFormulas(const SinkUri& uri)
{
    const std::string value = parameter(uri, "escape-formulas", "false");
    if (value != "true" && value != "false") return invalid("escape-formulas=", "true or false");
    return value == "true";
}

Result<BrokerAddress> brokerOf(const SinkUri& uri)
{
    constexpr std::size_t kNameBytesMax = 239;  // Kafka's 249, less what the progress topic adds
    const std::string query = queryOf(uri);
    FS_TRY(BrokerAddress address,
           parseBrokerAddress((uri.kind == Kind::kKafka ? "kafka:" : "nats:") + uri.target
                              + (query.empty() ? "" : "?") + query));
    const bool repeats = uri.kind == Kind::kNats && parameter(uri, kOnDoubt) == "repeat";
    if (address.options.size() > (repeats ? 1U : 0U))
        return invalid("list of parameters",
                       "mode=, settings=FILE, on-doubt=repeat (for nats:), and client settings, "
                       "whose names contain a dot");
    const std::string& name = address.target;
    if (!isMadeOf(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-") || name.size() > kNameBytesMax
        || ('.' + name + '.').find("..") != std::string::npos)
        return invalid(
            "topic or subject",
            "one name of up to 239 letters, digits, _ and -, with dots between its parts");
    return address;
}

Result<std::string> nameOfTables(const SinkUri& uri)
{
    if (!isMadeOf(tableOf(uri), ""))
        return invalid("table=", "a name of lower-case letters, digits and _");
    const std::string form = parameter(uri, "form", "results");
    if (form != "results" && form != "log") return invalid("form=", "results or log");
    const std::string tables = "?table=" + tableOf(uri) + (form == "log" ? "&form=log" : "");
    if (uri.kind == Kind::kSqlite) return uri.uri + tables;
    FS_TRY(const PostgresSettings settings, parsePostgres(uri.target, queryOf(uri)));
    return "postgres:" + publicConninfo(settings) + tables;
}

Result<std::unique_ptr<SqlConnection>> connectionOf(const SinkUri& uri)
{
    if (uri.kind == Kind::kSqlite) return sqliteConnection(uri.target);
    FS_TRY(PostgresSettings settings, parsePostgres(uri.target, queryOf(uri)));
    return postgresConnection(std::move(settings));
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

Result<std::unique_ptr<SinkTarget>> openFileTarget(Env& env, const TargetOptions& options,
                                                   SinkTarget::Events events)
{
    const SinkUri& uri = options.uri;
    FS_TRY(Rotation rotation, rotationOf(uri));
    FS_TRY(std::string suffix, compressedSuffixOf(uri));
    FS_TRY(const bool escape, escapesFormulas(uri));
    const auto publisher = std::make_shared<FilePublisher>(uri.target, std::move(suffix),
                                                           options.log, options.endPatience);
    rotation.publish = [publisher](std::uint64_t number) { publisher->publish(number); };
    auto opened = FileTarget::open(env, {uri.target, uri.format}, std::move(rotation),
                                   std::move(events), {escape, options.log});
    const bool partitioned = uri.firstStream != 0;
    if (partitioned && !opened.ok() && opened.error().code == Errc::kBusy)
        return lockedByPredecessor(uri.target);
    FS_TRY(std::unique_ptr<SinkTarget> target, std::move(opened));
    if (!options.description) return target;
    for (const auto& [shard, n] : options.description->confirmed)
        FS_TRY_STATUS(checkHolds(shard, target->has(shard), n).during("sink " + uri.target));
    return target;
}

Result<std::unique_ptr<Store>> storeOfWriter(const SinkUri& uri, const OutputLayout& layout,
                                             const std::string& suffix)
{
    if (isSql(uri)) {
        FS_TRY(std::unique_ptr<SqlConnection> connection, connectionOf(uri));
        FS_TRY(SqlTables tables,
               SqlTables::of(layout, tableOf(uri), !holdsResults(uri), connection->dialect()));
        const std::string firstName = uri.firstStream != 0 ? tableOf(uri) : "";
        return {std::make_unique<SqlStore>(std::move(connection), tableOf(uri) + suffix,
                                           std::move(tables), firstName)};
    }
    FS_TRY(BrokerAddress address, brokerOf(uri));
    FS_TRY(address, withSettingsFile(std::move(address)));
    return uri.kind == Kind::kKafka ? kafkaStore(std::move(address), layout, suffix)
                                    : natsStore(std::move(address));
}

}  // namespace

Result<SinkUri> resolveSinkUri(const std::string& text)
{
    FS_TRY(SinkUri uri, parseSinkUri(text));
    if (uri.kind == Kind::kFile) {
        FS_TRY_STATUS(rotationOf(uri));
        FS_TRY_STATUS(compressedSuffixOf(uri));
        FS_TRY_STATUS(escapesFormulas(uri));
    } else if (isSql(uri)) {
        FS_TRY(uri.uri, nameOfTables(uri));
    } else if (uri.kind == Kind::kKafka || uri.kind == Kind::kNats) {
        FS_TRY(BrokerAddress address, brokerOf(uri));
        address.options.clear();
        uri.uri = publicUri(address);
    }
    return uri;
}

bool isOnDisk(const SinkUri& uri) { return uri.kind == Kind::kFile || uri.kind == Kind::kSqlite; }

bool holdsResults(const SinkUri& uri) { return isSql(uri) && parameter(uri, "form") != "log"; }

Result<std::unique_ptr<Store>> makeStore(const SinkUri& uri, const OutputLayout& layout)
{
    FS_TRY(std::unique_ptr<Store> first, storeOfWriter(uri, layout, ""));
    if (uri.partition == 0) return first;
    FS_TRY(auto own, storeOfWriter(uri, layout, ".p" + std::to_string(uri.partition)));
    return sharedStore(uri, std::move(own), std::move(first));
}

Result<std::unique_ptr<SinkTarget>> openTarget(const TargetOptions& options, Env& env,
                                               SinkTarget::Events events)
{
    if (options.uri.kind == Kind::kFile) return openFileTarget(env, options, std::move(events));
    const MakeStore make = [uri = options.uri](const OutputLayout& layout) {
        return makeStore(uri, layout);
    };
    return openStoreTarget(env, options.uri.uri, make, options.description, std::move(events));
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
