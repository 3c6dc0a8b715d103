#pragma once
// Stores a partition's job record (FORMAT.md), and waits for the repository.
#include "engine/job/change/job_record.h"

namespace foreshard {

// `strand` outlives the repository. A complete record replaces the older ones.
Status writeJobRecord(Repository& repository, Strand& strand, const JobRecord& record);

}  // namespace foreshard
