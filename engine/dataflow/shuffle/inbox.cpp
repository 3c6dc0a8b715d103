#include "engine/dataflow/shuffle/inbox.h"

namespace foreshard {
namespace {

constexpr Nanos kInboxWait = 200ms;      // a stop waits for the running read
constexpr Nanos kInboxReadEvery = 10ms;  // without a backlog, so that parcels share a batch
constexpr Nanos kInboxTrimEvery = 5s;

}  // namespace

Inbox::Inbox(const ShuffleLink& link, InboxPosition from, std::size_t readAheadBytes)
    : link_(link),
      readAheadBytes_(readAheadBytes),
      released_(from.next),
      reader_{ParcelAssembler(link.job, from)},
      call_(link, link.partition.index)
{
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
    // The next owner compares the last released message.
    return released > extent.first + 1 ? log.trim(released - 1) : Status{};
}

Status Inbox::Reader::add(const LogMessage& message)
{
    FS_TRY(std::optional<Parcel> parcel, assembler.add(message.bytes));
    if (parcel) parcels.push_back(std::move(*parcel));
    return {};
}

Status Inbox::Reader::read(BrokerLog& log, std::size_t bytesMax)
{
    FS_TRY(const auto messages, log.read(assembler.next(), bytesMax, kInboxWait));
    foundNothing = messages.empty();
    for (const LogMessage& message : messages)
        FS_TRY_STATUS(add(message));
    return {};
}

Status Inbox::poll()
{
    if (call_.isRunning()) return {};
    FS_TRY(const bool succeeded, call_.outcome());
    caughtUp_ = succeeded && reader_.foundNothing;
    for (Parcel& parcel : std::exchange(reader_.parcels, {})) {
        if (parcel.sender >= link_.partition.count) return damagedParcel();
        bytes_ += parcel.payload.size();
        parcels_.push_back(std::move(parcel));
    }
    const Instant now = link_.strand.now();
    if (hasBacklog()) readAt_ = now;
    if (bytes_ >= readAheadBytes_) return {};
    if (now < readAt_) {
        if (!std::exchange(wakePosted_, true)) link_.strand.postAfter(readAt_ - now, link_.wake);
        return {};
    }
    wakePosted_ = false;
    readAt_ = now + kInboxReadEvery;
    const bool maintains = reader_.isOpen && now >= maintainAt_;
    if (maintains) maintainAt_ = now + kInboxTrimEvery;
    call_.start([this, maintains, released = released_](BrokerLog& log) -> Status {
        if (!reader_.isOpen) return reader_.open(log);
        if (maintains) FS_TRY_STATUS(reader_.maintain(log, released));
        return reader_.read(log, readAheadBytes_ / 2 + 1);
    });
    return {};
}

Parcel Inbox::take()
{
    FS_CHECK(!isEmpty());
    Parcel parcel = std::move(parcels_.front());
    parcels_.pop_front();
    FS_CHECK(bytes_ >= parcel.payload.size());
    bytes_ -= parcel.payload.size();
    return parcel;
}

}  // namespace foreshard
