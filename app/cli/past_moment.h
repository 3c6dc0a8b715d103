#pragma once
// What commands that look back begin with: the history of a data directory, and a moment in it.
#include "engine/storage/history/history_reader.h"

#include <memory>
#include <optional>
#include <string>

namespace foreshard {

struct PastMoment {
    std::unique_ptr<HistoryReader> history;
    std::optional<WallMillis> at;
};
// `at` as people write it, see parseMoment(); empty: no moment is named.
// `isOfCluster`: `data` belongs to a control machine, and need not contain a stream.
Result<PastMoment> openPast(const std::string& data, const std::string& at,
                            bool isOfCluster = false);

}  // namespace foreshard
