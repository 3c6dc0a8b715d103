#include "engine/cluster/membership/generation_change.h"

#include "engine/cluster/membership/partition_count.h"
#include "engine/common/base/mutant.h"
#include "engine/common/base/partition_share.h"

#include <iomanip>
#include <sstream>

namespace foreshard {
namespace {

Error anotherChangeRuns()
{
    return Error{Errc::kBusy, "a change of the partitions or the query has not ended"}.withAdvice(
        "see `foreshard cluster status`, and try again");
}

bool isValidGeneration(const Roster& roster, const GenerationChange& change)
{
    return change.generation != 0 && change.generation != storageOf(roster)
           && change.partitions != 0 && change.partitions <= PartitionShare::kCountMax;
}

Status prepareGeneration(Roster& roster, const GenerationAsked& asked)
{
    const GenerationChange& change = asked.change;
    if (roster.change == change) return {};
    if (!isValidGeneration(roster, change))
        return Error{Errc::kInvalid, "the new generation is invalid: upgrade foreshard"};
    if (asked.from != roster.generation || asked.settings != roster.settings)
        return Error{Errc::kStale, "the cluster's settings have changed meanwhile"}.withAdvice(
            "repeat the command");
    if (roster.change.step != GenerationStep::kNone) return anotherChangeRuns();
    roster.change = change;
    return {};
}

// Nothing has to be stopped or fenced, so this is one step.
Status takeFirstJob(Roster& roster, const GenerationAsked& asked)
{
    const GenerationChange& change = asked.change;
    if (change.step == GenerationStep::kAbandoned) return {};
    if (change.step != GenerationStep::kSwitched || !isValidGeneration(roster, change))
        return Error{Errc::kInvalid, "the cluster has no job yet: deploy one first"};
    roster.awaitsJob = false;
    roster.generation = change.generation;
    roster.partitions = change.partitions;
    roster.runStream = change.sinkStream;
    roster.settings = asked.settings;
    return {};
}

Status switchGeneration(Roster& roster, const GenerationAsked& asked)
{
    if (roster.generation == asked.change.generation) return {};
    GenerationChange next = roster.change;
    if (mutant(Mutant::kSwitchAfterAbandon) && asked.from == roster.generation) {
        next = asked.change;
        next.step = GenerationStep::kPreparing;
    }
    if (next.step != GenerationStep::kPreparing || next.generation != asked.change.generation)
        return Error{Errc::kStale,
                     "the leader has abandoned the change: this command was silent for too long"}
            .withAdvice("repeat the command");
    roster.change = {GenerationStep::kSwitched, storageOf(roster), roster.partitions,
                     outputStreamOf(roster, 0)};
    roster.generation = next.generation;
    roster.partitions = next.partitions;
    roster.runStream = next.sinkStream;
    roster.settings = asked.settings;
    return {};
}

}  // namespace

Status changeGeneration(Roster& roster, const GenerationAsked& asked)
{
    if (roster.awaitsJob) return takeFirstJob(roster, asked);
    GenerationChange& now = roster.change;
    const bool isSame = now.generation == asked.change.generation;
    const bool isPrepared = now.step == GenerationStep::kPreparing;
    switch (asked.change.step) {
        case GenerationStep::kPreparing:
            return prepareGeneration(roster, asked);
        case GenerationStep::kSwitched:
            return switchGeneration(roster, asked);
        case GenerationStep::kAbandoned:
            if (isSame && isPrepared) now.step = GenerationStep::kAbandoned;
            break;
        case GenerationStep::kNone:
            if (isSame && !isPrepared) now = {};
            break;
        case GenerationStep::kBuilding:
            return Error{Errc::kInvalid, "only the reprocessing job has the step building"};
    }
    return {};
}

Status checkNoChangeIsPrepared(const Roster& roster)
{
    if (roster.change.step == GenerationStep::kPreparing) return anotherChangeRuns();
    return {};
}

std::string describeGenerationStep(const GenerationChange& change)
{
    const std::string name = "generation " + generationName(change.generation);
    if (change.step == GenerationStep::kPreparing)
        return name + " is being prepared, with " + std::to_string(change.partitions)
               + " partitions";
    if (change.step == GenerationStep::kSwitched) return "the cluster switches to " + name;
    return name + (change.step == GenerationStep::kAbandoned ? " is abandoned" : " is out of use");
}

std::string generationName(std::uint64_t generation)
{
    std::ostringstream name;
    name << std::hex << std::setfill('0') << std::setw(16) << generation;
    return name.str();
}

}  // namespace foreshard
