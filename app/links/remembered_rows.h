#pragma once
// What a console remembers of a shard around a moment, as rows of a history: for one that has no
// data directory at hand.
#include "engine/storage/history/history_reader.h"
#include "ui/bridge/snapshot_history.h"

#include <optional>
#include <vector>

namespace foreshard {

// Without a moment: the newest.
std::vector<HistoryRow> rememberedRows(const ui::SnapshotHistory& history, ShardId shard,
                                       std::optional<WallMillis> at);
// Those that HistoryReader::read() would give.
std::vector<HistoryRow> selected(const std::vector<HistoryRow>& rows, const HistoryQuery& query);

}  // namespace foreshard
