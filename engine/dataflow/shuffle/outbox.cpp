#include "engine/dataflow/shuffle/outbox.h"

namespace foreshard {

Outbox::Outbox(const ShuffleLink& link, std::uint64_t writer, bool isNew,
               const ShuffleProgress& logged)
    : link_(link)
{
    for (std::size_t i = 0; i < link.partition.count; ++i) {
        Destination& to = destinations_.emplace_back(link, i);
        to.label = {link.job, link.partition.index, writer, 0, link.copy != nullptr};
        if (i < logged.senders.size()) to.sent = logged.senders[i].sent;
        to.creates = isNew;
    }
}

void Outbox::Destination::start()
{
    call.startAppend(
        [this](BrokerLog& log) { return prepare(log); },
        [this](BrokerLog&, const std::vector<std::uint64_t>& positions) -> Status {
            FS_CHECK(!positions.empty());
            lastPosition = positions.back();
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
    if (std::exchange(needsCopy, false)) copy->keep(name, sending, messages);
    storedBytes = 0;
    for (const Bytes& message : messages)
        storedBytes += message.size();
    return messages;
}

void Outbox::send(std::vector<Bytes> payloads)
{
    FS_CHECK(isIdle() && payloads.size() == destinations_.size());
    const Instant now = link_.strand.now();
    for (std::size_t i = 0; i < payloads.size(); ++i) {
        Destination& to = destinations_[i];
        if (payloads[i].empty() && now < to.probeAt) continue;
        ++unstored_;
        to.payload = std::move(payloads[i]);
        if (to.copy) to.stamp(now);
        to.start();
    }
}

void Outbox::Destination::stamp(Instant now)
{
    constexpr Nanos kFirstProbe = 2s;
    constexpr Nanos kProbePauseMax = 60s;
    const bool isFirst = probePause == 0ns;
    needsCopy = !payload.empty();
    ParcelStamp made = copy->stamp(isFirst);
    made.receipt.number.count = (isFirst ? 0 : sent.count) + (needsCopy ? 1 : 0);
    made.previous = sent;
    made.appendTo(payload);
    sending = made.receipt.number;
    probePause = needsCopy ? kFirstProbe : std::min(3 * probePause, kProbePauseMax);
    probeAt = now + probePause;
}

bool Outbox::isProbeDue() const
{
    return std::ranges::any_of(destinations_, [now = link_.strand.now()](const Destination& to) {
        return now >= to.probeAt;
    });
}

void Outbox::addSent(ShuffleProgress& progress) const
{
    for (std::size_t i = 0; i < destinations_.size(); ++i)
        progress.senders.at(i).sent = destinations_[i].sent;
}

void Outbox::Destination::measure()
{
    measures = true;
    call.startAppend(
        [this](BrokerLog& log) -> Result<std::vector<Bytes>> {
            FS_TRY(const LogExtent extent, log.extent());
            share.update(extent);
            return std::vector<Bytes>();
        },
        [](BrokerLog&, const std::vector<std::uint64_t>&) { return Status{}; });
}

void Outbox::measureShares()
{
    constexpr Nanos kPauseMax = 1s;
    measureAt_.reset();
    measurePause_ = std::min(measurePause_ + measurePause_ / 4 + kRoundEvery, kPauseMax);
    for (Destination& to : destinations_) {
        if (to.share.bytes() < link_.shareBytes() / 2) continue;
        ++unstored_;
        to.measure();
    }
}

void Outbox::endRound()
{
    full_ = std::ranges::any_of(destinations_, [most = link_.shareBytes()](const Destination& to) {
        return to.share.bytes() >= most;
    });
    if (!full_) {
        measureAt_.reset();
        measurePause_ = {};
    } else if (!measureAt_) {
        measureAt_ = link_.strand.now() + measurePause_;
        link_.strand.postAfter(measurePause_, link_.wake);
    } else if (link_.strand.now() >= *measureAt_) {
        measureShares();  // rounds of marks must not crowd this out
        full_ = !isIdle();
    }
}

Status Outbox::poll()
{
    if (isIdle()) {
        if (!measureAt_ || link_.strand.now() < *measureAt_) return {};
        measureShares();
    }
    for (Destination& to : destinations_) {
        if ((to.payload.empty() && !to.measures) || to.call.isRunning()) continue;
        FS_TRY(const bool stored, to.call.outcome());
        if (std::exchange(to.measures, false)) {
            --unstored_;
            continue;
        }
        if (!stored) {
            to.creates = to.creates || to.copy;  // the inbox may have been deleted
            to.start();
            continue;
        }
        FS_CHECK(unstored_ > 0);
        --unstored_;
        // The receiver counts payloads, and must not count less than the sender.
        to.share.add(to.lastPosition, std::min<std::uint64_t>(to.storedBytes, to.payload.size()),
                     InboxShare::stepOf(link_.shareBytes()));
        if (!to.copy || to.sending != to.sent) bytesSent_ += to.storedBytes;
        to.sent = to.sending;
        to.payload.clear();
    }
    if (isIdle()) endRound();
    return {};
}

std::string Outbox::problem() const
{
    for (const Destination& to : destinations_)
        if (!to.call.problem().empty()) return to.call.problem();
    return {};
}

}  // namespace foreshard
