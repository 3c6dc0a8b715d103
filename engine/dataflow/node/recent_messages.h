#pragma once
// RecentMessages holds a node's last frames and output batches for the tail. It shares the
// encoded messages, so nothing is copied or decoded until somebody asks. Pure.
#include "engine/common/base/shared_bytes.h"
#include "engine/common/model/command.h"

#include <cstddef>
#include <deque>

namespace foreshard {

class RecentMessages {
public:
    // For frames and for outputs each. The newest message is kept whatever its size.
    static constexpr std::size_t kBytesMax = 256U << 10U;
    static constexpr std::size_t kMessagesMax = 32;

    void addFrame(SharedBytes message) { frames_.add(std::move(message)); }
    void addOutputs(SharedBytes message) { outputs_.add(std::move(message)); }
    Tail tail() const;

private:
    struct Ring {
        void add(SharedBytes message);

        std::deque<SharedBytes> messages;
        std::size_t bytes = 0;
    };

    Ring frames_;
    Ring outputs_;
};

}  // namespace foreshard
