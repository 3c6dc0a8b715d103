#pragma once
// WindowCalls expresses a function over any window in calls that the operator for OVER has, and in
// joins by position. Errors in its formulas have no position.
#include "engine/query/sql/functions/composed_calls.h"
#include "engine/query/sql/functions/window_frames.h"
#include "engine/query/sql/planning/frame_joins.h"

namespace foreshard::sql::planner {

// ntile, percent_rank and cume_dist.
bool isRelativeRank(const std::string& function);

class WindowCalls {
public:
    // Adds a call to the query, and returns its result.
    using RecordOver = std::function<Result<Scalar>(BoundCall, Frame)>;

    WindowCalls(Graph& graph, FrameJoins& joins, BoundWindow window, RecordOver record,
                TextPosition at)
        : graph_(graph),
          joins_(joins),
          window_(std::move(window)),
          record_(std::move(record)),
          at_(at)
    {
    }

    // Not for lag() and lead().
    Result<Scalar> add(BoundCall call) const;

private:
    Formula counted(const char* function, Frame frame) const;
    Formula position() const { return counted("row_number", window_.upToRow()); }
    Formula firstPeer() const { return counted("rank", window_.upToRow()); }
    Formula lastPeer() const { return counted("count", window_.upToPeers()); }
    Formula rowCount() const { return counted("count", window_.wholePartition()); }
    Formula rowsWithin(std::int64_t distance, bool looksAhead) const;
    Formula positionOf(FrameBound bound, bool isEnd) const;
    // `isExact`: the last position is never after the partition's last row.
    Result<FramePositions> positions(bool isExact) const;
    Formula valueAt(const Formula& place, const Formula& value) const;
    Formula relativeRank(const BoundCall& call) const;
    Formula chosenValue(const BoundCall& call) const;
    Formula aggregate(BoundCall call) const;

    Graph& graph_;
    FrameJoins& joins_;
    BoundWindow window_;
    RecordOver record_;
    TextPosition at_;
};

}  // namespace foreshard::sql::planner
