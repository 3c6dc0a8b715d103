#pragma once
// Translates the options of CREATE TABLE into the URIs of --source and --sink; see
// docs/reference/sql/tables.md. Results may contain passwords, errors never do. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/query/pipeline/plan.h"

namespace foreshard::sql {

// The URI and the dialect options, without a name. kInvalid suggests a correction.
Result<NamedSource> sourceOfTable(const Options& options);
// Of NamedSource::options.
Result<Dialect> dialectOfWords(std::vector<std::string> words);
// The option `idle`; 0 if there is none.
Result<std::int64_t> idleOfTable(const Options& options);
// null: for a blackhole. `name` is the default for the table in a database.
Result<std::string> sinkOfTable(const Options& options, const std::string& name = "results");

}  // namespace foreshard::sql
