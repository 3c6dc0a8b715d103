#pragma once
// EventLog keeps the newest events of a cluster in a ring of blobs of the control log (FORMAT.md),
// so that every control machine has them. Pure.
#include "engine/common/model/status/history.h"
#include "engine/storage/control_log/control_state.h"

#include <map>

namespace foreshard {

struct LoggedEvent {
    std::uint64_t seq = 0;
    HistoryEvent event;  // without shard, node and detail
};

class EventLog {
public:
    static constexpr std::size_t kPagesMax = 64;
    static constexpr std::size_t kPageBytes = 2U << 10U;
    static constexpr std::size_t kTextBytesMax = 1024;

    // Continues the newest page of the state, in a ring of `pages` blobs.
    explicit EventLog(const ControlState& state, std::size_t pages = kPagesMax);

    void add(const LoggedEvent& logged);
    // The pages that have changed since the last call, oldest first.
    std::vector<BlobWritten> takeChanges();

    // Oldest first. Skips pages of an unknown version.
    static std::vector<LoggedEvent> read(const ControlState& state);

private:
    std::size_t pages_;
    std::uint64_t number_ = 0;  // of the newest page
    Bytes page_;                // its entries
    std::map<std::uint64_t, Bytes> changed_;
};

}  // namespace foreshard
