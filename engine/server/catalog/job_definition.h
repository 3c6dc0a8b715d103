#pragma once
// Turns a view or sink of the catalog, with all that it reads, into the SQL of one job: the same
// statements that a deployed file would have. Compiling may contact the tables' servers.
#include "engine/server/catalog/definitions.h"
#include "engine/server/sql/sql_job.h"
#include "engine/server/tables/table_stream.h"

namespace foreshard::catalog {

inline constexpr char kJobDialect[] = "SET dialect = 'postgresql';\n";

// The flags that a job can change without losing its state.
std::vector<std::string> tuningFlags();
// Whether an option of a materialized view or sink belongs to its job, and not to a connector.
bool isJobOption(const std::string& name);
std::string jobOptionNames();

struct JobDefinition {
    // `object` need not be in the catalog. A table or a plain view is read by a materialized view.
    // `streams` may be null if no table has a stream.
    static Result<JobDefinition> of(const JobCatalog& catalog, const CatalogObject& object,
                                    const TableStreams* streams, std::uint64_t generation);

    // Errors have no position, because the user has not written this text.
    Result<SqlJob> compile() const;

    std::string sql = {};
    std::map<std::string, std::string> flags = {};  // of `foreshard run`, without the dashes
    std::uint32_t partitions = 1;
    bool choosesPartitions = true;  // the option was not given, so a new job gets the default
    std::map<std::string, std::uint64_t> streams = {};  // by the tables' names in `sql`

    // The generation of the job in a backup, whose replication slots are no longer needed.
    std::uint64_t restoredGeneration = 0;

    // Of a sink. The numbers are CatalogJob::sinkStream.
    bool rewrites = false;
    std::uint64_t replacedStream = 0;
    std::map<std::uint64_t, std::string> otherWriters = {};  // with their titles
};

// kJobDialect, the CREATE statements of the functions that the function needs, and then its own.
std::string functionsText(const JobCatalog& catalog, const CatalogObject& object);

}  // namespace foreshard::catalog
