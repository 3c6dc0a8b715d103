#pragma once
// Checks that every position in a plan refers to something that exists and has the right type.
// Pure.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// Names the first inconsistent part; empty if there is none.
std::string problemOfPlan(const Plan& plan);

}  // namespace foreshard::sql
