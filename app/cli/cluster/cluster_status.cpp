#include "app/cli/cluster/cluster_status.h"

#include "app/cli/run/run_settings.h"
#include "engine/cluster/membership/format_policy.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/partition/partition_options.h"
#include "engine/server/partition/storage_bounds.h"
#include "engine/server/report/catalog_report.h"
#include "engine/server/report/diagnosis_report.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/partition_report.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/source_report.h"

#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

std::string healthOf(const ClusterSnapshot& snapshot)
{
    std::string text =
        summaryLine(snapshot) + diagnosisLines(snapshot) + '\n' + catalogJobLines(snapshot);
    if (snapshot.job.phase == JobPhase::kNoJob) return text;
    if (!snapshot.partitions.empty())
        return text + replicationLine(snapshot) + '\n' + partitionLines(snapshot);
    for (const std::string& problem : {snapshot.source.problem, snapshot.sink.problem})
        if (!problem.empty()) text += "PROBLEM: " + printable(problem) + '\n';
    text += watermarkLines(snapshot.source);
    const auto away = std::ranges::count_if(
        snapshot.shards, [](const auto& shard) { return shard.state != ShardState::kLive; });
    if (away > 0)
        text += std::to_string(away) + " of " + std::to_string(snapshot.shards.size())
                + " shards are not live: if this persists, see `foreshard ctl events`\n";
    const std::string& meaning = snapshot.source.acknowledgement;
    return meaning.empty() ? text : text + printable(meaning) + '\n';
}

Result<StorageBounds> storageBoundsOf(const Roster& roster)
{
    FS_TRY(const RunWords words, decodeSettings(roster.settings));
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster));
    return StorageBounds::of(job.edge, roster);
}

}  // namespace

std::string clusterStatusText(const ClusterSnapshot& snapshot, const Roster& roster, bool json)
{
    const std::uint32_t format = formatMeant(roster.dataFormat);
    const Result<StorageBounds> bounds = storageBoundsOf(roster);  // a node may have no settings
    if (json) {
        auto document = nlohmann::ordered_json::parse(statusJson(snapshot));
        document["data_format"] = format;
        if (bounds.ok())
            document["retained_input_max"] = {{"disk_bytes", bounds->diskBytes},
                                              {"broker_bytes", bounds->logBytes}};
        return document.dump(2) + '\n';
    }
    std::string text =
        machinesTable(snapshot) + "the cluster writes data format " + std::to_string(format);
    if (format < kDataFormat)
        text +=
            ", and " + std::to_string(kDataFormat) + " once every machine is upgraded and running";
    if (bounds.ok()) text += '\n' + bounds->describe();
    return text + '\n' + healthOf(snapshot);
}

}  // namespace foreshard
