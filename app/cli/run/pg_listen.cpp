#include "app/cli/run/pg_listen.h"

#include "app/settings/add_option.h"
#include "engine/common/model/byte_size.h"
#include "engine/server/views/view_feed.h"

namespace foreshard {

void addPgOptions(CLI::App& command, pg::ServerOptions& options)
{
    const auto inBytes = [](const std::string& size) {
        if (size.starts_with('-')) throw CLI::ValidationError("a size cannot be negative");
        const std::optional<std::uint64_t> bytes = parseByteSize(size);
        return bytes ? std::to_string(*bytes) : size;
    };
    addOption(command, "--pg-listen ADDRESS:PORT", options.address,
              "serve the views to PostgreSQL clients on this address, e.g. 127.0.0.1:5433");
    addOption(command, "--pg-users FILE", options.usersFile,
              "lines of NAME:PASSWORD; the user foreshard has FORESHARD_PG_PASSWORD");
    CLI::Option* const certificate =
        addOption(command, "--pg-cert FILE", options.certificate,
                  "TLS certificate chain in PEM; required unless the address is loopback");
    certificate->needs(
        addOption(command, "--pg-key FILE", options.key, "private key of --pg-cert in PEM")
            ->needs(certificate));
    addOption(command, "--pg-connections N", options.connections,
              "limit of PostgreSQL connections (default: 100)")
        ->check(CLI::Range(1U, 500U));
    addOption(command, "--pg-timeout SECONDS", options.timeoutSeconds,
              "time limit of a query (default: 60)")
        ->check(CLI::Range(1U, 86'400U));
    addOption(command, "--pg-query-memory SIZE", options.queryBytes,
              "memory for all running queries and their results (default: 512MiB; at most a "
              "quarter of the memory)")
        ->transform(inBytes);
    addOption(command, "--pg-view-memory SIZE", options.viewBytes,
              "largest view that is served (default: an eighth of the machine's memory)")
        ->transform(inBytes);
}

Result<ServedEngine> startServedEngine(EngineHostOptions options, const pg::ServerOptions& serving)
{
    FS_TRY(const std::shared_ptr<pg::Server> server, pg::Server::listen(serving));
    const std::shared_ptr<ViewFeed> feed = server ? ViewFeed::make() : nullptr;
    if (feed) options.wrapEdgeNetwork = std::bind_front(&ViewFeed::tap, feed);
    const LogSink log = options.control.log;
    const std::string directory = options.control.dataDirectory;
    FS_TRY(std::unique_ptr<EngineHost> host, EngineHost::start(std::move(options)));
    if (!server) return ServedEngine{std::move(host)};
    feed->start({host->disk(), directory, std::bind_front(&EngineHost::snapshot, host.get())});
    server->start(
        1,
        [feed, to = server.get()](std::uint32_t partition, SharedBytes message) {
            feed->request(std::move(message), std::bind_front(&pg::Server::receive, to, partition));
        },
        log, nullptr);
    // The feed stops replying before the deleter releases the server.
    return ServedEngine{std::move(host), {server.get(), [feed, server](void*) { feed->stop(); }}};
}

}  // namespace foreshard
