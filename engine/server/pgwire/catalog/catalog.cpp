#include "engine/server/pgwire/catalog/catalog.h"

#include "engine/server/pgwire/catalog/catalog_objects.h"
#include "engine/server/pgwire/catalog/system_tables.h"

#include <algorithm>
#include <optional>
#include <set>

namespace foreshard {
extern const std::string_view kPgCatalogText;
}

namespace foreshard::pg {
namespace {

using sql::planner::Syntax;
using UsedNames = std::set<std::string>;

// A function's name is followed by "(".
void addUsedNames(const Syntax& node, UsedNames& names)
{
    if (node.type == "FuncCall") names.insert(sql::planner::calledName(node) + '(');
    if (node.type == "RangeVar") names.insert(node["relname"].text);
    if (node.type == "ColumnRef" && sameName(node["fields"].items.back().text, "tableoid"))
        names.insert("tableoid");
    for (const Syntax& item : node.items)
        addUsedNames(item, names);
}

// Each may use the later ones.
std::vector<Tokens> readDeclarations()
{
    std::vector<Tokens> all;
    const Status split = splitStatements(kPgCatalogText, all);
    FS_CHECK(split.ok());
    std::ranges::reverse(all);
    return all;
}

const std::vector<Tokens>& allDeclarations()
{
    static const std::vector<Tokens> kDeclarations = readDeclarations();
    return kDeclarations;
}

// CREATE FUNCTION name(parameter type, ...) RETURNS type
Signatures readSignatures()
{
    constexpr std::size_t kOpen = 3;
    Signatures signatures;
    for (const Tokens& words : allDeclarations()) {
        if (!words[1].is("function")) continue;
        const auto typeAt = [&words](std::size_t i) {
            return words[i + 1].is("[") ? "" : words[i].text;
        };
        Signature& signature = signatures[words[2].text];
        const std::size_t close = closingToken(words, kOpen);
        for (std::size_t i = kOpen; i + 1 < close; i = findWord(words, i + 1, {","}))
            signature.parameters.push_back(typeAt(i + 2));
        signature.result = typeAt(close + 2);
    }
    return signatures;
}

const Signatures& allSignatures()
{
    static const Signatures kSignatures = readSignatures();
    return kSignatures;
}

Catalog listSystemRelations()
{
    constexpr Oid kFirstOid = 12'400;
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
    for (const CatalogTable& table : catalogTables())
        catalog.relations.push_back({table.oid, kCatalogSchema, table.name});
    return catalog;
}

void fillConstants(Syntax& node, const CatalogSubject& subject)
{
    if (node.field == "sval" && node.text.starts_with('$'))
        node.text = catalogConstant(node.text, subject);
    for (Syntax& item : node.items)
        fillConstants(item, subject);
}

// Each comes before those that use it.
Status declareUsed(UsedNames& used, const CatalogSubject& subject, sql::QueryScope& scope)
{
    for (const Tokens& words : allDeclarations()) {
        if (!used.contains(words[2].text + (words[1].is("function") ? "(" : ""))) continue;
        FS_TRY(Syntax declaration, sql::planner::parseStatement(words, scope.dialect));
        fillConstants(declaration, subject);
        FS_TRY_STATUS(CatalogTypes(subject, allSignatures()).translate(declaration));
        addUsedNames(declaration, used);
        scope.declarations.insert(scope.declarations.begin(), std::move(declaration));
    }
    return {};
}

}  // namespace

const Catalog& systemCatalog()
{
    static const Catalog kCatalog = listSystemRelations();
    return kCatalog;
}

Result<CatalogQuery> parseWithCatalog(Tokens query, std::vector<Tokens> views,
                                      const CatalogSubject& subject, sql::QueryScope& scope)
{
    FS_TRY(Syntax select, sql::planner::parseStatement(std::move(query), scope.dialect));
    UsedNames used;
    addUsedNames(select, used);
    for (Tokens& view : views) {
        FS_TRY(scope.declarations.emplace_back(),
               sql::planner::parseStatement(std::move(view), scope.dialect));
        addUsedNames(scope.declarations.back(), used);
    }
    // A user's function hides the one of pg_catalog.
    std::optional<Signatures> visible;
    for (const Syntax& declaration : scope.declarations) {
        const std::string name = sql::planner::calledName(declaration);
        if (!allSignatures().contains(name)) continue;
        if (!visible) visible = allSignatures();
        visible->erase(name);
    }
    CatalogTypes types(subject, visible ? *visible : allSignatures());
    for (const CatalogTable& table : catalogTables())
        if (used.contains(table.name)) types.addColumnsOf(table);
    // The translation adds and removes calls.
    used.clear();
    for (Syntax& view : scope.declarations) {
        FS_TRY_STATUS(types.translate(view));
        addUsedNames(view, used);
    }
    FS_TRY_STATUS(types.translateQuery(select));
    addUsedNames(select, used);
    for (const Syntax& declaration : scope.declarations)
        used.erase(sql::planner::calledName(declaration) + '(');
    FS_TRY_STATUS(declareUsed(used, subject, scope));
    for (const sql::Output& table : systemTables())
        if (used.contains(table.name)) scope.tables.push_back(table);
    for (const CatalogTable& table : catalogTables())
        if (used.contains(table.name))
            scope.tables.push_back(table.declared(scope.dialect, used.contains("tableoid")));
    return CatalogQuery{std::move(select), types.charColumns(), types.assignments()};
}

}  // namespace foreshard::pg
