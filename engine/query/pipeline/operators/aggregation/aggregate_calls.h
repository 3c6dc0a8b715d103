#pragma once
// Type checking of aggregate and window functions.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

enum class Reduction : std::uint8_t {
    kCount,
    kSum,
    kAvg,
    kMin,
    kMax,
    // These four always collect their values.
    kPercentile,
    kDiscretePercentile,
    kStringAgg,
    kArrayAgg,  // of arrays with one element each
    kFirst,
    kLast,
    kVarPop,
    kVarSamp,
    kStddevPop,
    kStddevSamp,
    // Only with OVER.
    kLag,
    kRowNumber,
    kRank,
    kDenseRank
};

std::optional<Reduction> reductionOf(const std::string& function);

constexpr bool alwaysCollects(Reduction reduction)
{
    return reduction >= Reduction::kPercentile && reduction <= Reduction::kArrayAgg;
}

// `over` also allows lag, row_number, rank and dense_rank. kNotFound: there is no such function.
// kInvalid names the types or uses that it supports.
Result<DataType> aggregateType(const std::string& function, const std::vector<DataType>& arguments,
                               bool distinct, bool over);
std::vector<std::string> aggregateNames();

}  // namespace foreshard::sql
