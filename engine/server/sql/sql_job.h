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
    std::vector<std::string> warnings;  // about SQL that may not mean what its author expects
};

// Asked before a table is read to find its columns. An error refuses that.
using TablePermit = std::function<Status(const sql::Options&)>;

struct SqlJobOptions {
    std::string origin = "SQL";
    std::string folder = {};      // where relative paths start; empty: the working directory
    bool keepsEventTime = false;  // see sql::CompileOptions
    // The plan that the job runs, whose choices are kept. While the query is the same, database
    // tables keep the columns that they have there.
    const sql::Plan* stored = nullptr;
    // The plan that the job resumes or replaces, also by reprocessing: see sql::inheritedFrom().
    const sql::Plan* previous = nullptr;
    TablePermit permit = {};
    bool allowsRejects = false;  // the job has a limit of rejected rows above 0
};

// Reads samples of the file tables. Errors: see sql::compileSql().
Result<SqlJob> compileSqlJob(const std::string& text, const SqlJobOptions& given = {});
// For the author of an edit: how the plan differs from that of a new job with the same statements.
std::vector<std::string> notesOnInheritance(const sql::Plan& plan);
// For the SQL of queryOfFlags(), which alone may call `$sum` and `$avg`.
Result<SqlJob> compileFlagsAsSql(const std::string& text, bool keepsEventTime);
bool callsFlagSums(const sql::Plan& plan);

}  // namespace foreshard
