#pragma once
// How much of the broker's storage one partition may use. SpaceKeeper writes; any thread reads.
#include <atomic>
#include <cstdint>

namespace foreshard {

struct BrokerBudget {
    static constexpr std::uint64_t kInboxBytesMax = std::uint64_t{1} << 30U;

    std::atomic<std::uint64_t> historyBytes{0};  // of the partition log; 0: retention decides
    std::atomic<std::uint64_t> logStart{0};      // the partition log is trimmed at least this far
    std::atomic<std::uint64_t> inboxBytes{kInboxBytesMax};  // of each inbox, for all its senders
};

}  // namespace foreshard
