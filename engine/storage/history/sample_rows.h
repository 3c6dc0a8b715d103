#pragma once
// Samples as rows of the history file, and back; see FORMAT.md.
#include "engine/common/model/status/history_period.h"
#include "engine/common/sqlite/sqlite.h"

namespace foreshard {

enum class SampleTable : std::uint8_t {
    kShard,
    kNode,
    kTotal
};

// Creates the sample tables, or adds the columns that the file of an earlier release lacks.
Status createSampleTables(Sqlite& database);

Result<SqliteStatement> prepareInsert(Sqlite& database, SampleTable table);
Status insertSample(SqliteStatement& insert, WallMillis wallMs, const ShardSnapshot& shard);
Status insertSample(SqliteStatement& insert, WallMillis wallMs, const NodeSnapshot& node);
Status insertSample(SqliteStatement& insert, const ClusterSnapshot& snapshot);

// All moments that have a sample, oldest first.
Result<std::vector<SampleMoment>> readMoments(Sqlite& database);
// The samples of the cluster and its nodes at `moments`, and of the shards at `shardMoments`, which
// is a subset.
Result<HistoryPeriod> readSamples(Sqlite& database, const std::vector<SampleMoment>& moments,
                                  const std::vector<SampleMoment>& shardMoments);

}  // namespace foreshard
