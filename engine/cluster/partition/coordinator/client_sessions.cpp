#include "engine/cluster/partition/coordinator/client_sessions.h"

#include "engine/cluster/membership/machine_door.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"

namespace foreshard {
namespace {

constexpr Nanos kWatcherSilence = 5s;

}  // namespace

ClientSessions::ClientSessions(Env env, const CoordinatorView& view, std::string cluster)
    : env_(env), view_(view), cluster_(std::move(cluster)), lastQuery_(env.random.next() >> 1U)
{
}

void ClientSessions::send(const std::string& client, const Message& message)
{
    env_.network.send("control", client, encode(message));
}

Status ClientSessions::watch(const std::string& client, const Command& command)
{
    if (!watchers_.contains(client) && watchers_.size() >= kWatchersMax)
        return errorOf(ErrorReason::kTooManyConsoles, {kWatchersMax});
    Watcher& watcher = watchers_[client];
    const auto* follow = std::get_if<FollowCommand>(&command.body);
    const bool whole = watcher.whole || watcher.partition != command.partition || follow == nullptr
                       || follow->has == 0;
    watcher = {env_.strand.now(), command.partition, follow != nullptr, whole};
    return {};
}

void ClientSessions::publish(const std::function<ClusterSnapshot()>& build)
{
    std::erase_if(watchers_, [now = env_.strand.now()](const auto& one) {
        return now - one.second.heard > kWatcherSilence;
    });
    const std::optional<ClusterSnapshot> before = std::exchange(published_, std::nullopt);
    SharedBytes whole;
    SharedBytes change;
    for (auto& [client, watcher] : watchers_) {
        if (watcher.partition != kNoPartition) continue;
        if (!published_) {
            published_.emplace();  // `build` asks isWatched()
            published_ = build();
        }
        const bool changes = !std::exchange(watcher.whole, !watcher.follows) && before;
        SharedBytes& message = changes ? change : whole;
        if (message.empty())
            message = changes ? encode(changeOf(*before, *published_)) : encode(*published_);
        env_.network.send("control", client, message);
    }
}

Status ClientSessions::checkWorker(std::uint32_t partition) const
{
    if (partition >= view_.partitions().size())
        return Error{Errc::kNotFound,
                     partitionName(partition) + ": no such partition: see `partitions`"};
    const PartitionSnapshot row = view_.describe(partition);
    const bool stops = row.state == PartitionState::kMoving && !view_.table().rows[partition].live;
    if (row.uptimeSeconds == 0 || stops)
        return Error{Errc::kBusy,
                     partitionName(partition) + " is " + nameOf(row.state) + ": "
                         + (row.problem.empty() ? "try again in a moment" : row.problem)};
    return {};
}

Status ClientSessions::toWorker(const std::string& client, Command command)
{
    const std::uint32_t id = std::exchange(command.partition, kNoPartition);
    FS_TRY_STATUS(checkWorker(id));
    env_.network.send(kCoordinator, kAgent + view_.table().rows[id].owner,
                      encodePartitionMessage({Relayed{id, client, encode(command)}}));
    return {};
}

void ClientSessions::fromWorker(const std::string& machine, const Relayed& relayed)
{
    const std::vector<PartitionAssignment>& rows = view_.table().rows;
    const std::uint32_t id = relayed.partition;
    if (id >= rows.size() || rows[id].owner != machine || !isOutsider(relayed.client)) return;
    Result<Message> message = decode(relayed.message);
    if (!message.ok()) return;
    if (auto* const reply = std::get_if<CommandReply>(&*message)) {
        if (!filter_ || !filter_(id, *reply)) send(relayed.client, *message);
        return;
    }
    auto* const change = std::get_if<SnapshotChange>(&*message);
    auto* const snapshot =
        change != nullptr ? &change->now : std::get_if<ClusterSnapshot>(&*message);
    // An engine keeps publishing for a few seconds after its subscriber has turned elsewhere.
    const auto watcher = watchers_.find(relayed.client);
    if (snapshot == nullptr || (watcher != watchers_.end() && watcher->second.partition != id))
        return;
    snapshot->partition = id;
    snapshot->dataDirectory = cluster_ + ", " + partitionName(id);  // the same after a move
    send(relayed.client, *message);
}

void ClientSessions::toHistory(const std::string& client, Command command)
{
    if (queries_.size() >= kWatchersMax) queries_.erase(queries_.begin());
    ++lastQuery_;
    queries_[lastQuery_] = {client, std::exchange(command.id, lastQuery_)};
    send("history", command);
}

void ClientSessions::fromHistory(LocateReply reply)
{
    const auto query = queries_.extract(reply.id);
    if (!query) return;
    reply.reply.id = query.mapped().id;
    send(query.mapped().client, std::move(reply.reply));
}

}  // namespace foreshard
