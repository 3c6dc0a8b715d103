#include "engine/server/report/savepoint_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/text_line.h"

#include <nlohmann/json.hpp>

namespace foreshard {

nlohmann::ordered_json savepointsJson(const ClusterSnapshot& snapshot)
{
    auto all = nlohmann::ordered_json::array();
    for (const SavepointSnapshot& one : snapshot.savepoints) {
        all.push_back({{"name", one.name},
                       {"shard", one.checkpoint.shard.value},
                       {"checkpoint", one.checkpoint.id.value},
                       {"offset", one.checkpoint.offset},
                       {"created_ms", one.createdMs},
                       {"state", nameOf(one.state)},
                       {"state_bytes", one.stateBytes},
                       {"box_bytes", one.boxBytes}});
    }
    return all;
}

std::string savepointLines(const ClusterSnapshot& snapshot)
{
    if (snapshot.savepoints.empty()) return "no savepoints: `savepoint create SHARD` makes one\n";
    std::string out = line("%5s %10s  %-23s  %-15s %12s %14s  %s\n", "shard", "checkpoint",
                           "created (UTC)", "state", "state bytes", "box bytes", "name");
    for (const SavepointSnapshot& one : snapshot.savepoints) {
        out += line("%5u %10llu  %-23s  %-15s %12llu %14llu  %s\n", one.checkpoint.shard.value,
                    static_cast<unsigned long long>(one.checkpoint.id.value),
                    timeText(one.createdMs).c_str(), nameOf(one.state),
                    static_cast<unsigned long long>(one.stateBytes),
                    static_cast<unsigned long long>(one.boxBytes), printable(one.name).c_str());
    }
    return out;
}

}  // namespace foreshard
