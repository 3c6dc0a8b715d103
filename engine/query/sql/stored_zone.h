#pragma once
// Reads a job's time zone from its SQL, since a plan has the zone only within its expressions.
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// That of the last SET statement for it, as QueryScope takes it. Empty: the job sets none.
std::string timeZoneOfJob(const Plan& plan);

}  // namespace foreshard::sql
