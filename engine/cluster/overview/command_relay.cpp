#include "engine/cluster/overview/command_relay.h"

#include "engine/common/base/error_catalog.h"
#include "engine/control/view/command_reply.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr Nanos kWorkerRepliesWithin = 5min;
constexpr std::size_t kShufflesMax = 32;

void addHitsAfterShuffle(CommandReply& found, const CommandReply& more)
{
    found.hits.insert(found.hits.end(), more.hits.begin(), more.hits.end());
    std::ranges::stable_sort(found.hits, {}, &LocateHit::stage);
    found.message += "; after the shuffle: ";
    found.message += more.message.empty() ? "no stage has the rows yet" : more.message;
    found.trails = more.ok ? more.trails : Bytes();
}

}  // namespace

CommandRelay::CommandRelay(const CoordinatorPort& port)
    : port_(port), lastId_(port.env.random.next() >> 1U)
{
}

CommandRelay::Process CommandRelay::processOf(std::uint32_t partition) const
{
    return {port_.view.table().rows[partition].epoch,
            port_.view.partitions()[partition].worker.restarts};
}

Status CommandRelay::begin(const std::string& client, const Command& command,
                           const ClusterSnapshot& status)
{
    CommandBody body = command.body;
    if (auto* const results = std::get_if<ResultsCommand>(&body))
        for (const CoordinatorView::Partition& one : port_.view.partitions())
            results->streamTimeMs =
                std::max(results->streamTimeMs, one.summary.source.streamTimeMs);
    FS_TRY(const CommandRoutes routes, routeCommand(body, status));
    return ask(client, command, routes, {});
}

Status CommandRelay::ask(const std::string& client, const Command& command,
                         const CommandRoutes& routes, Done done)
{
    if (requests_.size() >= kRequestsMax) return errorOf(ErrorReason::kTooManyCommands);
    return send({client, command, port_.view.now() + kWorkerRepliesWithin, std::move(done)},
                routes);
}

Status CommandRelay::send(Request request, const CommandRoutes& routes)
{
    for (const auto& [partition, body] : routes)
        FS_TRY_STATUS(port_.clients.checkWorker(partition));
    Command relayed = request.command;
    relayed.id = ++lastId_;
    relayed.expectVersion = 0;
    for (const auto& [partition, body] : routes) {
        relayed.partition = partition;
        relayed.body = body;
        FS_TRY_STATUS(port_.clients.toWorker(request.client, relayed));
        request.awaited[partition] = processOf(partition);
    }
    requests_.emplace(relayed.id, std::move(request));
    return {};
}

bool CommandRelay::take(std::uint32_t partition, CommandReply& reply)
{
    const auto found = requests_.find(reply.id);
    if (found == requests_.end()) return false;
    Request& request = found->second;
    if (request.awaited.erase(partition) > 0) request.replies[partition] = std::move(reply);
    if (request.awaited.empty()) finish(std::move(requests_.extract(found).mapped()));
    return true;
}

void CommandRelay::tick()
{
    std::vector<std::pair<std::uint32_t, CommandReply>> failures;
    for (const auto& [id, request] : requests_) {
        for (const auto& [partition, process] : request.awaited) {
            if (process == processOf(partition) && port_.view.now() < request.until
                && port_.clients.checkWorker(partition).ok())
                continue;
            const Error error{Errc::kUnavailable,
                              std::string("the partition's worker stopped before it replied: ")
                                  + (onlyAsks(request.command)
                                         ? "try again"
                                         : "the command may have been applied: see `plans`")};
            failures.emplace_back(partition, refused({}, {.id = id, .body = {}}, error));
        }
    }
    for (auto& [partition, failure] : failures)
        take(partition, failure);
}

void CommandRelay::finish(Request request)
{
    if (request.done) return request.done(request.replies);
    CommandReply combined = combineReplies(std::exchange(request.replies, {}));
    if (request.found)
        addHitsAfterShuffle(*request.found, combined);
    else
        request.found = std::move(combined);
    CommandReply& found = *request.found;
    const auto* const locate = std::get_if<LocateCommand>(&request.command.body);
    Bytes trails = std::exchange(found.trails, {});
    if (locate == nullptr || trails.empty() || ++request.shuffles > kShufflesMax)
        return reply(request, std::move(found));
    LocateCommand next = *locate;
    next.trails = std::move(trails);
    CommandRoutes routes;
    for (next.partition = 0; next.partition < port_.view.partitions().size(); ++next.partition)
        routes.emplace(next.partition, next);
    const Status sent = send(request, routes);
    if (sent.ok()) return;
    found.message += "; not followed through the shuffle: " + sent.error().message;
    reply(request, std::move(found));
}

void CommandRelay::reply(const Request& request, CommandReply reply)
{
    reply.id = request.command.id;
    reply.version = port_.view.table().version;
    if (!reply.ok) reply.results.clear();
    port_.clients.send(request.client, std::move(reply));
}

}  // namespace foreshard
