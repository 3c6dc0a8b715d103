#include "engine/server/partition/default_partitions.h"

#include "engine/connectors/broker/broker_sizes.h"
#include "engine/connectors/broker/feed_options.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/connectors/source/shares/share.h"
#include "engine/server/host/pipeline_options.h"
#include "engine/server/partition/partition_options.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint32_t kAnyReaderCount = PartitionShare::kCountMax;

// A folder can get more files, and a zmq: source more producers.
Result<std::uint32_t> parallelReadersOf(const std::string& uri, FileTree* files)
{
    if (!isDivisible(uri, files)) return 1U;
    if (!isBrokerUri(uri)) return kAnyReaderCount;
    FS_TRY(const FeedOptions feed, parseFeedOptions(uri));
    if (feed.address.traits().dividedByRanges)
        return std::max({feed.ranges.streams.count, feed.ranges.subjects.count, 1U});
    FS_TRY(const Partitioning declared, partitioningOf(uri));
    if (declared.inputs != 0) return declared.inputs;
    const Result<std::uint32_t> counted = countKafkaPartitions(uri);
    return counted.ok() ? *counted : kAnyReaderCount;
}

}  // namespace

Result<std::uint32_t> defaultPartitions(const RunWords& words, Roster roster, std::size_t nodes)
{
    if (nodes <= 1) return 1U;
    roster.partitions = 1;
    FS_TRY(const EngineHostOptions job, partitionedJobOptions(words, roster));
    FS_TRY(const std::vector<std::string> uris, sourceUrisOf(words));
    for (const std::string& uri : uris) {
        FS_TRY(const std::uint32_t readers, parallelReadersOf(uri, job.edge.doors->files.get()));
        const std::size_t useful = std::min<std::size_t>({readers, nodes, kAnyReaderCount});
        roster.partitions = std::max(roster.partitions, static_cast<std::uint32_t>(useful));
    }
    FS_CHECK(roster.partitions >= 1 && roster.partitions <= nodes);
    // Some sources, sinks and queries need a single partition.
    if (roster.partitions > 1 && !partitionedJobOptions(words, roster).ok()) return 1U;
    return roster.partitions;
}

}  // namespace foreshard
