#pragma once
// AuditLog keeps the newest commands and membership changes of a cluster in blobs of the control
// log (FORMAT.md), so that every control machine has all of them. Lives on the strand of the log.
#include "engine/common/model/command.h"
#include "engine/common/model/status/history.h"
#include "engine/storage/control_log/control_log.h"

#include <vector>

namespace foreshard {

class AuditLog {
public:
    static constexpr std::size_t kPagesMax = 32;
    static constexpr std::size_t kPageBytes = 8U << 10U;
    static constexpr std::size_t kTextBytesMax = 1024;

    // REQUIRES: the member leads and its log is settled. Create a new AuditLog for each term.
    explicit AuditLog(ControlLog& log);

    // Ignores queries and dry runs.
    void record(const Command& command, WallMillis now);
    // Does nothing while the cluster writes data format 2.
    void record(const std::string& text, const std::string& actor, WallMillis now);

    // Oldest first. Skips pages of an unknown version.
    static std::vector<HistoryEvent> read(const ControlState& state);

private:
    ControlLog& log_;
    std::uint64_t number_ = 0;  // of the newest page
    Bytes page_;                // its records
};

}  // namespace foreshard
