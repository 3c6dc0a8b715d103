#include "engine/dataflow/shuffle/shuffle_progress.h"

#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint64_t kHasStamps = 1U << 13U;  // added to the number of senders
constexpr unsigned kHasEnded = 1;
constexpr unsigned kHasRound = 2;

}  // namespace

void SenderMark::raise(const SenderMark& other)
{
    watermarkMs = std::max(watermarkMs, other.watermarkMs);
    streamMs = std::max(streamMs, other.streamMs);
    arrivalMs = std::max(arrivalMs, other.arrivalMs);
    if (other.round.owner >= round.owner)
        ended = other.ended || (ended && other.round.owner == round.owner);
    round = std::max(round, other.round);
}

void SenderMark::write(Bytes& out) const
{
    for (const std::int64_t ms : {watermarkMs, streamMs, arrivalMs})
        appendNumber(out, ms);
    const bool hasRound = round.owner != 0;
    appendNumber(out,
                 static_cast<std::uint8_t>((ended ? kHasEnded : 0) | (hasRound ? kHasRound : 0)));
    if (!hasRound) return;
    for (const std::uint64_t number : {round.owner, round.started, round.ended, round.abandoned})
        appendVarint(out, number);
}

SenderMark SenderMark::read(NumberReader& in)
{
    SenderMark mark{in.take<std::int64_t>(), in.take<std::int64_t>(), in.take<std::int64_t>()};
    const auto flags = in.take<std::uint8_t>();
    mark.ended = (flags & kHasEnded) != 0;
    if ((flags & kHasRound) != 0)
        mark.round = {takeVarint(in), takeVarint(in), takeVarint(in), takeVarint(in)};
    return mark;
}

SenderMark ShuffleProgress::combined(bool keepOpen) const
{
    SenderMark all;
    std::int64_t leastMs = kNeverMs;
    for (const SenderProgress& sender : senders) {
        all.raise(sender.mark);
        if (!sender.mark.ended || (keepOpen && sender.mark.watermarkMs != kNoTime))
            leastMs = std::min(leastMs, sender.mark.watermarkMs);
    }
    all.watermarkMs = std::min(all.watermarkMs, leastMs);
    all.ended = std::ranges::all_of(senders, &SenderMark::ended, &SenderProgress::mark);
    return all;
}

std::uint32_t ShuffleProgress::slowest() const
{
    const std::int64_t leastMs = combined().watermarkMs;
    std::uint32_t found = 0;
    bool holdsBack = false;
    for (std::uint32_t i = 0; i < senders.size(); ++i) {
        const SenderMark& mark = senders[i].mark;
        holdsBack = holdsBack || mark.watermarkMs > leastMs;
        if (found == 0 && !mark.ended && mark.watermarkMs == leastMs) found = i + 1;
    }
    return holdsBack ? found : 0;
}

void ShuffleProgress::write(Bytes& out) const
{
    const bool hasStamps = std::ranges::any_of(senders, [](const SenderProgress& one) {
        return one.receipt.number.claim != 0 || one.sent.claim != 0;
    });
    appendNumber(out, inbox.previousCrc);
    for (const std::uint64_t number :
         {inbox.next, rowsReceived, rowsSent, senders.size() + (hasStamps ? kHasStamps : 0)})
        appendVarint(out, number);
    for (const SenderProgress& sender : senders) {
        sender.mark.write(out);
        appendVarint(out, sender.received.size());
        for (const auto& [of, newest] : sender.received) {
            appendVarint(out, of);
            appendVarint(out, newest);
        }
        if (!hasStamps) continue;
        sender.receipt.write(out);
        appendParcelNumber(out, sender.sent);
    }
}

ShuffleProgress ShuffleProgress::read(NumberReader& in)
{
    ShuffleProgress progress;
    progress.inbox.previousCrc = in.take<std::uint32_t>();
    for (std::uint64_t* number : {&progress.inbox.next, &progress.rowsReceived, &progress.rowsSent})
        *number = takeVarint(in);
    const std::uint64_t head = takeVarint(in);
    for (std::uint64_t count = head & ~kHasStamps; count > 0 && in.ok(); --count) {
        SenderProgress& sender = progress.senders.emplace_back();
        sender.mark = SenderMark::read(in);
        for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left) {
            const std::uint64_t of = takeVarint(in);
            sender.received[of] = takeVarint(in);
        }
        if ((head & kHasStamps) == 0) continue;
        sender.receipt = ParcelReceipt::read(in);
        sender.sent = takeParcelNumber(in);
    }
    return progress;
}

std::int64_t TimeFollower::follow(std::int64_t othersMs, std::int64_t quietMs)
{
    if (std::exchange(quietMs_, quietMs) > quietMs) heard_.clear();
    if (heard_.empty() || (heard_.back().first < quietMs && heard_.back().second < othersMs))
        heard_.emplace_back(quietMs, othersMs);
    std::int64_t ms = kNoTime;
    for (; !heard_.empty() && heard_.front().first + kGraceMs <= quietMs; heard_.pop_front())
        ms = heard_.front().second;
    return ms;
}

}  // namespace foreshard
