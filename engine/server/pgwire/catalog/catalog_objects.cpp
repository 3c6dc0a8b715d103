#include "engine/server/pgwire/catalog/catalog_objects.h"

#include "engine/query/pipeline/scalar/type_modifier.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/server/pgwire/resolve_names.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>

namespace foreshard::pg {
namespace {

// Becomes a JSON object, in which the functions of catalog.sql look up their results.
using Lookup = std::map<std::string, std::string>;

constexpr std::array kTypeFunctionNames = {"in", "out", "recv", "send"};
constexpr Oid kFirstFunctionOid = 7000;
constexpr Oid kVarcharOid = 1043;
constexpr std::int64_t kLengthHeaderBytes = 4;  // which PostgreSQL adds to a type modifier

std::string jsonString(const std::string& text)
{
    constexpr std::string_view kHexDigits = "0123456789abcdef";
    std::string quoted = "\"";
    for (const char c : text) {
        const auto code = static_cast<unsigned char>(c);
        if (code < ' ')
            quoted += {'\\', 'u', '0', '0', kHexDigits[code / 16U], kHexDigits[code % 16U]};
        else
            quoted.append(c == '"' || c == '\\' ? "\\" : "") += c;
    }
    return quoted + '"';
}

std::string jsonObject(const Lookup& members)
{
    std::string text = "{";
    for (const auto& [name, value] : members)
        text.append(text.size() > 1 ? "," : "").append(jsonString(name) + ':' + jsonString(value));
    return text + '}';
}

Lookup inverseOf(const Lookup& names)
{
    Lookup oids;
    for (const auto& [oid, name] : names)
        oids[name] = oid;
    return oids;
}

bool isVisible(const Relation& relation, const NameScope& scope)
{
    return scope.relationNamed(std::array{relation.name}) == &relation;
}

std::string schemaPrefixOf(const Relation& relation, const NameScope& scope)
{
    return quotedName(scope.schemaOf(relation).name) + '.';
}

// Calls visit(oid, name, relation) for each relation and index.
template <class Visit>
void forEachClass(const NameScope& scope, Visit visit)
{
    for (const Catalog* const catalog : {&scope.catalog, scope.system}) {
        for (const Relation& relation : catalog->relations) {
            visit(std::to_string(relation.oid), relation.name, relation);
            if (hasKeyConstraint(relation))
                visit(std::to_string(relation.oid + kIndexOffset), keyNameOf(relation), relation);
        }
    }
}

Lookup classNames(const NameScope& scope, bool onlyVisibility)
{
    Lookup names;
    forEachClass(scope, [&](const std::string& oid, const std::string& name, const Relation& of) {
        const bool visible = isVisible(of, scope);
        names[oid] = onlyVisibility ? (visible ? "true" : "false")
                                    : (visible ? "" : schemaPrefixOf(of, scope)) + quotedName(name);
    });
    return names;
}

Lookup classOids(const NameScope& scope)
{
    Lookup oids;
    forEachClass(scope, [&](const std::string& oid, const std::string& name, const Relation& of) {
        const bool visible = isVisible(of, scope);
        for (const std::string& spelling : {quotedName(name), inQuotes(name, '"')}) {
            if (visible) oids[spelling] = oid;
            oids[schemaPrefixOf(of, scope) + spelling] = oid;
            oids[inQuotes(scope.schemaOf(of).name, '"') + '.' + spelling] = oid;
        }
    });
    return oids;
}

Lookup typeNames()
{
    Lookup names;
    for (const PgType& type : allTypes()) {
        names[std::to_string(type.oid)] = type.sqlName;
        names[std::to_string(type.arrayOid)] = std::string(type.sqlName) + "[]";
    }
    return names;
}

Lookup typeOids()
{
    constexpr auto kAliases = std::to_array<std::pair<const char*, const char*>>(
        {{"int", "int4"}, {"decimal", "numeric"}, {"float", "float8"}, {"char", "bpchar"}});
    Lookup oids = inverseOf(typeNames());
    for (const PgType& type : allTypes()) {
        const std::string name = type.name;
        oids[name] = std::to_string(type.oid);
        oids[name + "[]"] = oids['_' + name] = std::to_string(type.arrayOid);
    }
    for (const auto& [alias, name] : kAliases)
        for (const std::string suffix : {"", "[]"})
            oids[alias + suffix] = oids.at(name + suffix);
    return oids;
}

Lookup functionNames()
{
    Lookup names;
    for (std::uint8_t i = 0; const char* const suffix : kTypeFunctionNames) {
        const TypeFunction function{i++};
        names[std::to_string(oidOfFunction(nullptr, function))] = std::string("array_") + suffix;
        for (const PgType& type : allTypes()) {
            const bool isJoined =
                !sql::DataType{type.kind}.isTemporal() && type.kind != sql::TypeKind::kNumeric
                && type.kind != sql::TypeKind::kJson && type.form != sql::TypeForm::kUuid;
            names[std::to_string(oidOfFunction(&type, function))] =
                std::string(type.name) + (isJoined ? "" : "_") + suffix;
        }
    }
    return names;
}

Lookup schemaNames(const NameScope& scope)
{
    Lookup names;
    for (const Catalog* const catalog : {&scope.catalog, scope.system})
        for (const Schema& schema : catalog->schemas)
            names[std::to_string(schema.oid)] = quotedName(schema.name);
    return names;
}

// The text as it was written, unless the client's search path would give a name another meaning.
std::string definitionFor(const Relation& view, const NameScope& client)
{
    const NameScope own{client.catalog, {client.schemaOf(view).name, "public"}, {}, client.system};
    std::vector<Tokens> statements;
    if (!splitStatements(view.definition, statements).ok() || statements.size() != 1)
        return view.definition;
    const auto qualified = [&own](const Relation& relation) {
        return std::vector{own.schemaOf(relation).name, relation.name};
    };
    const Result<ResolvedQuery> meant = resolveNames(statements[0], own, qualified);
    const Result<ResolvedQuery> seen = resolveNames(statements[0], client);
    if (!meant.ok() || (seen.ok() && seen->relations == meant->relations)) return view.definition;
    std::string text;
    for (const Token& token : meant->tokens)
        text.append(token.afterSpace && !text.empty() ? " " : "").append(token.sql);
    return text;
}

Lookup viewDefinitions(const NameScope& scope)
{
    Lookup definitions;
    for (const Relation& view : scope.catalog.relations) {
        if (view.kind == RelationKind::kTable || view.definition.empty()) continue;
        const std::string text = definitionFor(view, scope);
        const bool mayEndInComment = text.find("--", text.rfind('\n') + 1) != std::string::npos;
        definitions[std::to_string(view.oid)] = ' ' + text + (mayEndInComment ? "\n;" : ";");
    }
    return definitions;
}

// Of constraints and indexes, and under "OID.NUMBER" of an index's columns.
Lookup keyDefinitions(const NameScope& scope)
{
    Lookup definitions;
    for (const Relation& table : scope.catalog.relations) {
        if (!hasKeyConstraint(table)) continue;
        const std::string index = std::to_string(table.oid + kIndexOffset);
        std::vector<std::string> columns;
        for (const std::size_t column : table.primaryKey) {
            columns.push_back(quotedName(table.columns[column].name));
            definitions[index + '.' + std::to_string(columns.size())] = columns.back();
        }
        const std::string list = '(' + sql::planner::listText(columns) + ')';
        definitions[std::to_string(table.oid + kConstraintOffset)] = "PRIMARY KEY " + list;
        definitions[index] = "CREATE UNIQUE INDEX " + quotedName(keyNameOf(table)) + " ON "
                             + schemaPrefixOf(table, scope) + quotedName(table.name)
                             + " USING btree " + list;
    }
    return definitions;
}

Lookup columnComments(const NameScope& scope)
{
    Lookup comments;
    for (const Relation& relation : scope.catalog.relations)
        for (std::size_t i = 0; i < relation.columns.size(); ++i)
            if (const std::string comment = commentOn(relation, i); !comment.empty())
                comments[std::to_string(relation.oid) + '.' + std::to_string(i + 1)] = comment;
    return comments;
}

Lookup lookupNamed(std::string_view name, const CatalogSubject& subject)
{
    const NameScope& scope = subject.names;
    if (name == "$regclass_names") return classNames(scope, false);
    if (name == "$regclass_oids") return classOids(scope);
    if (name == "$visible") return classNames(scope, true);
    if (name == "$regtype_names") return typeNames();
    if (name == "$regtype_oids") return typeOids();
    if (name == "$regproc_names") return functionNames();
    if (name == "$regnamespace_names") return schemaNames(scope);
    if (name == "$regrole_names") return {{std::to_string(kOwner), "foreshard"}};
    if (name.ends_with("_oids"))
        return inverseOf(
            lookupNamed(std::string(name.substr(0, name.rfind('_'))) + "_names", subject));
    if (name == "$views") return viewDefinitions(scope);
    if (name == "$keys") return keyDefinitions(scope);
    if (name == "$comments") return columnComments(scope);
    FS_CHECK(name == "$settings");
    return subject.settings.values();
}

// As in a Lookup: without the schema pg_catalog, sizes in parentheses and needless quotes.
std::string plainSpelling(const Tokens& words)
{
    std::string text;
    for (std::size_t i = sameName(words[0].text, "pg_catalog") && words[1].is(".") ? 2 : 0;
         i + 1 < words.size(); ++i) {
        const Token& word = words[i];
        if (word.is("("))
            i = closingToken(words, i);
        else if (word.kind == Token::Kind::kQuotedName)
            text += quotedName(word.text);
        else
            text.append(word.isName() && !text.empty() ? " " : "").append(lowerCase(word.text));
    }
    return text;
}

}  // namespace

std::vector<const Relation*> listedRelations(const NameScope& scope)
{
    std::vector<const Relation*> relations;
    for (const Catalog* const catalog : {&scope.catalog, scope.system})
        for (const Relation& relation : catalog->relations)
            if (relation.schema != kCatalogSchema && relation.schema != kInformationSchema)
                relations.push_back(&relation);
    return relations;
}

std::vector<const Schema*> listedSchemas(const NameScope& scope)
{
    std::vector<const Schema*> schemas;
    for (const Catalog* const catalog : {&scope.catalog, scope.system})
        for (const Schema& schema : catalog->schemas)
            if (schema.oid != kInformationSchema) schemas.push_back(&schema);
    return schemas;
}

bool hasKeyConstraint(const Relation& relation)
{
    return relation.kind == RelationKind::kTable && !relation.primaryKey.empty();
}

std::string keyNameOf(const Relation& relation) { return relation.name + "_pkey"; }

std::string commentOn(const Relation& relation, std::size_t column)
{
    const bool isKey = std::ranges::count(relation.primaryKey, column) > 0;
    return isKey && !hasKeyConstraint(relation) ? "key" : "";
}

DeclaredType declaredTypeOf(sql::DataType type, sql::SqlDialect dialect)
{
    DeclaredType declared{wireTypeOf(type, dialect)};
    if (declared.type.isArray) type = sql::innermostOf(type);
    if (type.modifier == 0) return declared;
    const sql::TypeKind kind = declared.type.element->kind;
    if (kind == sql::TypeKind::kNumeric && type.scale != sql::kAnyScale)
        declared.modifier = (std::int64_t{type.modifier} << 16) + type.scale + kLengthHeaderBytes;
    if ((kind == sql::TypeKind::kTimestamp || kind == sql::TypeKind::kTime)
        && type.modifier != sql::kFullTimePrecision)
        declared.modifier = type.modifier - 1;
    if (kind != sql::TypeKind::kText || type.form == sql::TypeForm::kUuid) return declared;
    declared.modifier = type.modifier + kLengthHeaderBytes;
    if (sql::isPaddedChar(type)) return declared;
    const PgType& varchar = *std::ranges::find(allTypes(), kVarcharOid, &PgType::oid);
    declared.type.element = &varchar;
    declared.type.oid = declared.type.isArray ? varchar.arrayOid : varchar.oid;
    return declared;
}

Oid oidOfFunction(const PgType* type, TypeFunction function)
{
    const Oid number = type == nullptr ? 0 : type - allTypes().data() + 1;
    return kFirstFunctionOid + number * std::ssize(kTypeFunctionNames) + static_cast<Oid>(function);
}

std::optional<Oid> oidNamed(std::string_view type, const std::string& name,
                            const CatalogSubject& subject)
{
    std::vector<Tokens> statements;
    if (!splitStatements(name, statements).ok() || statements.size() != 1) return std::nullopt;
    const Tokens& words = statements[0];
    const DottedName dotted = dottedNameAt(words, 0);
    std::string spelling = plainSpelling(words);
    if (type == "regclass") {
        if (dotted.end + 1 != words.size()) return std::nullopt;
        if (const Relation* const found = subject.names.relationNamed(dotted.parts))
            return found->oid;
        spelling = name;
    }
    const Lookup oids = lookupNamed('$' + std::string(type) + "_oids", subject);
    const auto found = oids.find(spelling);
    if (found == oids.end()) return std::nullopt;
    return std::stoll(found->second);
}

std::string catalogConstant(std::string_view name, const CatalogSubject& subject)
{
    if (name == "$now")
        return sql::isoTimestamp(std::chrono::system_clock::now().time_since_epoch() / 1ms,
                                 {sql::TypeKind::kTimestamp});
    if (name == "$user") return subject.settings.values().at("session_authorization");
    if (name == "$database") return subject.settings.values().at("database");
    if (name == "$may_write")
        return subject.settings.values().at("default_transaction_read_only") == "off" ? "t" : "f";
    if (name != "$search_path") return jsonObject(lookupNamed(name, subject));
    std::vector<std::string> schemas;
    for (const std::string& wanted : subject.names.searchPath)
        if (const Schema* const schema = subject.names.schemaNamed(wanted))
            schemas.push_back(jsonString(schema->name));
    return '[' + sql::planner::listText(schemas) + ']';
}

}  // namespace foreshard::pg
