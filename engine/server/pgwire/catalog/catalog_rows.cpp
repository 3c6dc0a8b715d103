// The rows of pg_catalog's tables.
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/server/pgwire/catalog/catalog_objects.h"

#include <algorithm>
#include <array>
#include <concepts>
#include <deque>

namespace foreshard::pg {
namespace {

constexpr Oid kBtreeOid = 403;
constexpr Oid kDatabaseOid = 1;
constexpr Oid kDefaultTablespaceOid = 1663;
constexpr Oid kLoginOid = 13'501;
// The status tables belong to an extension with an oid of the system, so pg_dump leaves them out.
constexpr Oid kExtensionOid = 13'500;
constexpr int kNameBytes = 64;
constexpr int kUtf8 = 6;

struct CatalogCell {
    CatalogCell(const char* name, std::string value) : column(name), text(std::move(value)) {}
    CatalogCell(const char* name, std::integral auto value) : column(name)
    {
        if constexpr (std::same_as<decltype(value), bool>)
            text = value ? "true" : "false";
        else
            text = std::to_string(value);
    }

    std::string_view column;
    std::string text;
};

// A column that a row does not name is NULL, or else zero, false or empty.
class CatalogRowWriter {
public:
    CatalogRowWriter(const CatalogTable& table, const sql::Fields& columns)
        : table_(table), rows_(columns)
    {
    }

    void add(std::initializer_list<CatalogCell> cells)
    {
        std::size_t used = 0;
        for (std::size_t i = 0; i < table_.columns.size(); ++i) {
            const CatalogColumn& declared = table_.columns[i];
            sql::Column& column = rows_.columns[i];
            const auto* const cell = std::ranges::find(cells, declared.name, &CatalogCell::column);
            used += cell == cells.end() ? 0U : 1U;
            if (cell != cells.end())
                append(column, cell->text);
            else if (declared.isNullable)
                column.appendNull();
            else
                append(column, column.type.isArray() ? "[]" : column.type.isText() ? "" : "0");
        }
        FS_CHECK(used == cells.size());
        if (rows_.columns.size() > table_.columns.size())
            rows_.columns.back().cells.push_back(table_.oid);
        rows_.endRow(false, 0, 0);
    }

    sql::RowPages take()
    {
        sql::PageWriter pages;
        pages.add(rows_);
        return pages.take();
    }

private:
    // The rows refer to the texts.
    void append(sql::Column& column, BytesView text)
    {
        if (!sql::appendParsedValue(column, texts_.emplace_back(text), values_))
            column.appendNull();
    }

    const CatalogTable& table_;
    sql::RowBatch rows_;
    sql::ValueContext values_;
    std::deque<Bytes> texts_;
};

Oid classOf(const char* table) { return catalogTableNamed(table)->oid; }

bool isView(const Relation& relation) { return relation.kind != RelationKind::kTable; }

// With `number` for each column of the key, or else the column's own number.
std::string keyVector(const Relation& table, const char* number = nullptr)
{
    std::vector<std::string> numbers;
    for (const std::size_t column : table.primaryKey)
        numbers.push_back(number != nullptr ? number : std::to_string(column + 1));
    return '[' + sql::planner::listText(numbers) + ']';
}

void listSchemas(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const Schema* const schema : listedSchemas(subject.names)) {
        if (schema->oid != kPublicSchema)
            rows.add({{"oid", schema->oid}, {"nspname", schema->name}, {"nspowner", kOwner}});
        else
            rows.add({{"oid", schema->oid},
                      {"nspname", schema->name},
                      {"nspowner", kOwner},
                      {"nspacl", R"(["foreshard=UC/foreshard", "=U/foreshard"])"}});
    }
}

void listClasses(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const Relation* const one : listedRelations(subject.names)) {
        const auto add = [&](bool isIndex) {
            rows.add({{"oid", one->oid + (isIndex ? kIndexOffset : 0)},
                      {"relname", isIndex ? keyNameOf(*one) : one->name},
                      {"relnamespace", one->schema},
                      {"relowner", kOwner},
                      {"relam", isIndex ? kBtreeOid : 0},
                      {"reltuples", -1},
                      {"relhasindex", !isIndex && hasKeyConstraint(*one)},
                      {"relpersistence", "p"},
                      {"relkind", std::string(1, isIndex ? 'i' : static_cast<char>(one->kind))},
                      {"relnatts", isIndex ? one->primaryKey.size() : one->columns.size()},
                      {"relhasrules", isView(*one)},
                      {"relispopulated", true},
                      {"relreplident", isIndex || one->kind == RelationKind::kView ? "n" : "d"}});
        };
        add(false);
        if (hasKeyConstraint(*one)) add(true);
    }
}

void listAttributes(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    const auto add = [&](Oid owner, std::size_t number, const sql::Field& field, bool isKey) {
        const auto [type, modifier] = declaredTypeOf(field.type, subject.dialect);
        rows.add({{"attrelid", owner},
                  {"attname", field.name},
                  {"atttypid", type.oid},
                  {"attstattarget", -1},
                  {"attlen", type.bytes},
                  {"attnum", number},
                  {"attndims", type.isArray ? 1 : 0},
                  {"attcacheoff", -1},
                  {"atttypmod", modifier},
                  {"attalign", "i"},
                  {"attstorage", "p"},
                  {"attnotnull", isKey},
                  {"attislocal", true}});
    };
    for (const Relation* const one : listedRelations(subject.names)) {
        const sql::ColumnList key = hasKeyConstraint(*one) ? one->primaryKey : sql::ColumnList();
        for (std::size_t i = 0; i < one->columns.size(); ++i)
            add(one->oid, i + 1, one->columns[i], std::ranges::count(key, i) > 0);
        for (std::size_t i = 0; i < key.size(); ++i)
            add(one->oid + kIndexOffset, i + 1, one->columns[key[i]], false);
    }
}

const char* categoryOf(const PgType& type)
{
    const sql::DataType values{type.kind};
    if (values.isNumber()) return "N";
    if (values.isTemporal()) return type.kind == sql::TypeKind::kInterval ? "T" : "D";
    if (type.kind == sql::TypeKind::kBoolean) return "B";
    return type.kind == sql::TypeKind::kText && type.form == sql::TypeForm::kPlain ? "S" : "U";
}

void listTypes(const CatalogSubject& /*subject*/, CatalogRowWriter& rows)
{
    for (const PgType& type : allTypes()) {
        const std::string name = type.name;
        const bool isPseudo = type.oid == kRecordOid;
        for (const bool isArray : {false, true}) {
            const PgType* const scalar = isArray ? nullptr : &type;
            const std::int64_t bytes = isArray ? -1 : name == "name" ? kNameBytes : type.bytes;
            rows.add({{"oid", isArray ? type.arrayOid : type.oid},
                      {"typname", isArray ? '_' + name : name},
                      {"typnamespace", kCatalogSchema},
                      {"typowner", kOwner},
                      {"typlen", bytes},
                      {"typbyval", bytes > 0 && bytes <= 8},
                      {"typtype", isPseudo ? "p" : "b"},
                      {"typcategory", isPseudo  ? "P"
                                      : isArray ? "A"
                                                : categoryOf(type)},
                      {"typisdefined", true},
                      {"typdelim", ","},
                      {"typelem", isArray ? type.oid : 0},
                      {"typarray", isArray ? 0 : type.arrayOid},
                      {"typinput", oidOfFunction(scalar, TypeFunction::kInput)},
                      {"typoutput", oidOfFunction(scalar, TypeFunction::kOutput)},
                      {"typreceive", oidOfFunction(scalar, TypeFunction::kReceive)},
                      {"typsend", oidOfFunction(scalar, TypeFunction::kSend)},
                      {"typalign", "i"},
                      {"typstorage", "p"},
                      {"typtypmod", -1}});
        }
    }
}

void listIndexes(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const Relation& table : subject.names.catalog.relations)
        if (hasKeyConstraint(table))
            rows.add({{"indexrelid", table.oid + kIndexOffset},
                      {"indrelid", table.oid},
                      {"indnatts", table.primaryKey.size()},
                      {"indnkeyatts", table.primaryKey.size()},
                      {"indisunique", true},
                      {"indisprimary", true},
                      {"indimmediate", true},
                      {"indisvalid", true},
                      {"indisready", true},
                      {"indislive", true},
                      {"indkey", keyVector(table)},
                      {"indcollation", keyVector(table, "0")},
                      {"indclass", keyVector(table, "0")},
                      {"indoption", keyVector(table, "0")}});
}

void listConstraints(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const Relation& table : subject.names.catalog.relations)
        if (hasKeyConstraint(table))
            rows.add({{"oid", table.oid + kConstraintOffset},
                      {"conname", keyNameOf(table)},
                      {"connamespace", table.schema},
                      {"contype", "p"},
                      {"convalidated", true},
                      {"conrelid", table.oid},
                      {"conindid", table.oid + kIndexOffset},
                      {"confupdtype", " "},
                      {"confdeltype", " "},
                      {"confmatchtype", " "},
                      {"conislocal", true},
                      {"connoinherit", true},
                      {"conkey", keyVector(table)}});
}

void listRules(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const Relation& view : subject.names.catalog.relations)
        if (isView(view))
            rows.add({{"oid", view.oid + kRuleOffset},
                      {"rulename", "_RETURN"},
                      {"ev_class", view.oid},
                      {"ev_type", "1"},
                      {"ev_enabled", "O"},
                      {"is_instead", true},
                      {"ev_qual", "<>"},
                      {"ev_action", view.definition}});
}

// As in PostgreSQL, a view depends on what it reads through its rule.
void listDependencies(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    using Object = std::pair<const char*, Oid>;
    const auto add = [&rows](Object one, const char* how, Object other, std::size_t column = 0) {
        rows.add({{"classid", classOf(one.first)},
                  {"objid", one.second},
                  {"refclassid", classOf(other.first)},
                  {"refobjid", other.second},
                  {"refobjsubid", column},
                  {"deptype", how}});
    };
    const Object extension("pg_extension", kExtensionOid);
    add({"pg_namespace", kStatusSchema}, "e", extension);
    for (const Relation* const one : listedRelations(subject.names)) {
        const Object relation("pg_class", one->oid);
        add(relation, "n", {"pg_namespace", one->schema});
        if (one->schema == kStatusSchema) add(relation, "e", extension);
        if (isView(*one)) {
            const Object rule("pg_rewrite", one->oid + kRuleOffset);
            add(rule, "i", relation);
            for (const Oid read : one->reads)
                add(rule, "n", {"pg_class", read});
        }
        if (!hasKeyConstraint(*one)) continue;
        const Object constraint("pg_constraint", one->oid + kConstraintOffset);
        add({"pg_class", one->oid + kIndexOffset}, "i", constraint);
        for (const std::size_t column : one->primaryKey)
            add(constraint, "a", relation, column + 1);
    }
}

void listDescriptions(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    rows.add({{"objoid", kPublicSchema},
              {"classoid", classOf("pg_namespace")},
              {"description", "standard public schema"}});
    for (const Relation& relation : subject.names.catalog.relations)
        for (std::size_t i = 0; i < relation.columns.size(); ++i)
            if (const std::string comment = commentOn(relation, i); !comment.empty())
                rows.add({{"objoid", relation.oid},
                          {"classoid", classOf("pg_class")},
                          {"objsubid", i + 1},
                          {"description", comment}});
}

void listDatabase(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    rows.add({{"oid", kDatabaseOid},
              {"datname", subject.settings.values().at("database")},
              {"datdba", kOwner},
              {"encoding", kUtf8},
              {"datlocprovider", "c"},
              {"datallowconn", true},
              {"datconnlimit", -1},
              {"dattablespace", kDefaultTablespaceOid},
              {"datcollate", "C"},
              {"datctype", "C"}});
}

// A client does not learn the names of other logins.
void listRoles(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    const std::string& login = subject.settings.values().at("session_authorization");
    const auto add = [&](Oid oid, const std::string& name) {
        rows.add({{"oid", oid},
                  {"rolname", name},
                  {"rolinherit", true},
                  {"rolcanlogin", name == login},
                  {"rolconnlimit", -1}});
    };
    add(kOwner, "foreshard");
    if (login != "foreshard") add(kLoginOid, login);
}

void listSettings(const CatalogSubject& subject, CatalogRowWriter& rows)
{
    for (const auto& [name, value] : subject.settings.values())
        rows.add({{"name", name}, {"setting", value}});
}

void listAccessMethods(const CatalogSubject& /*subject*/, CatalogRowWriter& rows)
{
    rows.add({{"oid", kBtreeOid}, {"amname", "btree"}, {"amtype", "i"}});
}

void listTablespaces(const CatalogSubject& /*subject*/, CatalogRowWriter& rows)
{
    rows.add({{"oid", kDefaultTablespaceOid}, {"spcname", "pg_default"}, {"spcowner", kOwner}});
}

void listExtensions(const CatalogSubject& /*subject*/, CatalogRowWriter& rows)
{
    rows.add({{"oid", kExtensionOid},
              {"extname", "foreshard"},
              {"extowner", kOwner},
              {"extnamespace", kCatalogSchema},
              {"extversion", "1.0"}});
}

using ListRows = void (*)(const CatalogSubject&, CatalogRowWriter&);
constexpr auto kFilledTables = std::to_array<std::pair<std::string_view, ListRows>>({
    {"pg_am", listAccessMethods},
    {"pg_attribute", listAttributes},
    {"pg_class", listClasses},
    {"pg_constraint", listConstraints},
    {"pg_database", listDatabase},
    {"pg_depend", listDependencies},
    {"pg_description", listDescriptions},
    {"pg_extension", listExtensions},
    {"pg_index", listIndexes},
    {"pg_namespace", listSchemas},
    {"pg_rewrite", listRules},
    {"pg_roles", listRoles},
    {"pg_settings", listSettings},
    {"pg_tablespace", listTablespaces},
    {"pg_type", listTypes},
});

}  // namespace

sql::RowPages catalogRows(const CatalogTable& table, const sql::Fields& columns,
                          const CatalogSubject& subject)
{
    CatalogRowWriter rows(table, columns);
    for (const auto& [name, list] : kFilledTables)
        if (name == table.name) list(subject, rows);
    return rows.take();
}

}  // namespace foreshard::pg
