#pragma once
// Follows time columns through steps and stages, and finds how far the clocks must advance after
// the last row to close every window.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

using Times = std::map<ColumnId, TimeTrait>;

class Timeline {
public:
    TimeTrait start(Clock clock, std::int64_t delayMs);
    // Of the bounds of the windows that contain `time`.
    Times windowsOf(TimeTrait time, const WindowNode& window);
    // Of the columns that are times in all inputs.
    Times merge(const std::vector<Node*>& inputs);
    // A stage keeps a row until its watermark, which is `lagMs` behind the clock, is `heldMs` past
    // the row's time. Returns the times of that column's family in the rows that the stage emits.
    Times hold(const Times& input, ColumnId time, std::int64_t heldMs, std::int64_t lagMs);
    // Some stage needs the clock of this column.
    void require(const TimeTrait& time);
    ClockUse clocks() const { return clocks_; }

private:
    std::size_t families_ = 0;
    ClockUse clocks_;
};

TimeTrait shifted(TimeTrait time, std::int64_t byMs);
// How far the watermark of a stage input with this time is behind the clock.
inline std::int64_t inputLagMs(const TimeTrait& time) { return time.lagMs + time.delayMs; }

}  // namespace foreshard::sql::planner
