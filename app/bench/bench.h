#pragma once
// What `foreshard bench NAME` does: measures the engine beside the limits of this machine, in one
// run and in turns, because absolute numbers of a shared machine mean little. Every engine round is
// checked against the plain loop's table; a number of a wrong answer is never reported.
#include "engine/common/base/result.h"
#include "engine/common/base/work_count.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

struct BenchOptions {
    std::string name;    // one of benchNames()
    double seconds = 3;  // at least so long is each timed part of the disk and of the engine
    // Where a fresh folder is made for the run and removed after it; empty: build/ below the
    // working directory, or else where the system keeps temporary files.
    std::string directory;
    bool json = false;
    // For "csv": a command that does the same with FILE KEY VALUE; see peer.h.
    std::string against;
    std::string ownOperator;  // for "operators": one more, as `run --operator` is given it

    // For "policy": a file to take the place of the generated stream, as `run` is given it.
    std::string source, key, pattern;
    std::string policy;               // for "policy": this one alone; empty: several in turn
    std::vector<std::string> traces;  // for "reshard": CSV files whose last column is a load

    std::uint32_t rounds = 3;
    std::uint64_t records = 2'000'000;      // of 100 bytes; the engine takes them several times
    std::uint64_t rows = 10'000'000;        // for "sources": from each of them
    std::uint64_t diskBytes = 1ULL << 30U;  // at least so much per round of the disk limit
    WorkWatch watch;  // told how many parts were measured, and never how many there will be
};

// "pipeline", "ingest", "csv" and so on.
std::vector<std::string> benchNames();

// Blocks until the measurement is over (some rounds of `seconds`), then gives the report: a table
// for people, or one JSON document. Errors: kInvalid (name or number), kNoSpace, kCorrupt (the
// engine's result is not the plain loop's), kTimeout, and what the disk or the engine reports.
Result<std::string> runBench(const BenchOptions& options);

}  // namespace foreshard
