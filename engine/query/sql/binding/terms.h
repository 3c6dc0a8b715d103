#pragma once
// Inspects and rewrites expressions. Until stages are built, a column is a number that is unique in
// the job instead of a position, so an expression keeps its meaning when it moves.
#include "engine/query/pipeline/plan.h"

#include <set>

namespace foreshard::sql::planner {

using ColumnId = std::size_t;
using ColumnSet = std::set<ColumnId>;
using Scalars = std::vector<Scalar>;
using Definitions = std::map<ColumnId, Scalar>;

inline bool isColumn(const Scalar& value) { return value.kind == Scalar::Kind::kColumn; }
inline bool isLiteral(const Scalar& value) { return value.kind == Scalar::Kind::kLiteral; }
inline bool isCall(const Scalar& value, std::string_view name)
{
    return value.kind == Scalar::Kind::kCall && value.text == name;
}
inline bool isConstantOf(const Scalar& value, TypeKind kind)
{
    return isLiteral(value) && value.type.kind == kind && value.cell != kNullCell;
}
inline ColumnId idOf(const Scalar& column) { return static_cast<ColumnId>(column.cell); }

Scalar literalOf(TypeKind kind, std::int64_t cell);
Scalar textLiteral(const std::string& text);
bool callsLua(const Scalar& value);
void addColumns(const Scalar& value, ColumnSet& columns);
ColumnSet columnsOf(const Scalars& values);
// The values that are columns themselves.
ColumnSet plainColumns(const Scalars& values);
bool usesOnly(const Scalar& value, const ColumnSet& columns);
bool usesAny(const Scalar& value, const ColumnSet& columns);
bool isSubset(const ColumnSet& part, const ColumnSet& whole);
std::size_t termCount(const Scalar& value);
// Columns without a definition stay.
Scalar substituted(Scalar value, const Definitions& definitions);
// The position of `value`, which is appended if it is new.
std::size_t placeIn(Scalars& values, const Scalar& value);

void addConjuncts(const Scalar& condition, Scalars& conjuncts);
// Adds each equality of two columns that all branches of an OR have, so that it can be a join key.
void addImpliedEqualities(Scalars& conjuncts);
// Turns IS NOT DISTINCT FROM into =, and returns any other condition unchanged.
Scalar asEquality(const Scalar& condition);
std::optional<Scalar> conjunctionOf(const Scalars& conjuncts);
// Columns that cannot be NULL in a row that meets all the conjuncts.
ColumnSet nonNullColumns(const Scalars& conjuncts);

struct Comparison {
    std::string name;  // = < <= > >=
    Scalar left;
    Scalar right;
};
// Turned so that `left` uses some of `columns` and no others, and `right` uses none of them.
std::optional<Comparison> comparisonOf(const Scalar& condition, const ColumnSet& columns);

struct ShiftedColumn {
    ColumnId column = 0;
    std::int64_t byMs = 0;
};
// A column plus or minus constant intervals.
std::optional<ShiftedColumn> shiftOf(const Scalar& value);

}  // namespace foreshard::sql::planner
