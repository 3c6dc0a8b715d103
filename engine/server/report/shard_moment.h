#pragma once
// How a shard was at a moment: what it had to do, what was decided for it, from what and instead of
// what, and how it went on. `foreshard why` and the console give the same answer, from the rows of
// a history or from what the console remembers.
#include "engine/storage/history/history_reader.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

// As HistoryReader::read().
using ReadRows = std::function<Result<std::vector<HistoryRow>>(const HistoryQuery&)>;

struct ShardMoment {
    ShardId shard;
    WallMillis at = 0;
    std::optional<HistoryRow> sample;   // then
    std::optional<HistoryRow> next;     // a second later
    std::vector<HistoryRow> decisions;  // of its interval: an earlier change, then the newest
    std::optional<HistoryRow> move;     // the last one, and the last checkpoint and recovery
    std::optional<HistoryRow> checkpoint;
    std::optional<HistoryRow> recovery;
    std::optional<HistoryRow> gain;  // the last comparison with a single interval
    std::vector<HistoryRow> around;  // of the whole cluster, in the minute before
};

// Without a moment: the newest that is known. kNotFound when nothing is known of the shard then.
Result<ShardMoment> lookAt(const ReadRows& read, ShardId shard, std::optional<WallMillis> at);
// In lines for people; `shown` makes each text from outside harmless.
std::string textOf(const ShardMoment& moment,
                   const std::function<std::string(const std::string&)>& shown);

// One document, exactly.
std::string jsonOf(const ShardMoment& moment);

}  // namespace foreshard
