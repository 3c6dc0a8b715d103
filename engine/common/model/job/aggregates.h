#pragma once
// The functions of `--agg LIST`, and the fields that they need of a record. Pure.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class AggregateFunction : std::uint8_t {
    kCount = 0,
    kSum,
    kAvg,
    kMin,
    kMax,
    kFirst,
    kLast,
    kStddev,
    kDistinct,
    kQuantile
};
template <>
inline constexpr std::array kNames<AggregateFunction> = {
    "count", "sum", "avg", "min", "max", "first", "last", "stddev", "distinct", "quantile"};

// first, last and distinct take a field as it is written; the others take a number.
constexpr bool takesText(AggregateFunction function)
{
    return function == AggregateFunction::kFirst || function == AggregateFunction::kLast
           || function == AggregateFunction::kDistinct;
}

struct AggregateCall {
    AggregateFunction function = AggregateFunction::kCount;
    std::size_t field = 0;  // index into `numbers` or `texts`; of no meaning for count
    double quantile = 0;    // 0...1
    std::string name;       // of its column: its alias, or the call as written
    bool aliased = false;
    bool countsField = false;      // count(F): only records that have the text `field`
    bool ofTime = false;           // min or max of the event time
    bool filtered = false;         // with ofTime: only records that have the number `field`
    bool timeMayBeUnknown = true;  // an event time of 0 means that the record has none

    bool usesText() const { return takesText(function) || countsField; }
    bool usesNumber() const
    {
        return !usesText() && function != AggregateFunction::kCount && (!ofTime || filtered);
    }
};

struct AggregateList {
    static constexpr std::size_t kCallsMax = 64;

    std::vector<AggregateCall> calls;
    // The fields of a record, each once; see RecordView::value and moreValues.
    std::vector<std::string> numbers;
    std::vector<std::string> texts;
    // Every record must have its numbers. Else a field may be empty or missing, and then counts for
    // no function.
    bool required = false;
    // The names among `numbers` and `texts` that are SQL expressions, for FILTER clauses.
    std::vector<std::string> derived = {};
};

// Where `field` stands in `fields`; it is added if it is not there.
std::size_t placeField(std::vector<std::string>& fields, const std::string& field);

// "count, sum(price), quantile(latency,0.99)"; a field with a comma, a bracket or blanks at an end
// stands in double quotes. A call may end in FILTER (WHERE ...) and AS NAME. min and max of
// `timeField` are timestamps. kInvalid names the part that is wrong.
Result<AggregateList> parseAggregates(const std::string& text, const std::string& timeField = {});

// What the stream is aggregated to: its --agg, or count, sum, min and max of its --value.
Result<AggregateList> aggregatesOf(const StreamSchema& schema);

}  // namespace foreshard
