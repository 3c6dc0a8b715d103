#pragma once
// Tries the servers of a new cluster, whose addresses cannot be changed later.
#include "engine/server/host/run_options.h"

namespace foreshard {

struct ServerAnswers {
    std::vector<std::string> warnings;  // also about servers that may be started later
    std::vector<Error> refusals;        // kInvalid
};

// Blocks for seconds. `sinksAreNew`: the cluster does not take over a run that has written them.
ServerAnswers tryServers(const Roster& roster, const EngineHostOptions& job, bool sinksAreNew);
// Only what concerns a new job: its sinks, and the numbers in its files.
ServerAnswers trySinks(const Roster& roster, const EngineHostOptions& job,
                       ServerAnswers answers = {});

}  // namespace foreshard
