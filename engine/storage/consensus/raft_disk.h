#pragma once
// RaftDisk knows what was asked of a member's disk and what of it is durable, and holds back the
// messages that promise something until the disk has it. Pure.
#include "engine/storage/consensus/raft_effects.h"

#include <cstdint>
#include <deque>

namespace foreshard {

class RaftDisk {
public:
    explicit RaftDisk(LogIndex stored) : stored_(stored) {}

    // `last`: the end of the log with it.
    void keep(RaftEffect effect, LogIndex last, RaftEffects& effects);
    // Leaves when everything that was asked so far is durable.
    void promise(RaftMessage message, RaftEffects& effects);
    // The first `count` of all that was asked are durable.
    void persisted(std::uint64_t count, RaftEffects& effects);
    // The log was cut behind `index`: what was asked about more of it counts no longer.
    void forgetBehind(LogIndex index);

    std::uint64_t asked() const { return asked_; }
    bool has(std::uint64_t asked) const { return done_ >= asked; }
    // Durable entries of the log.
    LogIndex stored() const { return stored_; }

private:
    struct Asked {
        std::uint64_t number = 0;
        LogIndex last = 0;
    };
    struct Held {
        std::uint64_t until = 0;
        RaftMessage message;
    };

    std::uint64_t asked_ = 0;
    std::uint64_t done_ = 0;
    LogIndex stored_;
    std::deque<Asked> underWay_;
    std::deque<Held> held_;
};

}  // namespace foreshard
