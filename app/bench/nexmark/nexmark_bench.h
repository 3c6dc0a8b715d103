#pragma once
// `foreshard bench nexmark`: each query of resources/nexmark as a whole `foreshard run`.
#include "app/bench/bench.h"

namespace foreshard {

struct NexmarkOptions {
    std::uint64_t events = 2'000'000;
    std::vector<std::string> queries;  // "q5"; empty: all
    std::string generateInto;          // not empty: only writes the events and jobs there
};

Result<std::string> runNexmarkBench(const NexmarkOptions& options, const BenchOptions& bench);

}  // namespace foreshard
