#pragma once
// The event time of one source table, in one process or in a whole cluster. A source of a
// flag-defined job counts as a table. Values only.
#include "engine/common/model/job/event_time.h"

namespace foreshard {

struct TableTime {
    std::string table = {};  // empty for the only source of a flag-defined job
    std::int64_t streamMs = kNoTime;
    std::int64_t latestMs = kNoTime;  // of the table's rows
    // The stream time that rows of this table, or of one that is combined with it, wait for.
    std::int64_t awaitedMs = kNoTime;
    std::int64_t quietMs = 0;  // since the last row of any input
    bool active = false;       // an input has a backlog, is unreachable or had a row within `idle`
    std::string input = {};    // the slowest; empty: the table waits for none
    std::int64_t inputQuietMs = 0;

    bool isHeldBack() const { return !input.empty() && streamMs < awaitedMs; }
    friend bool operator==(const TableTime&, const TableTime&) = default;
};

}  // namespace foreshard
