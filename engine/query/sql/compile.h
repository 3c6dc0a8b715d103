#pragma once
// Compiles SQL statements into a plan.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/plan.h"

#include <functional>

namespace foreshard::sql {

enum class TableUse : std::uint8_t {
    kSource,
    kLookup,
    kSink
};

// What applies unless a SET statement says otherwise. The initial values are those of a new job.
struct InheritedSettings {
    SqlDialect dialect = SqlDialect::kPostgres;
    OnError onError = OnError::kFail;
};
// For a job that resumes or replaces `stored`, so that its statements keep their meaning.
InheritedSettings inheritedFrom(const Plan& stored);

struct CompileOptions {
    std::string origin = "SQL";  // the file, for messages
    // Checks a table's options, so that the error gets the table's position. May be empty.
    std::function<Status(const Options&, TableUse)> checkTable = {};
    // The columns of a table that declares none. May be empty.
    std::function<Result<Fields>(const Options&)> inferColumns = {};
    bool keepsEventTime = false;  // of the sources, even if no query uses it
    // Replaces inferColumns for a table in a database's log. Returns its columns and primary key as
    // the list of a CREATE TABLE. May be empty.
    std::function<Result<std::string>(const std::string& name, const Options&)> describeTable = {};
    // The text may call `$sum` and `$avg`, because it was generated from flags.
    bool allowsFlagSums = false;
    // Gets each enum on whose order the plan depends. May be empty.
    std::function<void(DataType)> noteOrderedEnum = {};
    // In the dialect flink, the intervals of changelogs have no months, as in release 0.4.0.
    bool hasFixedIntervals = false;
    // The size of a table in bytes, or 0 if it is unknown. May be empty.
    std::function<std::uint64_t(const SourceTable&)> measureTable = {};
    bool keepsWrittenPlan = false;  // as with SET plan = 'written'
    InheritedSettings inherited = {};
};

// kInvalid or kUnsupported with a position, as "ORIGIN:LINE:COLUMN: problem: suggestion".
Result<Plan> compileSql(const std::string& text, const CompileOptions& options = {});
// The sources, stages and outputs, for people.
std::string explainPlan(const Plan& plan);
// Keywords, functions, and the tables and columns declared in `text`, which may be incomplete.
std::vector<std::string> completionWords(const std::string& text);

}  // namespace foreshard::sql
