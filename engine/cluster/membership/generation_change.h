#pragma once
// How the roster of a partitioned cluster passes from one generation to the next
// (docs/internals/generations.md). Pure.
#include "engine/common/model/cluster.h"

namespace foreshard {

// Every step may be repeated. kBusy: another change has not ended. kStale: the asker's roster is
// out of date, or its change was abandoned.
Status changeGeneration(Roster& roster, const GenerationAsked& asked);
// kBusy while a change is being prepared, because the switch would replace the settings.
Status checkNoChangeIsPrepared(const Roster& roster);

// For the audit log.
std::string describeGenerationStep(const GenerationChange& change);
// As in the names of the internal streams.
std::string generationName(std::uint64_t generation);
// A Command::job that stays valid if the job is renamed. `job` is a Roster::job.
inline std::string jobAddressOf(std::uint64_t job)
{
    return job == 0 ? std::string() : '#' + generationName(job);
}

}  // namespace foreshard
