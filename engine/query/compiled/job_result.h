#pragma once
// The tables that `foreshard results` can read from a job: one for each operator or view.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/job/job.h"
#include "engine/query/pipeline/failure.h"
#include "engine/query/state/keyed_state.h"

namespace foreshard {

namespace sql {
struct Output;
enum class SqlDialect : std::uint8_t;
}  // namespace sql

using ShardStates = std::vector<std::unique_ptr<KeyedState>>;

// The pointers are valid as long as the CompiledJob.
struct JobResult {
    std::string name;
    std::vector<std::string> keyColumns;
    std::vector<std::string> columns;
    std::uint32_t stage = 0;  // whose shards hold the rows
    std::size_t member = 0;   // identifies the table's rows in FinalRows
    bool timed = false;       // the rows of a key are ordered by their first cell, a time
    // The reader must advance the states to the time of the whole stream.
    bool needsStreamTime = false;
    const KeyedOperator* keyed = nullptr;  // computes the cells of a row that has a fixed part
    const OperatorPlan* top = nullptr;     // set if the rows are ranked
    const sql::Output* view = nullptr;     // set if the columns have SQL types
    sql::SqlDialect dialect = {};          // of a view
    std::string timeZone = {};             // of a view's job; empty: UTC
};

// The rows of one JobResult, with the memory to which they point.
struct ResultContent {
    ShardStates states;
    std::optional<MergedKeys> keys;
    ByteArena packed;
    std::vector<MergedKeys::Row> rows;  // without a fixed part, the rest is packed cells
    bool sorted = false;
    std::vector<OperatorSnapshot> operators;  // all of the job's, with the figures of the states
    sql::OutputHealth health;                 // of a view
};

}  // namespace foreshard
