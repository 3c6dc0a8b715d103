#pragma once
// Expresses PostgreSQL's calls, casts and aggregates in those of the dialect flink. `zone` is the
// job's time zone. Errors have no position.
#include "engine/query/sql/graph.h"

namespace foreshard::sql::planner {

Result<Scalar> postgresCall(const std::string& name, Scalars arguments, const std::string& zone);
// Nothing: no rule for times replaces the call. The arguments may still have been converted.
std::optional<Result<Scalar>> postgresTimeCall(const std::string& name, Scalars& arguments,
                                               const std::string& zone);
// Of a call whose result is an interval: see IntervalDays.
std::uint16_t intervalDaysOfCall(const std::string& name, const Scalars& arguments);
// Likewise of an interval's text.
std::uint16_t intervalDaysOfText(const std::string& written);
// Adds the bounds in hours that a comparison with calendar days implies, for an interval join.
Result<Scalar> withImpliedTimeBound(Scalar condition);
// The functions whose result is an INT whatever their arguments are.
bool returnsInt(const std::string& name);

// An explicit cast cuts a text to its declared length, where others fail.
Result<Scalar> postgresCast(Scalar value, DataType type, const std::string& zone,
                            bool isExplicit = false);
// Rounds or checks the value as scalar/type_modifier.h describes.
Result<Scalar> withModifier(Scalar value, std::uint16_t modifier);
// These three return other values unchanged: a REAL as its exact DOUBLE, a CHAR(n) as a text with
// its blanks, and a time or a CHAR(n) as its text within JSON.
Result<Scalar> widenedReal(Scalar value);
Result<Scalar> paddedChar(Scalar value);
Result<Scalar> jsonOperand(Scalar value, const std::string& zone);
// The text that a client gets.
Result<Scalar> printedValue(Scalar value, const std::string& zone);
// An object or array with the white space that PostgreSQL's functions write.
Result<Scalar> spacedJson(Scalar container, const std::string& separator = ", ",
                          const std::string& margin = {});
// json_build_object without white space, as in the JSON of a row.
inline constexpr const char* kBuildCompactObject = "$compact_build_object";
// A JSONB value gets the type that has PostgreSQL's order.
Result<Scalar> postgresSortKey(Scalar value);

// `record` adds an aggregate of the dialect flink to the query, and returns its result.
using RecordAggregate = std::function<Result<Scalar>(BoundCall)>;
Result<Scalar> postgresAggregate(BoundCall call, const RecordAggregate& record);
// Converts the arguments and sort keys. Comes before adaptCollectingCall().
Status convertAggregateInput(BoundCall& call, const std::string& zone);

}  // namespace foreshard::sql::planner
