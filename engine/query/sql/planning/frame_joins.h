#pragma once
// FrameJoins computes window functions over the frames that the operator for OVER lacks. The rows
// of a partition are numbered, and each is joined with the rows at the positions of its frame.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

// Positions in a partition, from 1. Both ends are included.
struct FramePositions {
    Scalars partition;
    Scalar own;
    Scalar first;
    Scalar last;
    // Empty, or the first and last excluded position, and optionally one among them that stays.
    Scalars excluded = {};

    friend bool operator==(const FramePositions&, const FramePositions&) = default;
};

class FrameJoins {
public:
    // These two return the column of the result, which is NULL if the frame is empty.
    // The value in the row at the first position:
    Scalar addValue(Graph& graph, const FramePositions& frame, const Scalar& value);
    // The work grows with the sum of the sizes of the different frames.
    Result<Scalar> addAggregate(Graph& graph, const FramePositions& frame, BoundCall call);

    ColumnSet results() const;
    Status regroup(const std::function<Status(Scalar&)>& visit);
    // `rows` have the positions. A frame may use the results of earlier ones.
    Result<Node*> build(Graph& graph, Node* rows, TextPosition at) const;

    struct Joined {
        FramePositions frame;
        Definitions values = {};
        std::vector<BoundCall> calls = {};  // empty if there are values
    };

private:
    std::vector<Joined> joined_;
};

}  // namespace foreshard::sql::planner
