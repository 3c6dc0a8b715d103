#pragma once
// OutputCore keeps the outputs of one shard until the sink has confirmed them, and decides which
// may be sent; when they are sent again is SendWindow's. Pure: time arrives with each call. Packed
// form for checkpoints: FORMAT.md.
//
// Bounded: beyond `bytesMax` it is full and the shard must apply nothing; the one frame that passed
// the border is kept.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/dataflow/delivery/send_window.h"
#include "engine/common/model/rows/output.h"

#include <cstdint>
#include <deque>

namespace foreshard {

class OutputCore {
public:
    static constexpr std::uint64_t kWindowBytes = 256U << 10U;  // sent and not confirmed
    static constexpr Nanos kPatienceMin = 250ms;                // until it is sent again
    static constexpr Nanos kPatienceMax = 2s;
    static constexpr Nanos kHeldPatience = 2500ms;  // the sink repeats what it holds every second

    struct Pending {
        FrameNo n = 0;
        FrameNo previous = 0;  // the frame with outputs before this one
        std::uint32_t rows = 0;
        Bytes packed;
    };

    OutputCore(SinkMode mode, std::uint64_t bytesMax, std::uint64_t windowBytes = kWindowBytes)
        : mode_(mode), bytesMax_(bytesMax), window_(windowBytes, {kPatienceMin, kPatienceMax})
    {
    }

    // The outputs of frame n. REQUIRES: rows > 0, and n is newer than any before.
    void add(FrameNo n, std::uint32_t rows, Bytes packed);
    // A checkpoint that contains everything up to n is listed.
    void checkpointed(FrameNo n);
    // The sink has everything up to n; of what was never sent nothing is taken for confirmed.
    void taken(FrameNo n, Instant now);
    // The same, of another node that sent them. REQUIRES: nothing was sent from here.
    void takenFromOther(FrameNo n);

    // See OutputTaken::heldN. Outputs that the sink no longer holds are sent again.
    void held(FrameNo n, Instant now);

    // The next one to send now; null: none. It counts as sent. Valid until the next call.
    Pending* next(Instant now);
    // What is in flight counts as lost, and is next again.
    void sendAgain();
    // What the sink has confirmed: nothing up to here can be sent again.
    FrameNo floor() const { return pending_.empty() ? last_ : pending_.front().previous; }

    bool full() const { return bytes_ - held_.bytes > bytesMax_; }
    // Too much waits for a checkpoint: one should be taken now.
    bool wantsCheckpoint() const;
    bool waitsForCheckpoint() const { return !pending_.empty() && pending_.back().n > released_; }
    // The newest frame that had outputs.
    FrameNo last() const { return last_; }
    std::uint64_t bytes() const { return bytes_; }
    std::size_t count() const { return pending_.size(); }

    // Whether outputs up to frame n may leave and are not confirmed yet.
    bool expectsConfirmation(FrameNo n) const { return n <= released_ && floor() < n; }

    Bytes pack() const { return pack(last_); }
    // The unconfirmed outputs as they were when `last` was last().
    Bytes pack(FrameNo last) const;
    // Of a shard whose outputs up to frame `last` are all confirmed.
    static Bytes packConfirmed(FrameNo last)
    {
        return OutputCore(SinkMode::kCommitted, 0).pack(last);
    }
    // REQUIRES: nothing was added. kCorrupt on damage.
    Status load(BytesView packed);

private:
    SinkMode mode_;
    std::uint64_t bytesMax_;
    std::deque<Pending> pending_;
    struct {
        std::size_t count = 0;  // at the front of pending_; those in flight follow
        std::uint64_t bytes = 0;
        Instant heardAt;
    } held_;
    SendWindow window_;
    std::uint64_t bytes_ = 0;
    FrameNo last_ = 0;      // newest frame that had outputs
    FrameNo released_ = 0;  // newest frame whose outputs may leave
};

}  // namespace foreshard
