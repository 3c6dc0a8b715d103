#include "engine/cluster/nodes/worker_nodes.h"

#include "engine/common/wire/cluster_codec.h"
#include "engine/common/wire/partition_codec.h"
#include "engine/common/wire/senders.h"

namespace foreshard {

WorkerNodes::WorkerNodes(WorkerSeat seat) : seat_(std::move(seat))
{
    Strand& strand = seat_.env.strand;
    listeners_.push_back(seat_.services.listen(
        kNodeService, strand, std::bind_front(&WorkerNodes::fromNodeService, this)));
    for (const char* service : {kGuestService, kHandOverService})
        listeners_.push_back(seat_.services.listen(
            service, strand, std::bind_front(&WorkerNodes::fromCoordination, this)));
}

NodeDoor WorkerNodes::nodeDoor()
{
    const auto send = [this](Carried carried) {
        if (owner_.owns()) return owner_.fromOwnNode(std::move(carried));
        post([this, carried = std::move(carried)]() mutable {
            guest_.fromNode(std::move(carried));
        });
    };
    return {&seat_.env.network, send, &guest_.edgeAhead()};
}

void WorkerNodes::assign(const PartitionAssignment& row)
{
    const std::lock_guard lock(mutex_);
    if (std::exchange(row_, row) == row) return;
    owner_.assign(row);
    post([this, row] { guest_.assign(row); });
    if (requests_) requests_->assign(row);
}

void WorkerNodes::reportReady()
{
    post([this] { guest_.reportReady(); });
}

void WorkerNodes::lead(PartitionEngine engine)
{
    const std::lock_guard lock(mutex_);
    requests_.emplace(seat_, engine).assign(row_);
    post([this, engine = std::move(engine)]() mutable { owner_.lead(std::move(engine)); });
}

void WorkerNodes::submit(const std::string& client, const SharedBytes& command)
{
    FS_CHECK(requests_.has_value());
    requests_->submit(client, command);
}

void WorkerNodes::observe(const ClusterSnapshot& status)
{
    FS_CHECK(requests_.has_value());
    requests_->observe(status);
}

void WorkerNodes::send(const std::string& from, const std::string& to, SharedBytes message)
{
    if (to.starts_with("node/")) return owner_.toNode({from, to, {}, std::move(message)});
    seat_.env.network.send(from, to, std::move(message));
}

void WorkerNodes::fromNodeService(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<MachineMessage> message = decodeMachineMessage(bytes);
    if (!message.ok() || from.partition != seat_.partition) return;
    if (owner_.owns()) return owner_.take(from, std::move(message->body));
    guest_.take(from, std::move(message->body));
}

void WorkerNodes::fromCoordination(const ServicePeer& from, const SharedBytes& bytes)
{
    const Result<PartitionMessage> message = decodePartitionMessage(bytes);
    if (!message.ok()) return;
    if (const auto* drained = std::get_if<HandOver>(&message->body)) guest_.take(from, *drained);
    const auto* const unmet = std::get_if<GuestWishes>(&message->body);
    const std::lock_guard lock(mutex_);
    if (unmet != nullptr && from.partition == kNoPartition && requests_) requests_->refused(*unmet);
}

}  // namespace foreshard
