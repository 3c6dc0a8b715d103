#pragma once
// Inbox reads the parcels for this partition ahead, in order, and trims the log. Parcels
// without stamps may repeat. Lost parcels with stamps are requested again.
#include "engine/dataflow/shuffle/parcel_order.h"
#include "engine/dataflow/shuffle/shuffle_link.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

#include <algorithm>
#include <deque>

namespace foreshard {

class Inbox {
public:
    Inbox(const ShuffleLink& link, InboxPosition from, std::size_t readAheadBytes,
          const std::vector<SenderProgress>& senders = {});

    Status poll();
    bool isEmpty() const { return parcels_.empty(); }
    bool hasParcelOf(std::uint32_t sender) const
    {
        return std::ranges::find(parcels_, sender, &Parcel::sender) != parcels_.end();
    }
    bool hasBacklog() const { return bytes_ > readAheadBytes_ / 4; }
    // REQUIRES: !isEmpty().
    Parcel take();
    // No owner of the partition will resume before this position.
    void release(InboxPosition position);
    // So much lies before `position` that it is worth a batch of its own.
    bool needsRelease(InboxPosition position) const
    {
        return position.next < released_ || position.next > released_ + (steps_.empty() ? 1024 : 0);
    }
    // The last read found nothing, and all parcels were taken.
    bool isCaughtUp() const { return caughtUp_ && isEmpty(); }
    std::string problem() const;

private:
    // Belongs to the running call.
    struct Reader {
        Status open(BrokerLog& log);
        Status maintain(BrokerLog& log, std::uint64_t released);
        Status read(BrokerLog& log, std::size_t bytesMax);
        Status add(const LogMessage& message);
        // Starts at the first message if `status` shows that the inbox has lost the position.
        Status recover(BrokerLog& log, const Status& status);
        void seek(InboxPosition position);
        static Status unpin(BrokerLog& log, const ShuffleLink& link);

        ParcelAssembler assembler;
        ParcelOrder order;
        bool hasRows = false;  // from before this start
        bool isOpen = false;
        bool foundNothing = false;
        std::vector<Parcel> parcels = {};
        // Where an incomplete parcel holds the resume position while later parcels arrive.
        std::optional<std::uint64_t> pinnedAt = {};
    };
    // Taken parcels that together reach InboxShare::stepOf().
    struct Step {
        std::uint64_t next = 0;
        std::uint64_t bytes = 0;
    };

    bool isTrimDue(Instant now) const;
    bool isStuck(Instant now);
    Status work(BrokerLog& log, bool maintains, bool stuck, std::uint64_t released);
    void requestMissing(Instant now);

    ShuffleLink link_;
    std::size_t readAheadBytes_;
    std::deque<Parcel> parcels_;
    std::size_t bytes_ = 0;
    std::uint64_t released_;
    std::deque<Step> steps_;            // not yet released
    std::uint64_t takenBytes_ = 0;      // after the last step
    std::uint64_t untrimmedBytes_ = 0;  // released
    std::pair<std::optional<std::uint64_t>, Instant> pinnedSince_;
    bool caughtUp_ = false;
    bool wakePosted_ = false;
    Instant readAt_;
    Instant maintainAt_;
    std::vector<RepairRequest> missing_;
    Instant missingSince_;
    Reader reader_;
    InboxCall call_;
};

}  // namespace foreshard
