#pragma once
// WorkCount tells how far long work has come, to whoever wants to show it. Of one thread.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <utility>

namespace foreshard {

// Called by the thread that works, often: it must be quick. `total` may be corrected from call to
// call; 0: nobody knows where the end is.
using WorkWatch = std::function<void(std::uint64_t done, std::uint64_t total)>;

class WorkCount {
public:
    // Without a watch nothing is counted, and nobody needs to say what is ahead.
    explicit WorkCount(WorkWatch watch = {}) : watch_(std::move(watch)) {}

    bool watched() const { return watch_ != nullptr; }
    // So much is ahead, as far as is known by now.
    void expect(std::uint64_t ahead) { ahead_ = ahead; }
    void did(std::uint64_t work)
    {
        if (!watched()) return;
        done_ += work;
        ahead_ -= std::min(ahead_, work);
        watch_(done_, done_ + ahead_);
    }

private:
    WorkWatch watch_;
    std::uint64_t done_ = 0;
    std::uint64_t ahead_ = 0;
};

}  // namespace foreshard
