#pragma once
// Outbox appends one round of parcels at a time to the inboxes of all partitions, and retries until
// they are stored. So every parcel in an inbox follows a copy of each of its predecessors.
#include "engine/dataflow/shuffle/inbox_share.h"
#include "engine/dataflow/shuffle/parcel.h"
#include "engine/dataflow/shuffle/shuffle_link.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

#include <deque>

namespace foreshard {

class Outbox {
public:
    // The least time between two small rounds, and between two parcels that bring only a watermark.
    static constexpr Nanos kRoundEvery = 20ms;
    static constexpr Nanos kMarkEvery = 100ms;

    // `isNew`: no rows were ever sent, so a missing inbox is created instead of being an error.
    Outbox(const ShuffleLink& link, std::uint64_t writer, bool isNew,
           const ShuffleProgress& logged = {});

    // One payload for each partition; an empty one is not sent. REQUIRES: isIdle().
    void send(std::vector<Bytes> payloads);
    Status poll();
    // send() adds a probe for each inbox that has had no parcel for a while. From a probe, a
    // receiver learns that the newest parcels are lost.
    bool isProbeDue() const;
    // Notes the newest parcel that each inbox has stored.
    void addSent(ShuffleProgress& progress) const;
    // Whether this writer's newest stamped parcel to `partition` has that number.
    bool isNewest(std::size_t partition, ParcelNumber number) const
    {
        const Destination& to = destinations_.at(partition);
        return to.probePause > 0ns && to.sent == number;
    }
    bool isIdle() const { return unstored_ == 0; }
    // This sender has used up its share of an inbox, and may send marks but no rows. poll() then
    // runs rounds of its own that ask how far the receiver has trimmed.
    bool isFull() const { return full_; }
    std::uint64_t bytesSent() const { return bytesSent_; }
    std::string problem() const;

private:
    struct Destination {
        Destination(const ShuffleLink& link, std::size_t partition)
            : copy(link.copy), name(link.inboxName(partition)), call(link, partition)
        {
        }
        void start();
        void measure();
        void stamp(Instant now);
        Result<std::vector<Bytes>> prepare(BrokerLog& log);

        ParcelLabel label;
        Bytes payload;
        std::uint64_t storedBytes = 0;
        bool creates = false;
        bool measures = false;
        std::uint64_t lastPosition = 0;
        InboxShare share;
        std::shared_ptr<ParcelCopy> copy;
        std::string name;
        ParcelNumber sent;
        ParcelNumber sending;  // the same for a probe
        bool needsCopy = false;
        Nanos probePause{0};  // 0: this writer has sent nothing
        Instant probeAt = Instant{INT64_MAX};
        InboxCall call;
    };

    void measureShares();
    void endRound();

    ShuffleLink link_;
    std::deque<Destination> destinations_;
    std::size_t unstored_ = 0;
    std::uint64_t bytesSent_ = 0;
    bool full_ = false;
    Nanos measurePause_{0};
    std::optional<Instant> measureAt_;
};

}  // namespace foreshard
