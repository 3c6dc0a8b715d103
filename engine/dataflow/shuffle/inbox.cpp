#include "engine/dataflow/shuffle/inbox.h"

#include "engine/dataflow/shuffle/inbox_share.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

namespace foreshard {
namespace {

constexpr Nanos kInboxWait = 200ms;      // a stop waits for the running read
constexpr Nanos kInboxReadEvery = 10ms;  // without a backlog, so that parcels share a batch
constexpr Nanos kInboxTrimEvery = 5s;
constexpr Nanos kInboxIdleWait = 1s;
constexpr Nanos kReportGapAfter = 3s;

std::vector<ParcelReceipt> receiptsOf(const std::vector<SenderProgress>& senders, std::size_t count)
{
    std::vector<ParcelReceipt> receipts(std::max(count, senders.size()));
    std::ranges::transform(senders, receipts.begin(), &SenderProgress::receipt);
    return receipts;
}

}  // namespace

Inbox::Inbox(const ShuffleLink& link, InboxPosition from, std::size_t readAheadBytes,
             const std::vector<SenderProgress>& senders)
    : link_(link),
      readAheadBytes_(readAheadBytes),
      released_(from.next),
      reader_{ParcelAssembler(link.job, from),
              ParcelOrder(receiptsOf(senders, link.partition.count))},
      call_(link, link.partition.index)
{
    reader_.hasRows = std::ranges::any_of(
        senders, [](const SenderProgress& one) { return !one.received.empty(); });
}

Status Inbox::Reader::open(BrokerLog& log)
{
    if (assembler.next() == 0) {
        FS_TRY_STATUS(log.create());
    } else {
        FS_TRY_STATUS(maintain(log, 0));
        FS_TRY(const auto messages, log.read(assembler.next() - 1, 1, kInboxWait));
        if (messages.empty()) return {};
        if (!assembler.follows(messages.front().bytes)) return Error{Errc::kGap, {}};
        for (std::size_t i = 1; i < messages.size(); ++i)
            FS_TRY_STATUS(add(messages[i]));
    }
    isOpen = true;
    return {};
}

Status Inbox::Reader::maintain(BrokerLog& log, std::uint64_t released)
{
    FS_TRY(const LogExtent extent, log.extent());
    if (extent.end < assembler.next() || extent.first > assembler.next())
        return Error{Errc::kGap, {}};
    // A position from before a loss may lie beyond unread parcels.
    released = std::min(released, order.limit({assembler.next()}).next);
    // The next owner compares the last released message.
    return released > extent.first + 1 ? log.trim(released - 1) : Status{};
}

Status Inbox::Reader::add(const LogMessage& message)
{
    if (message.position != assembler.next()) return {};  // after seek()
    FS_TRY(std::optional<Parcel> parcel, assembler.add(message.bytes));
    if (!parcel) return {};
    const std::uint64_t resumeAt = parcel->after.next;
    pinnedAt = resumeAt < assembler.next() ? std::optional(resumeAt) : std::nullopt;
    FS_TRY(const bool gapClosed, order.admit(*parcel));
    if (gapClosed) seek(parcel->after);
    parcels.push_back(std::move(*parcel));
    return {};
}

Status Inbox::Reader::read(BrokerLog& log, std::size_t bytesMax)
{
    FS_TRY(const auto messages,
           log.read(assembler.next(), bytesMax, foundNothing ? kInboxIdleWait : kInboxWait));
    foundNothing = messages.empty();
    for (const LogMessage& message : messages)
        FS_TRY_STATUS(add(message));
    return {};
}

void Inbox::Reader::seek(InboxPosition position)
{
    assembler.seek(position);
    order.forgetGaps();
    pinnedAt.reset();
    foundNothing = false;
}

Status Inbox::Reader::recover(BrokerLog& log, const Status& status)
{
    if (status.ok()) return {};
    isOpen = false;  // the broker may have restarted
    if (status.error().code != Errc::kGap && status.error().code != Errc::kNotFound) return status;
    // Nobody can repeat parcels without stamps.
    if (hasRows && !order.hasStamps()) return Error{Errc::kGap, {}};
    FS_TRY_STATUS(log.create());
    FS_TRY(const LogExtent extent, log.extent());
    seek({extent.first});
    isOpen = true;
    return {};
}

// The parcel of a writer that died in an append expires only after many further messages, which
// senders with a full share would never send. Parcels without content take their place.
Status Inbox::Reader::unpin(BrokerLog& log, const ShuffleLink& link)
{
    constexpr std::size_t kEmptyRoundsBytes = 4;
    Bytes payload;
    SenderMark{}.write(payload);
    if (link.stage == 0) payload.append(kEmptyRoundsBytes, '\0');
    const Bytes message = encodeParcel({link.job, link.partition.index}, payload).front();
    FS_TRY_STATUS(log.append(std::vector<Bytes>(parcelSpanMax(1), message)));
    return {};
}

bool Inbox::isStuck(Instant now)
{
    if (pinnedSince_.first != reader_.pinnedAt) pinnedSince_ = {reader_.pinnedAt, now};
    return reader_.pinnedAt && caughtUp_ && now - pinnedSince_.second >= kInboxTrimEvery;
}

// Senders wait for the trim once their share is full.
bool Inbox::isTrimDue(Instant now) const
{
    return now >= maintainAt_ || untrimmedBytes_ >= link_.shareBytes() / 4;
}

void Inbox::release(InboxPosition position)
{
    released_ = position.next;
    for (; !steps_.empty() && steps_.front().next <= released_; steps_.pop_front())
        untrimmedBytes_ += steps_.front().bytes;
}

Status Inbox::poll()
{
    if (call_.isRunning()) return {};
    FS_TRY(const bool succeeded, call_.outcome());
    caughtUp_ = succeeded && reader_.foundNothing;
    for (Parcel& parcel : std::exchange(reader_.parcels, {})) {
        bytes_ += parcel.payload.size();
        parcels_.push_back(std::move(parcel));
    }
    const Instant now = link_.strand.now();
    requestMissing(now);
    if (hasBacklog()) readAt_ = now;
    if (bytes_ >= readAheadBytes_) return {};
    if (now < readAt_) {
        if (!std::exchange(wakePosted_, true)) link_.strand.postAfter(readAt_ - now, link_.wake);
        return {};
    }
    wakePosted_ = false;
    readAt_ = now + kInboxReadEvery;
    const bool maintains = reader_.isOpen && isTrimDue(now);
    if (maintains) {
        maintainAt_ = now + kInboxTrimEvery;
        untrimmedBytes_ = 0;
    }
    call_.start(
        [this, maintains, stuck = isStuck(now), released = released_](BrokerLog& log) -> Status {
            const Status status = work(log, maintains, stuck, released);
            return link_.copy ? reader_.recover(log, status) : status;
        });
    return {};
}

Status Inbox::work(BrokerLog& log, bool maintains, bool stuck, std::uint64_t released)
{
    if (!reader_.isOpen) return reader_.open(log);
    if (maintains) FS_TRY_STATUS(reader_.maintain(log, released));
    if (stuck) FS_TRY_STATUS(Reader::unpin(log, link_));
    return reader_.read(log, readAheadBytes_ / 2 + 1);
}

void Inbox::requestMissing(Instant now)
{
    const std::string name = link_.inboxName(link_.partition.index);
    std::vector<RepairRequest> missing = reader_.order.missing(name);
    caughtUp_ = caughtUp_ && missing.empty();
    if (missing == missing_) return;
    missing_ = std::move(missing);
    missingSince_ = now;
    if (link_.copy) link_.copy->request(name, missing_);
}

std::string Inbox::problem() const
{
    if (missing_.empty() || link_.strand.now() - missingSince_ < kReportGapAfter)
        return call_.problem();
    const RepairRequest& first = missing_.front();
    return "rows from partition " + std::to_string(first.partition) + " are missing in "
           + first.inbox
           + ": the broker has lost acknowledged messages: start every machine that ran that "
             "partition recently, so that its local copy repairs the stream, or restore the "
             "broker's data";
}

Parcel Inbox::take()
{
    FS_CHECK(!isEmpty());
    Parcel parcel = std::move(parcels_.front());
    parcels_.pop_front();
    FS_CHECK(bytes_ >= parcel.payload.size());
    bytes_ -= parcel.payload.size();
    takenBytes_ += parcel.sentBytes;
    // Positions fall after a loss.
    for (; !steps_.empty() && steps_.back().next > parcel.after.next; steps_.pop_back())
        takenBytes_ += steps_.back().bytes;
    if (takenBytes_ >= InboxShare::stepOf(link_.shareBytes()))
        steps_.push_back({parcel.after.next, std::exchange(takenBytes_, 0)});
    return parcel;
}

}  // namespace foreshard
