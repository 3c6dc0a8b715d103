#include "ui/bridge/all_jobs.h"

#include "ui/bridge/partition_texts.h"

namespace foreshard::ui {
namespace {

constexpr char kAllJobsName[] = "all jobs:";  // begins the picture's dataDirectory

void addPartitionTo(ClusterSnapshot& picture, PartitionSnapshot row)
{
    row.id = static_cast<std::uint32_t>(picture.partitions.size());
    picture.partitions.push_back(row);
    const std::optional<NodeId> owner = ownerNode(picture, row.id);
    for (NodeSnapshot& node : picture.nodes) {
        if (node.id != owner) continue;
        node.load = clampPpm(static_cast<double>(node.load) + row.load);
        node.predicted = clampPpm(static_cast<double>(node.predicted) + row.forecast);
        node.shards += row.shards;
    }
}

}  // namespace

ClusterSnapshot allJobsPicture(const ClusterSnapshot& cluster)
{
    ClusterSnapshot picture;
    picture.seq = cluster.seq;
    picture.wallMs = cluster.wallMs;
    picture.state = cluster.state;
    picture.protocol = cluster.protocol;
    // Other jobs give the partitions other numbers, which ends a selection and an open question.
    picture.dataDirectory = kAllJobsName + (' ' + std::to_string(cluster.job.generation));
    for (const CatalogEntry& entry : cluster.catalog)
        if (!entry.partitions.empty())
            picture.dataDirectory += ' ' + std::to_string(entry.generation);
    picture.machines = cluster.machines;
    picture.catalog = cluster.catalog;
    picture.nodes = cluster.nodes;
    // With a job filter, the snapshot's own partitions and loads are those of the catalog.
    if (cluster.jobName.empty()) picture.partitions = cluster.partitions;
    for (NodeSnapshot& node : picture.nodes) {
        if (cluster.jobName.empty()) continue;
        node.load = node.predicted = 0;
        node.shards = 0;
    }
    for (const CatalogEntry& entry : cluster.catalog)
        for (const PartitionSnapshot& row : entry.partitions)
            addPartitionTo(picture, row);
    return picture;
}

std::optional<JobPartition> jobPartitionOf(const ClusterSnapshot& picture, std::uint32_t id)
{
    if (!picture.dataDirectory.starts_with(kAllJobsName) || id >= picture.partitions.size())
        return std::nullopt;
    std::size_t first = picture.partitions.size();
    for (auto entry = picture.catalog.rbegin(); entry != picture.catalog.rend(); ++entry) {
        first -= entry->partitions.size();
        if (id >= first)
            return JobPartition{entry->name, static_cast<std::uint32_t>(id - first),
                                entry->partitions.size() == 1};
    }
    return JobPartition{{}, id, first == 1};
}

}  // namespace foreshard::ui
