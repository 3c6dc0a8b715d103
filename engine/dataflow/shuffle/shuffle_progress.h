#pragma once
// What a partition stores of one shuffle, in the same batch as the rows. Pure.
#include "engine/common/model/job/event_time.h"
#include "engine/common/wire/little_endian.h"
#include "engine/dataflow/shuffle/parcel.h"

#include <deque>

namespace foreshard {

// The newest rounds of a sender (docs/internals/rounds.md).
struct RoundMark {
    std::uint64_t owner = 0;  // rises with each start of the sender; 0: no rounds cross the shuffle
    std::uint64_t started = 0;
    std::uint64_t ended = 0;  // in this shuffle
    std::uint64_t abandoned = 0;
    friend auto operator<=>(const RoundMark&, const RoundMark&) = default;
};

// How far a sender has come, after the rows that it has sent.
struct SenderMark {
    std::int64_t watermarkMs = kNoTime;
    std::int64_t streamMs = kNoTime;   // of its source, for quiet partitions to follow
    std::int64_t arrivalMs = kNoTime;  // of its newest rows, if the job uses processing time
    bool ended = false;                // its input has ended, and all rows are sent
    RoundMark round = {};

    // Marks may arrive late or twice, so they only rise.
    void raise(const SenderMark& other);
    void write(Bytes& out) const;
    static SenderMark read(NumberReader& in);
    friend bool operator==(const SenderMark&, const SenderMark&) = default;
};

struct SenderProgress {
    SenderMark mark;
    // The newest output that was received of each shard. In a job made of flags: the newest round
    // of the sender's newest generation.
    std::map<std::uint64_t, std::uint64_t> received;
    ParcelReceipt receipt = {};
    ParcelNumber sent = {};  // the other direction: the newest parcel to that partition
};

struct ShuffleProgress {
    std::vector<SenderProgress> senders;  // by partition
    InboxPosition inbox = {};
    std::uint64_t rowsReceived = 0;
    std::uint64_t rowsSent = 0;

    // The least watermark of the senders that have not ended, or else the highest; and the highest
    // of the other times. With `keepOpen`, a sender that has ended with a watermark still counts.
    SenderMark combined(bool keepOpen = false) const;
    // See ShuffleSight::slowest.
    std::uint32_t slowest() const;
    void write(Bytes& out) const;
    static ShuffleProgress read(NumberReader& in);
};

// Delays the stream time that a quiet partition adopts from the others.
class TimeFollower {
public:
    // Rows that were produced together with those of other partitions have so long to arrive.
    static constexpr std::int64_t kGraceMs = 2000;

    // `quietMs`: for how long the source has had no row. Returns the time to adopt, or kNoTime.
    std::int64_t follow(std::int64_t othersMs, std::int64_t quietMs);

private:
    std::deque<std::pair<std::int64_t, std::int64_t>> heard_;  // quietMs and othersMs
    std::int64_t quietMs_ = 0;
};

}  // namespace foreshard
