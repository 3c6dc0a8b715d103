#pragma once
// The sinks of a partitioned cluster (FORMAT.md).
#include "engine/connectors/sink/sink_uri.h"
#include "engine/connectors/sink/store.h"

#include <memory>

namespace foreshard {

// In a shared table or topic, partition P adds P times this to its shard numbers.
inline constexpr std::uint32_t kShardsPerPartition = 1'000'000;

// The sink that one partition writes: its own file or subject, or its part of a table or topic.
// With `plainFirstSink`, the file or subject of partition 0 has no suffix.
// REQUIRES: `uri` is resolved, and the partition's stream is partitionStream().
SinkUri sinkOfPartition(SinkUri uri, std::uint64_t cluster, std::uint32_t partition,
                        bool plainFirstSink);

// The store of a partition other than 0. Its begin() fails with kBusy until `first`, the store of
// partition 0, shows that this cluster has prepared the table or topic.
std::unique_ptr<Store> sharedStore(const SinkUri& uri, std::unique_ptr<Store> own,
                                   std::unique_ptr<Store> first);

}  // namespace foreshard
