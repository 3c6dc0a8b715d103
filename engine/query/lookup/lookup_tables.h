#pragma once
// The external tables that a pipeline can look rows up in: CSV files, SQLite and PostgreSQL. They
// are only read. docs/reference/sql/lookups.md lists their options.
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {

// Checks all options of a lookup table without opening it. kInvalid names the option.
Status checkLookupOptions(const Options& options);

// An OpenLookup. Reads nothing yet, so only wrong options fail. Every failure of find() is
// kUnavailable, because the table can be repaired while the job waits.
Result<std::shared_ptr<LookupTable>> openLookup(const LookupStep& step);

// Reads the table once, to report a wrong path, login or column before a job starts.
// kUnavailable: the server does not answer, or the database is locked.
Status probeLookup(const LookupStep& step);

}  // namespace foreshard::sql
