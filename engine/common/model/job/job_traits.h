#pragma once
// JobTraits lists the commands that a job supports and how its settings are interpreted. Control
// and the console can use the traits, because no plan is decoded. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>
#include <span>
#include <string_view>

namespace foreshard {

// The commands and options that not every job supports.
enum class JobCommand : std::uint8_t {
    kSpreadKey,
    kRouteByClass,
    kResultsOfKey,
    kResultsAsOf,
    kResultsOfView,
    kSinkOfView
};

struct JobTraits {
    struct Unsupported {
        JobCommand command = JobCommand::kSpreadKey;
        Errc code = Errc::kInvalid;
        std::string_view message;  // "{}" stands for the command's argument
    };

    std::span<const Unsupported> unsupported;
    std::uint32_t defaultShards = 0;
    std::string_view shardCountSuffix;    // follows "4 shards" in a message
    std::string_view partitioningOption;  // how a source declares its partitioning
    // Source records carry the key of the state. Otherwise each stage computes its own key.
    bool recordsHaveKey = false;
    // The job's text declares its sources with their columns, formats and time fields.
    bool declaresTables = false;
    // The output of a frame is limited only if there is a sink, so a sink can change the state.
    bool sinkAffectsState = false;
    // The buffer boxes also log the rows that enter each stage, and those determine its outputs.
    bool logsDerivedRows = false;

    bool supports(JobCommand command) const;
    // The error tells the user what to do instead.
    Status check(JobCommand command, std::string_view argument = {}) const;
};

const JobTraits& traitsOf(const StreamSchema& schema);
// For components that know a job only from its shard assignment or from a snapshot.
const JobTraits& traitsOfStages(std::size_t stages);

}  // namespace foreshard
