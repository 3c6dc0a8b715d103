#pragma once
// What the texts of a CatalogObject mean, and how clients see them. Pure.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/server/catalog/statement_text.h"

#include <functional>

namespace foreshard::catalog {

// How a definition names an object, so that a renaming changes no definition.
std::string referenceTo(ObjectId id);
using ObjectNamer = std::function<std::string(const CatalogObject&)>;
// Replaces the references in one of the object's texts by what `namer` returns.
std::string withNames(const std::string& text, const JobCatalog& catalog, const ObjectNamer& namer);
// schema.name, with quotes where SQL needs them.
std::string qualifiedName(const JobCatalog& catalog, const CatalogObject& object);

struct WrittenOption {
    std::string name;  // in lower case
    Tokens value;      // a string, or SECRET and a name
};
using WrittenOptions = std::vector<WrittenOption>;
// Numbers and words become strings.
Result<WrittenOptions> readOptions(const Tokens& list);
std::string optionsText(const WrittenOptions& options);
// Null if there is none.
const Token* optionNamed(const WrittenOptions& options, const std::string& name);

struct ColumnDefinition {
    Token name;
    Tokens type = {};
    Tokens initial = Tokens(1);  // the expression of DEFAULT; may be empty
    bool isRequired = false;
};
// The list in the CREATE TABLE of a table without a connector.
struct TableColumns {
    static Result<TableColumns> read(const Tokens& list);

    std::vector<ColumnDefinition> columns = {};
    std::string withoutDefaults = {};  // the list as the planner takes it
    std::string eventTime = {};        // the column of WATERMARK FOR
};

// Has no columns if the object has none.
sql::Output shapeOf(const CatalogObject& object);
// CatalogObject::shape for the kind kJob.
Bytes shapeOfJob(const sql::Plan& plan);
// Adds the views of the objects of that kind, each as a materialized view with that object's job.
SharedJobCatalog withViewsOfJobs(SharedJobCatalog catalog);
// The name of its rows in a ChangeSession; empty if they are not stored.
std::string storedNameOf(const CatalogObject& object);
// Adds the schemas, tables, views and functions.
void describeObjects(const JobCatalog& catalog, pg::Catalog& out);
// Never has the value of a secret.
std::string createStatementOf(const JobCatalog& catalog, const CatalogObject& object);
// What follows the name in that statement, with references. For a view or sink.
std::string storedClausesOf(const CatalogObject& object);
// Each with the CREATE OR REPLACE statement that returns to it, in today's names.
JobVersions shownVersionsOf(const JobCatalog& catalog, const CatalogObject& object);

}  // namespace foreshard::catalog
