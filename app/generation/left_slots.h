#pragma once
// The replication slots that a change of a cluster's job leaves in PostgreSQL.
#include "app/generation/generation_switch.h"

namespace foreshard {

// `keptTables` are the tables of the running job whose positions the next job takes over.
void noteLeftSlots(const NextGeneration& next,
                   const std::vector<std::optional<std::size_t>>& keptTables, JobChangePlan& plan);

}  // namespace foreshard
