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

Result<sql::QueryScope> scopeOf(const Tokens& query, const std::vector<sql::Output>& views,
                                const Settings& settings)
{
    static const std::vector<Tokens> kDeclarations = readDeclarations();
    sql::QueryScope scope{views, {}, settings.zoneName()};
    std::set<std::string> used;
    addUsedNames(query, used);
    const auto isNeeded = [&](const std::string& name) {
        return used.contains(name) && tableNamed(views, name) == nullptr;
    };
    for (const Tokens& declaration : kDeclarations) {
        if (!isNeeded(declaration[2].text + (declaration[1].is("function") ? "(" : ""))) continue;
        addUsedNames(declaration, used);
        scope.declarations.push_back(declaration);
    }
    FS_TRY_STATUS(splitStatements(sessionFunctions(used, settings), scope.declarations));
    std::ranges::reverse(scope.declarations);
    for (const sql::Output& table : systemTables())
        if (isNeeded(table.name) || (views.empty() && table.name == "shards"))
            scope.tables.push_back(table);
    return scope;
}

}  // namespace foreshard::pg
