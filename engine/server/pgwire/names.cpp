#include "engine/server/pgwire/names.h"

#include "engine/connectors/format/nearest_name.h"
#include "engine/query/pipeline/sql_state.h"

namespace foreshard::pg {
namespace {

constexpr std::size_t kNamePartsMax = 3;

std::vector<const Catalog*> catalogsOf(const NameScope& scope)
{
    if (scope.system == nullptr) return {&scope.catalog};
    return {&scope.catalog, scope.system};
}

bool matchesName(const std::string& one, const std::string& other, bool isExact)
{
    return isExact ? one == other : sameName(one, other);
}

// Those in which the last part of a name is looked up.
std::vector<Oid> schemasFor(std::span<const std::string> parts, const NameScope& scope)
{
    if (parts.empty() || parts.size() > kNamePartsMax
        || (parts.size() == kNamePartsMax && !scope.database.empty()
            && !sameName(parts[0], scope.database)))
        return {};
    std::vector<Oid> schemas;
    for (const std::string& name :
         parts.size() > 1 ? parts.subspan(parts.size() - 2, 1) : std::span(scope.searchPath))
        if (const Schema* const schema = scope.schemaNamed(name)) schemas.push_back(schema->oid);
    if (parts.size() == 1) schemas.push_back(kCatalogSchema);
    return schemas;
}

std::string adviceOnRelation(const std::vector<std::string>& parts, const NameScope& scope)
{
    if (parts.size() > kNamePartsMax) return "write at most database.schema.name";
    const std::vector<Oid> schemas = schemasFor(parts, scope);
    if (schemas.empty() && scope.schemaNamed(parts[parts.size() - 2]) == nullptr)
        return "there is no such schema: list the schemas with \\dn";
    if (schemas.empty()) return "the connection is to the database " + scope.database;
    std::vector<std::string> names;
    for (const Catalog* const catalog : catalogsOf(scope)) {
        for (const Relation& one : catalog->relations) {
            if (sameName(one.name, parts.back()))
                return "did you mean " + quotedName(scope.schemaOf(one).name) + '.'
                       + quotedName(one.name) + '?';
            if (catalog == &scope.catalog && std::ranges::count(schemas, one.schema) > 0)
                names.push_back(one.name);
        }
    }
    if (names.empty()) return "list the tables and views with \\d";
    return "the database " + nameAdvice(parts.back(), names);
}

}  // namespace

const Schema* NameScope::schemaNamed(const std::string& name) const
{
    for (const bool isExact : {true, false})
        for (const Catalog* const one : catalogsOf(*this))
            for (const Schema& schema : one->schemas)
                if (matchesName(schema.name, name, isExact)) return &schema;
    return nullptr;
}

const Relation* NameScope::relationNamed(std::span<const std::string> parts) const
{
    const std::vector<Oid> schemas = schemasFor(parts, *this);
    for (const Oid schema : schemas)
        for (const bool isExact : {true, false})
            for (const Catalog* const one : catalogsOf(*this))
                for (const Relation& relation : one->relations)
                    if (relation.schema == schema
                        && matchesName(relation.name, parts.back(), isExact))
                        return &relation;
    return nullptr;
}

const Schema& NameScope::schemaOf(const Relation& relation) const
{
    const Schema* schema = catalog.schemaOf(relation.schema);
    if (schema == nullptr && system != nullptr) schema = system->schemaOf(relation.schema);
    FS_CHECK(schema != nullptr);
    return *schema;
}

DottedName dottedNameAt(const Tokens& tokens, std::size_t first)
{
    DottedName name{.end = first};
    for (std::size_t i = first; tokenAt(tokens, i).isName(); i += 2) {
        const Token& part = tokens[i];
        name.parts.push_back(part.kind == Token::Kind::kWord ? lowerCase(part.text) : part.text);
        name.end = i + 1;
        if (!tokens[i + 1].is(".")) break;
    }
    return name;
}

Result<const Relation*> relationAt(const Tokens& tokens, std::size_t first, const NameScope& scope)
{
    const DottedName name = dottedNameAt(tokens, first);
    if (const Relation* const relation = scope.relationNamed(name.parts)) return relation;
    const TextPosition at = tokenAt(tokens, first).at;
    if (name.parts.empty())
        return sql::withState(
            sql::SqlState::kSyntaxError,
            sql::planner::invalidAt(at, "syntax error: write the name of a table or view"));
    std::string written;
    for (std::size_t i = first; i < name.end; ++i)
        written += tokens[i].text;
    const std::string problem = "unknown table '" + written + "'";
    const std::string& cause = scope.catalog.whyIncomplete;
    return sql::withState(
        sql::SqlState::kUndefinedTable,
        cause.empty()
            ? sql::planner::invalidAt(at, problem).withAdvice(adviceOnRelation(name.parts, scope))
            : sql::planner::invalidAt(at, problem + ": " + cause));
}

std::vector<std::string> searchPathOf(std::string_view setting, const std::string& user)
{
    std::vector<std::string> schemas(1);
    bool isQuoted = false;
    for (std::size_t i = 0; i < setting.size(); ++i) {
        const char c = setting[i];
        if (c == '"' && !(isQuoted && setting.substr(i).starts_with("\"\"")))
            isQuoted = !isQuoted;
        else if (isQuoted)
            schemas.back() += setting[c == '"' ? ++i : i];
        else if (c == ',')
            schemas.emplace_back();
        else if (c != ' ')
            schemas.back() += lowerLetter(c);
    }
    std::erase(schemas, "");
    std::ranges::replace(schemas, std::string("$user"), user);
    return schemas;
}

std::string quotedName(const std::string& name)
{
    constexpr std::string_view kReserved =
        " all analyse analyze and any array as asc asymmetric authorization between bigint binary "
        "bit boolean both case cast char character check coalesce collate collation column "
        "concurrently constraint create cross current_catalog current_date current_role "
        "current_schema current_time current_timestamp current_user dec decimal default deferrable "
        "desc distinct do else end except exists extract false fetch float for foreign freeze from "
        "full grant greatest group grouping having ilike in initially inner inout int integer "
        "intersect interval into is isnull join lateral leading least left like limit localtime "
        "localtimestamp national natural nchar none normalize not notnull null nullif numeric "
        "offset on only or order out outer overlaps overlay placing position precision primary "
        "real references returning right row select session_user setof similar smallint some "
        "substring symmetric table tablesample then time timestamp to trailing treat trim true "
        "union unique user using values varchar variadic verbose when where window with ";
    const bool isPlain =
        !name.empty() && (name[0] < '0' || name[0] > '9')
        && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos
        && kReserved.find(' ' + name + ' ') == std::string_view::npos;
    return isPlain ? name : inQuotes(name, '"');
}

std::string flatName(const Relation& relation)
{
    if (relation.schema == kCatalogSchema) return relation.name;
    if (relation.schema == kStatusSchema) return "foreshard." + relation.name;
    if (relation.schema == kInformationSchema) return "information_schema." + relation.name;
    return "relation_" + std::to_string(relation.oid);
}

}  // namespace foreshard::pg
