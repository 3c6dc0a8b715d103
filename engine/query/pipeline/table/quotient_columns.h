#pragma once
// Finds the columns whose values follow from a division, such as an average. Their last digits are
// already rounded, so a sink may store them as floating-point numbers. Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// One entry for each of the columns of the stage with this index. False where it is unknown.
std::vector<bool> quotientColumns(const Plan& plan, std::size_t stage);

}  // namespace foreshard::sql
