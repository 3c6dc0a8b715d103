#include "engine/cluster/partition/coordinator/service_router.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/common/wire/partition_codec.h"

namespace foreshard {

ServiceRouter::ServiceRouter(Strand& strand, Network& network, const MachineDoor& door,
                             std::string machine, const Agent& agent, PartitionWorkers& workers)
    : strand_(strand),
      network_(network),
      door_(door),
      machine_(std::move(machine)),
      agent_(agent),
      workers_(workers),
      services_([this](Routed routed) {
          strand_.post(lifetime_.guard([this, routed = std::move(routed)]() mutable {
              route(kNoPartition, std::move(routed));
          }));
      })
{
}

ServiceRouter::~ServiceRouter() { network_.close(kRouter); }

Status ServiceRouter::start()
{
    return network_.open(kRouter, strand_,
                         [this](const std::string& from, const SharedBytes& bytes) {
                             take(from.substr(from.find('/') + 1), bytes);
                         });
}

void ServiceRouter::route(std::uint32_t partition, Routed routed)
{
    routed.from = {machine_, partition};
    if (routed.to.machine.empty() && routed.to.partition != kNoPartition) {
        routed.to.machine = agent_.ownerOf(routed.to.partition);
        if (routed.to.machine.empty()) return;
    }
    if (routed.to.machine == machine_) return deliver(std::move(routed));
    const std::string to = kRouter + routed.to.machine;
    network_.send(kRouter + machine_, to, encodePartitionMessage({std::move(routed)}));
}

void ServiceRouter::take(const std::string& sender, const SharedBytes& bytes)
{
    Result<PartitionMessage> message = decodePartitionMessage(bytes);
    auto* const routed = message.ok() ? std::get_if<Routed>(&message->body) : nullptr;
    const Machine* const machine = machineNamed(door_.roster(), sender);
    if (routed == nullptr || machine == nullptr) return;
    const bool mayWork = machine->is(MachineRole::kEdge) || machine->is(MachineRole::kNode);
    const bool mayBe =
        routed->from.partition != kNoPartition
            ? mayWork
            : machine->is(MachineRole::kControl) || machine->is(MachineRole::kPredictor)
                  || routed->service == kViewService || routed->service == kLogReplyService
                  || routed->service == kJobTrafficService
                  || routed->service == kCatalogOrderService;
    routed->from.machine = sender;
    if (mayBe) deliver(std::move(*routed));
}

void ServiceRouter::deliver(Routed routed)
{
    if (routed.to.partition == kNoPartition)
        services_.deliver(std::move(routed));
    else
        workers_.deliver(std::move(routed));
}

}  // namespace foreshard
