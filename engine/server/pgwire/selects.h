#pragma once
// Selects plans and runs the statements of one connection that read views: SELECT, EXPLAIN and
// SUBSCRIBE. It caches their plans.
#include "engine/query/adhoc/batch_query.h"
#include "engine/server/pgwire/catalog/catalog_source.h"
#include "engine/server/pgwire/cursor.h"
#include "engine/server/pgwire/parameters.h"
#include "engine/server/pgwire/table_reader.h"

namespace foreshard::pg {

class Selects {
public:
    struct Context {
        ViewStore& store;
        CatalogSource& catalog;
        const Settings& settings;
        TableReader& tables;
        MayWait mayContinue;  // fails after a cancellation or the timeout
        std::size_t lagBytesMax = 0;
        std::function<Status(const Tokens&)> set = {};  // runs a SET for set_config()
    };

    explicit Selects(Context context) : context_(std::move(context)) {}

    static bool handles(const Tokens& statement);
    // Sets the types of those that the client has not declared.
    Status inferParameters(const Tokens& query, Parameters& parameters);
    // Without `withRows`, the cursor gets only its columns.
    Status open(const Tokens& statement, Cursor& cursor, bool withRows);
    // LOCK TABLE. Readers take no locks, so this only checks the names and the mode.
    Status lock(const Tokens& statement);

private:
    struct Compiled {
        sql::BatchQuery query = {};
        std::vector<TableOrigin> origins = {};  // of its sources
        sql::Fields columns = {};               // as they are sent
        std::vector<Assignment> assignments = {};
    };
    struct Planned {
        std::shared_ptr<const Compiled> compiled = {};
        sql::WantedKeys keys = {};  // of the only source, if its filter is not in the plan
    };

    Status refreshCatalog();
    QueryContext queryContext() const;
    std::string settingsOfPlans() const;
    Result<Planned> plan(const Tokens& statement);
    Status assign(const Assignment& assignment) const;
    Status explain(const Tokens& statement, Cursor& cursor);
    Status subscribe(const Tokens& statement, Cursor& cursor, bool withRows);

    Context context_;
    SharedCatalog catalog_;
    ViewList views_;
    std::map<std::string, std::shared_ptr<const Compiled>> plans_;
    std::map<std::string, Parameters> inferred_;  // by the declared types and the query
};

}  // namespace foreshard::pg
