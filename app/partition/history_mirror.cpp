#include "app/partition/history_mirror.h"

#include "engine/common/wire/codec.h"

namespace foreshard {
namespace {

constexpr char kSampleService[] = "samples";
constexpr std::uint64_t kSamplesPerCopy = 3;  // a gap of Outage::kSilenceMs would be an outage
constexpr std::size_t kUnsentEventsMax = 1024;

}  // namespace

void HistoryMirror::connect(ServiceNetwork& network, Strand& strand)
{
    network_ = &network;
    listener_ = network.listen(kSampleService, strand, std::bind_front(&HistoryMirror::take, this));
}

void HistoryMirror::record(HistoryEntry entry)
{
    // The audit log has the commands, with their actors.
    const auto* const event = std::get_if<HistoryEvent>(&entry);
    if (event != nullptr && event->kind != EventKind::kCommand && unsent_.size() < kUnsentEventsMax)
        unsent_.push_back(
            {0, event->wallMs, event->severity, event->kind, event->text, event->code});
    writer_.record(std::move(entry));
}

void HistoryMirror::sample(ClusterSnapshot status)
{
    // The status has these only while a console is connected.
    const auto drop = [](auto&... lists) { (lists.clear(), ...); };
    drop(status.shards, status.checkpoints, status.moves, status.plans, status.proposals);
    if (samples_++ % kSamplesPerCopy == 0) {
        status.events = std::exchange(unsent_, {});
        const SharedBytes copy = encode(status);
        for (const MachineSnapshot& machine : status.machines)
            if (machine.member >= 0 && !machine.leads)
                network_->send({machine.name}, kSampleService, copy);
    }
    writer_.sample(std::make_shared<const ClusterSnapshot>(std::move(status)));
}

void HistoryMirror::take(const ServicePeer& from, const SharedBytes& bytes)
{
    Result<Message> message = decode(bytes);
    auto* const status = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
    if (status == nullptr || from.partition != kNoPartition) return;
    for (const EventSnapshot& event : status->events)
        writer_.record(HistoryEvent{
            event.wallMs, event.severity, event.kind, event.text, {}, {}, {}, {}, event.code});
    writer_.sample(std::make_shared<const ClusterSnapshot>(std::move(*status)));
}

}  // namespace foreshard
