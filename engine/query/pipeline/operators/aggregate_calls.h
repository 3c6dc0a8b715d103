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

struct AggregateUse {
    bool over = false;      // also allows lag, row_number, rank and dense_rank
    bool retracts = false;  // the input has retractions
};

// kNotFound: there is no such function. kInvalid names the types or uses that it supports.
Result<DataType> aggregateType(const std::string& function, const std::vector<DataType>& arguments,
                               bool distinct, AggregateUse use);
std::vector<std::string> aggregateNames();

}  // namespace foreshard::sql
