#include "engine/dataflow/shuffle/outbox.h"

namespace foreshard {

Outbox::Outbox(const ShuffleLink& link, std::uint64_t writer, bool isNew)
{
    for (std::size_t i = 0; i < link.partition.count; ++i) {
        Destination& to = destinations_.emplace_back(link, i);
        to.label = {link.job, link.partition.index, writer};
        to.creates = isNew;
    }
}

void Outbox::Destination::start()
{
    call.startAppend(
        [this](BrokerLog& log) { return prepare(log); },
        [](BrokerLog&, const std::vector<std::uint64_t>& positions) -> Status {
            FS_CHECK(!positions.empty());
            if (positions.back() - positions.front() <= parcelSpanMax(positions.size())) return {};
            return Error{
                Errc::kUnavailable,
                "appends are too slow: this machine's link is overloaded: check the network"};
        });
}

Result<std::vector<Bytes>> Outbox::Destination::prepare(BrokerLog& log)
{
    FS_CHECK(!payload.empty());
    if (creates) FS_TRY_STATUS(log.create());
    creates = false;
    ++label.attempt;
    std::vector<Bytes> messages = encodeParcel(label, payload);
    storedBytes = 0;
    for (const Bytes& message : messages)
        storedBytes += message.size();
    return messages;
}

void Outbox::send(std::vector<Bytes> payloads)
{
    FS_CHECK(isIdle() && payloads.size() == destinations_.size());
    for (std::size_t i = 0; i < payloads.size(); ++i) {
        if (payloads[i].empty()) continue;
        ++unstored_;
        destinations_[i].payload = std::move(payloads[i]);
        destinations_[i].start();
    }
}

Status Outbox::poll()
{
    if (isIdle()) return {};
    for (Destination& to : destinations_) {
        if (to.payload.empty() || to.call.isRunning()) continue;
        FS_TRY(const bool stored, to.call.outcome());
        if (!stored) {
            to.start();
            continue;
        }
        FS_CHECK(unstored_ > 0);
        --unstored_;
        bytesSent_ += std::exchange(to.storedBytes, 0);
        to.payload.clear();
    }
    return {};
}

std::string Outbox::problem() const
{
    for (const Destination& to : destinations_)
        if (!to.call.problem().empty()) return to.call.problem();
    return {};
}

}  // namespace foreshard
