#include "engine/server/pgwire/catalog.h"

#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/server/pgwire/system_tables.h"
#include "engine/server/pgwire/values.h"

#include <chrono>
#include <set>

namespace foreshard {
extern const std::string_view kPgCatalogText;
}

namespace foreshard::pg {
namespace {

// A function's name is followed by "(".
void addUsedNames(const Tokens& tokens, std::set<std::string>& names)
{
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i)
        if (tokens[i].isName())
            names.insert(lowerCase(tokens[i].text) + (tokens[i + 1].is("(") ? "(" : ""));
}

// Each may use the later ones.
std::vector<Tokens> readDeclarations()
{
    std::string text =
        "CREATE FUNCTION format_type(id bigint, modifier bigint) RETURNS text RETURN CASE id";
    for (const PgType& type : allTypes())
        text += " WHEN " + std::to_string(type.oid) + " THEN " + inQuotes(type.sqlName, '\'')
                + " WHEN " + std::to_string(type.arrayOid) + " THEN '" + type.sqlName + "[]'";
    std::vector<Tokens> all;
    const Status split = splitStatements(text.append(" END;").append(kPgCatalogText), all);
    FS_CHECK(split.ok());
    std::ranges::reverse(all);
    return all;
}

const std::vector<Tokens>& allDeclarations()
{
    static const std::vector<Tokens> kDeclarations = readDeclarations();
    return kDeclarations;
}

Catalog listSystemRelations()
{
    constexpr Oid kFirstOid = 12'000;
    Catalog catalog{{{kCatalogSchema, "pg_catalog"},
                     {kStatusSchema, "foreshard"},
                     {kInformationSchema, "information_schema"}}};
    const auto add = [&catalog](const std::string& name, const sql::Fields& columns) {
        if (name.starts_with('$')) return;
        const std::size_t dot = name.find('.');
        const Oid schema = dot == std::string::npos ? kCatalogSchema
                                                    : catalog.schemaNamed(name.substr(0, dot))->oid;
        catalog.relations.push_back({kFirstOid + std::ssize(catalog.relations), schema,
                                     name.substr(dot + 1), RelationKind::kTable, columns});
    };
    for (const sql::Output& table : systemTables())
        add(table.name, table.columns);
    for (const Tokens& declaration : allDeclarations())
        if (declaration[1].is("view")) add(declaration[2].text, {});
    for (const char* name :
         {"pg_collation",       "pg_constraint", "pg_depend",      "pg_extension",
          "pg_foreign_table",   "pg_indexes",    "pg_inherits",    "pg_matviews",
          "pg_policy",          "pg_proc",       "pg_publication", "pg_publication_namespace",
          "pg_publication_rel", "pg_range",      "pg_rewrite",     "pg_sequence",
          "pg_statistic_ext",   "pg_trigger",    "pg_tablespace",  "pg_roles"})
        add(name, {});
    return catalog;
}

std::string sessionFunctions(const std::set<std::string>& used, const Settings& settings)
{
    std::string text;
    const auto constant = [&](const std::string& name, const char* type, const std::string& value) {
        if (used.contains(name + '('))
            text += "CREATE FUNCTION \"" + name + "\"() RETURNS " + type + " RETURN "
                    + inQuotes(value, '\'') + ';';
    };
    const std::int64_t nowMs = std::chrono::system_clock::now().time_since_epoch() / 1ms;
    constant("now", "timestamptz", sql::isoTimestamp(nowMs, {sql::TypeKind::kTimestamp}));
    constant("current_user", "text", settings.values().at("session_authorization"));
    constant("current_database", "text", settings.values().at("database"));
    if (!used.contains("current_setting(")) return text;
    text += "CREATE FUNCTION current_setting(name text) RETURNS text RETURN CASE lower(name)";
    for (const auto& [name, value] : settings.values())
        text += " WHEN " + inQuotes(name, '\'') + " THEN " + inQuotes(value, '\'');
    return text + " END";
}

}  // namespace

const Catalog& systemCatalog()
{
    static const Catalog kCatalog = listSystemRelations();
    return kCatalog;
}

Status declareCatalog(const Tokens& query, std::vector<Tokens> views, const Settings& settings,
                      sql::QueryScope& scope)
{
    std::set<std::string> used;
    addUsedNames(query, used);
    for (const Tokens& declaration : views)
        addUsedNames(declaration, used);
    std::vector<Tokens> needed;
    for (const Tokens& declaration : allDeclarations()) {
        if (!used.contains(declaration[2].text + (declaration[1].is("function") ? "(" : "")))
            continue;
        addUsedNames(declaration, used);
        needed.push_back(declaration);
    }
    FS_TRY_STATUS(splitStatements(sessionFunctions(used, settings), needed));
    views.insert(views.begin(), needed.rbegin(), needed.rend());
    for (Tokens& declaration : views) {
        FS_TRY(scope.declarations.emplace_back(),
               sql::planner::parseStatement(std::move(declaration), scope.dialect));
    }
    for (const sql::Output& table : systemTables())
        if (used.contains(table.name)) scope.tables.push_back(table);
    return {};
}

}  // namespace foreshard::pg
