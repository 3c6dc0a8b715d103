#pragma once
// Binds the window of an OVER clause.
#include "engine/query/sql/binding/bind_expression.h"

namespace foreshard::sql::planner {

struct FrameBound {
    enum class Kind : std::uint8_t {
        kUnbounded,
        kPreceding,
        kCurrent,
        kFollowing
    };

    Kind kind = Kind::kUnbounded;
    std::int64_t offset = 0;  // rows, groups or cells of the sort key
};

struct BoundWindow {
    enum class Unit : std::uint8_t {
        kRows,
        kRange,
        kGroups
    };
    enum class Exclusion : std::uint8_t {
        kNone,
        kRow,
        kGroup,
        kTies
    };

    Scalars partition = {};
    std::vector<BoundOrder> order = {};
    Unit unit = Unit::kRange;
    FrameBound start = {};
    FrameBound end = {FrameBound::Kind::kCurrent};
    Exclusion exclusion = Exclusion::kNone;

    // Nothing: the operator for OVER cannot compute this frame.
    std::optional<Frame> directFrame() const;
    Frame upToRow() const { return {partition, order}; }
    Frame upToPeers() const { return {partition, order, {}, true}; }
    Frame wholePartition() const { return {partition, {}, {}, true}; }
};

// `declared` is the WINDOW clause.
Result<BoundWindow> bindWindow(const Syntax& over, const Syntax& declared, ExpressionBinder& binder,
                               const Catalog& catalog);

BoundOrder orderOf(Scalar value, const Syntax& sortBy);
std::vector<BoundOrder> reversedOrder(std::vector<BoundOrder> order);

}  // namespace foreshard::sql::planner
