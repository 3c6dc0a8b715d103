#pragma once
// StreamTimeCore keeps the stream time (model/event_time.h), and decides how the shards come to
// hear of it. A frame says how many timers its shard may fire: few at first, so that a hundred
// thousand windows that end together hold no record up, and more the longer the shard is behind. A
// shard without records gets frames that bring nothing but time, and only while it has a key that
// waits. All of it stands in the frames, so a replay does the same. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/rows/frame.h"
#include "engine/common/model/message.h"

#include <map>
#include <optional>
#include <vector>

namespace foreshard {

class StreamTimeCore {
public:
    StreamTimeCore() = default;  // of a stream that does not go by event time
    // `reachMs`: see Job. Goes on from what `position` has noted.
    StreamTimeCore(std::int64_t reachMs, const SourcePosition& position);

    bool on() const { return reachMs_ > 0; }
    std::int64_t nowMs() const { return nowMs_; }
    bool hasEnded() const { return ended_; }
    void assign(const RouteTable& routes);
    // The times of TableClocks.
    void take(std::int64_t latestMs, std::int64_t streamMs);
    // The source has ended: time goes on until everything is closed.
    void end();
    // For every frame, once it has its number.
    void grant(FrameHeader& frame, Instant now);
    void heard(const Applied& applied);
    // The shards that are to get a frame of time. `allApplied`: no frame is on its way, so a word
    // that has not come was lost.
    std::vector<ShardId> waiting(Instant now, bool allApplied) const;
    // No key waits for a time that has come.
    bool settled() const;

private:
    struct Shard {
        Epoch slotsSince;
        FrameNo sent = 0;
        FrameNo heard = 0;
        FrameNo staleUpTo = 0;          // what it says of these frames does not count any more
        std::int64_t wakeMs = kNoTime;  // not known: it may be any
        std::int64_t toldMs = kNoTime;
        Instant recordsAt;  // its last frame with records
        std::optional<Instant> behindSince;

        void forget()
        {
            staleUpTo = sent;
            wakeMs = kNoTime;
        }
    };

    std::int64_t reachMs_ = 0;
    std::int64_t latestMs_ = kNoTime;
    std::int64_t nowMs_ = kNoTime;
    bool ended_ = false;
    std::map<ShardId, Shard> shards_;  // those with slots
};

}  // namespace foreshard
