#pragma once
// A SQL job and its input, drawn from a seed. Its reference is a LocalRun of the rows as one block:
// no parser, frame, shard or checkpoint takes part in it. Other tests check the operators.
#include "engine/query/pipeline/steps/step_chain.h"
#include "engine/simulation/cluster_shape.h"
#include "engine/simulation/random_stream.h"
#include "engine/simulation/simulation.h"

namespace foreshard::sim {

// Rows as lines of CSV, and how often each occurs.
using RowCounts = std::map<std::string, std::int64_t>;
// Removes a row whose count becomes 0.
void countRow(RowCounts& rows, std::span<const Cell> cells, std::int64_t change = 1);
// The end of a sentence, such as " lacks the row ..."; empty if both are equal.
std::string firstDifference(RowCounts got, const RowCounts& wanted);

struct DrawnRow {
    std::size_t table = 0;
    std::string k = {};  // empty: NULL
    std::int64_t g = 0;
    std::int64_t v = 0;
    std::int64_t t = 0;
};

// The view `one`. It reads the tables `a`, `b` and `versions` of DrawnRow, and what drawHelpers()
// declares.
std::string drawView(SplitMix64& random, bool windows);
// Whether this view of drawView() is empty on every prefix of any input.
bool isAlwaysEmpty(const std::string& view);
std::string drawHelpers(SplitMix64& random);
// Both have the same sources and outputs, but only the running plan may have star joins.
struct DrawnPlans {
    sql::Plan reference;
    sql::Plan running;
};
DrawnPlans planDrawn(const std::string& text);
// The final rows of the plan's first output.
RowCounts referenceOf(const sql::Plan& plan, const std::vector<DrawnRow>& rows);

struct DrawnPipeline {
    std::string query;
    // Neither applies to a source that is idle at times: then timing decides which rows are late.
    std::vector<RowCounts> outputs = {};
    std::uint64_t late = 0;
    std::map<Offset, DrawnRow> rows = {};
    Offset transactionRecords = 1;  // a source transaction ends at each multiple of this offset
};

// The sum over the rows, so the digests of changes add up to that of their result.
std::uint64_t digestOfRow(std::span<const Cell> cells);
// Whether the rows before this offset put the plan's output in error.
bool failsBefore(const sql::Plan& plan, const DrawnPipeline& drawn, Offset end);
// The digests of the first output at the start, at the end, and once the transactions that reach
// these offsets are complete, unless it is in error then.
std::set<std::uint64_t> prefixDigests(const sql::Plan& plan, const DrawnPipeline& drawn,
                                      const std::set<Offset>& ends);

// Also makes `shape` smaller, because every stage multiplies the work.
RandomStream drawPipeline(SplitMix64& random, ClusterShape& shape,
                          const SimulationOptions& options);

// A table of whole numbers with up to two matches for a key, which is unavailable now and then.
sql::OpenLookup simulatedLookup(std::uint64_t seed, std::uint32_t failuresPerMille);

}  // namespace foreshard::sim
