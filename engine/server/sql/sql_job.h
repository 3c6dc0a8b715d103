#pragma once
// Compiles SQL into a stream schema and sinks, for the command line and the console. To run SQL,
// set RunWords::sql: streamSchema() and engineOptions() call this.
#include "engine/common/model/rows/record.h"
#include "engine/query/sql/compile.h"

namespace foreshard {

struct SqlJob {
    StreamSchema schema;  // without secrets, also in its encoded plan
    // These may contain secrets, and are never stored.
    sql::Plan plan;
    std::vector<std::string> sources;   // the URI of each of Plan::sources
    std::vector<std::string> sinks;     // of the INSERT statements, as for --sink
    std::vector<std::string> notes;     // for the user, on what was inferred and detected
    std::vector<std::string> warnings;  // see sql::CompileOptions::warn
};

// Asked before a table is read to find its columns. An error refuses that.
using TablePermit = std::function<Status(const sql::Options&)>;

// Reads samples of the file tables. Relative paths start at `folder`, or
// at the working directory. `keepsEventTime` and errors: see sql::compileSql().
// `stored` is the plan that the job runs, whose choices are kept. While the query is the same,
// database tables keep the columns that they have there.
Result<SqlJob> compileSqlJob(const std::string& text, const std::string& origin = "SQL",
                             const std::string& folder = {}, bool keepsEventTime = false,
                             const sql::Plan* stored = nullptr, const TablePermit& permit = {});
// For the SQL of queryOfFlags(), which alone may call `$sum` and `$avg`.
Result<SqlJob> compileFlagsAsSql(const std::string& text, bool keepsEventTime);
bool callsFlagSums(const sql::Plan& plan);

}  // namespace foreshard
