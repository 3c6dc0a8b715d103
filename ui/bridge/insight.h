#pragma once
// What the program around the console works out for it: the widgets know values, not the engine's
// way of working with them. Implemented in app/, faked in tests.
#include "engine/common/base/result.h"
#include "engine/common/base/work_count.h"
#include "engine/common/model/command.h"
#include "engine/common/model/status/snapshot.h"
#include "ui/bridge/engine_link.h"
#include "ui/bridge/result_rows.h"
#include "ui/bridge/snapshot_history.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace foreshard {
struct Findings;
struct Inquiry;
}  // namespace foreshard

namespace foreshard::ui {

// Touches nothing of the console's, and may take seconds: for another thread. May tell how far it
// is.
template <class T>
using Work = std::function<Result<T>(const WorkWatch&)>;

// How the nodes came through loads that were recorded.
struct RehearsedLoads {
    NodeId busiest;
    Ppm mean = 0;  // offered to it
    Ppm most = 0;  // in one second, to any node
    // How long work waited for its node.
    double waitP99Ms = 0;
    double waitMostMs = 0;
    std::optional<std::int64_t> recoveryMs = {};  // of a standby's shard, after its node is killed
};
struct Rehearsal {
    std::uint32_t seconds = 0;  // of recorded loads
    RehearsedLoads idle;        // with the shards where they are
    RehearsedLoads plan;
};

// Of a time, from a data directory; oldest first.
struct KeptHistory {
    std::vector<EventSnapshot> events;  // warnings and errors
    std::vector<RecoverySnapshot> recoveries;
    std::vector<ClusterSample> samples;  // rate and p99
};

// Each is called on the Qt thread, where it takes what it needs, and returns what is left to do.
// Empty: nobody can.
struct Insight {
    // Of a PlanCommand, IsolateCommand or StandbyCommand. The work fails soon after a stop request.
    std::function<Work<Rehearsal>(const ClusterSnapshot& now, const SnapshotHistory& history,
                                  const CommandBody& command, const std::stop_token& stop)>
        rehearse;
    // Writes what the console remembers into one file that another console opens.
    std::function<Work<bool>(const ClusterSnapshot& newest, const SnapshotHistory& history,
                             const std::string& path)>
        record;
    // Why a shard was as it was at a moment, or in the newest one there is: in lines for people.
    std::function<Work<std::string>(const SnapshotHistory& history, ShardId shard,
                                    std::optional<WallMillis> at)>
        why;
    std::function<Work<ResultRows>(const ResultQuestion& question)> results;
    // Writes all rows that fit the question as CSV, with their stored values. Gives their number.
    std::function<Work<std::size_t>(const ResultQuestion& question, const std::string& path)>
        exportResults;
    // Reads all that is stored and checks it: a sentence on what was found sound, or the first
    // problem as an error.
    std::function<Work<std::string>()> verify;
    // Writes the stream as it came into a file, and its proof beside it: a sentence on both.
    std::function<Work<std::string>(const std::string& path)> rebuild;
    std::function<Work<KeptHistory>(WallRange range)> kept;
    // Saves the status and the machines' logs, without secrets or rows.
    std::function<Work<bool>(const ClusterSnapshot& status, const std::string& path)> supportBundle;
    // Traces rows, or lists rejected ones, in all partitions.
    std::function<Work<Findings>(const Inquiry& inquiry)> inquire;
};

}  // namespace foreshard::ui
