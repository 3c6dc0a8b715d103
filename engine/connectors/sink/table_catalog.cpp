#include "engine/connectors/sink/table_catalog.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/sql_values.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

using namespace sql_values;
using CatalogRow = std::vector<std::string>;

// SqlConnection returns one value, so queries join their fields with the ASCII unit separator (31),
// their rows with the record separator (30) and lists with the group separator (29).
Result<std::vector<CatalogRow>> catalogRows(SqlConnection& connection, const SqlStatement& query,
                                            std::size_t fields)
{
    FS_TRY(const std::string text, connection.run(query));
    std::vector<CatalogRow> rows;
    for (const std::string& row : piecesOf(text, '\x1e'))
        rows.emplace_back(piecesOf(row, '\x1f')).resize(fields);
    return rows;
}

bool isSet(const std::string& field) { return field == "t" || field == "1"; }

constexpr const char* kPostgresSchema = R"(
SELECT concat_ws(chr(31), nspname, has_schema_privilege(oid, 'CREATE'))
FROM pg_namespace
WHERE lower(nspname) = lower(coalesce(nullif($1, '')::name, current_schema()))
  AND has_schema_privilege(oid, 'USAGE')
ORDER BY nspname = coalesce(nullif($1, '')::name, current_schema()) DESC, nspname DESC LIMIT 1)";

constexpr const char* kPostgresTable = R"(
SELECT concat_ws(chr(31), c.oid, nspname, relname, relkind,
  has_schema_privilege(n.oid, 'CREATE'), pg_has_role(relowner, 'USAGE'),
  EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal),
  ARRAY(SELECT p FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p
        WHERE NOT CASE p WHEN 'DELETE' THEN has_table_privilege(c.oid, p)
                  ELSE has_any_column_privilege(c.oid, p) END),
  ARRAY(SELECT p FROM (VALUES ('SELECT', 'r'), ('INSERT', 'a'), ('UPDATE', 'w'), ('DELETE', 'd'))
          commands(p, code)
        WHERE row_security_active(c.oid) AND NOT EXISTS (
          SELECT FROM pg_policy, unnest(polroles) AS member
          WHERE polrelid = c.oid AND polpermissive AND polcmd::text IN ('*', code)
            AND (member = 0 OR pg_has_role(member, 'USAGE')))),
  NOT relhasrules AND NOT row_security_active(c.oid))
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p', 'v', 'f', 'm')
  AND (relname = $2 OR $3 = 0 AND lower(relname) = lower($2::name))
  AND (nspname = $1 OR $1 = '' AND nspname <> 'pg_catalog' AND pg_table_is_visible(c.oid))
ORDER BY relname = $2 DESC, relname DESC LIMIT 1)";

// With publish_via_partition_root, a publication lists an ancestor instead of the partition.
constexpr const char* kPostgresWithoutIdentity = R"(
WITH RECURSIVE reached(id) AS (
  SELECT $1::oid UNION SELECT inhrelid FROM reached JOIN pg_inherits ON inhparent = id),
published(id) AS MATERIALIZED (
  SELECT c.oid FROM pg_publication_tables JOIN pg_publication USING (pubname)
    JOIN pg_namespace n ON nspname = schemaname
    JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
  WHERE pubupdate OR pubdelete)
SELECT string_agg(concat_ws(chr(31), nspname, relname, pg_has_role(relowner, 'USAGE')),
  chr(30) ORDER BY nspname, relname)
FROM reached JOIN pg_class c ON c.oid = reached.id JOIN pg_namespace n ON n.oid = relnamespace
WHERE CASE WHEN relkind = 'r' AND relreplident <> 'f'
    AND pg_get_replica_identity_index(c.oid) IS NULL
  THEN EXISTS (SELECT FROM published
    WHERE published.id = c.oid OR published.id IN (SELECT pg_partition_ancestors(c.oid))) END)";

// A deletion also reaches partitions, child tables and the tables behind a view.
constexpr const char* kPostgresCascades = R"(
WITH RECURSIVE reached(id) AS (
  SELECT $1::oid
  UNION
  SELECT next FROM reached, LATERAL (
    SELECT inhrelid FROM pg_inherits WHERE inhparent = id
    UNION ALL
    SELECT refobjid FROM pg_rewrite r JOIN pg_depend ON objid = r.oid
    WHERE ev_class = id AND ev_type = '1' AND classid = 'pg_rewrite'::regclass
      AND refclassid = 'pg_class'::regclass) AS links(next))
SELECT concat_ws(chr(31), coalesce(bool_or(conrelid = confrelid), false),
  string_agg(DISTINCT conrelid::regclass::text, ', ') FILTER (WHERE conrelid <> confrelid))
FROM pg_constraint k
WHERE confrelid IN (SELECT id FROM reached) AND confdeltype IN ('c', 'n', 'd')
  AND NOT EXISTS (SELECT FROM pg_constraint parent
    WHERE parent.oid = k.conparentid AND parent.confrelid IN (SELECT id FROM reached)))";

// A domain counts as its base type. Its constraints are checked when a value is assigned.
constexpr const char* kPostgresColumns = R"(
WITH RECURSIVE base(number, type, modifier) AS (
  SELECT attnum, atttypid, atttypmod FROM pg_attribute
  WHERE attrelid = $1::oid AND attnum > 0 AND NOT attisdropped
  UNION ALL
  SELECT number, typbasetype, greatest(modifier, typtypmod)
  FROM base JOIN pg_type t ON t.oid = type WHERE typtype = 'd')
SELECT string_agg(concat_ws(chr(31), attname, type, typcategory,
    format_type(type, CASE WHEN typcategory <> 'A' OR EXISTS (SELECT FROM pg_type e
        WHERE e.oid = t.typelem AND e.typcategory IN ('N', 'D', 'T')) THEN modifier ELSE -1 END),
    attnotnull AND NOT atthasdef AND attidentity = '' AND type = atttypid,
    attgenerated <> '', attidentity = 'a',
    atthasdef OR attacl IS NOT NULL OR col_description(attrelid, attnum) IS NOT NULL
      OR attnotnull AND NOT EXISTS (SELECT FROM pg_index
           WHERE indrelid = attrelid AND indisprimary AND attnum = ANY (indkey)),
    coalesce(users, ''), coalesce(viewed, false),
    CASE WHEN attidentity <> '' THEN 'nextval()' ELSE (SELECT pg_get_expr(adbin, adrelid)
      FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum) END), chr(30) ORDER BY attnum)
FROM base JOIN pg_type t ON t.oid = type AND typtype <> 'd'
  JOIN pg_attribute ON attrelid = $1::oid AND attnum = number,
  LATERAL (SELECT string_agg(DISTINCT coalesce('view ' || ev_class::regclass::text,
                    pg_describe_object(classid, objid, 0)), ', ') AS users,
                  bool_or(ev_class IS NOT NULL) AS viewed
    FROM pg_depend LEFT JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid
    WHERE refclassid = 'pg_class'::regclass AND refobjid = attrelid AND refobjsubid = attnum
      AND classid <> 'pg_attrdef'::regclass
      AND NOT EXISTS (SELECT FROM pg_class i
                      WHERE i.oid = objid AND relname ~ ':(key.?|early|end)$')
      AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.oid = objid AND contype IN ('p', 'n'))
  ) dependents)";

constexpr const char* kPostgresIndexes = R"(
SELECT string_agg(concat_ws(chr(31), relname, indisunique, indisprimary, NOT indimmediate,
    (SELECT string_agg(attname, chr(29)) FROM pg_attribute
     WHERE attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1]))),
  chr(30) ORDER BY indisprimary DESC, relname)
FROM pg_index JOIN pg_class c ON c.oid = indexrelid
WHERE indrelid = $1::oid AND indisvalid AND indpred IS NULL AND indexprs IS NULL)";

// Prefers the suffix of the table's own index, and otherwise returns the first free one.
constexpr const char* kPostgresKeySuffix = R"(
SELECT suffix FROM unnest('{:key,:key2,:key3,:key4,:key5,:key6,:key7,:key8,:key9}'::text[]) suffix
  LEFT JOIN (pg_class c JOIN pg_namespace n ON n.oid = relnamespace AND nspname = $1)
    ON relname = ($2 || suffix)::name
  LEFT JOIN pg_index ON indexrelid = c.oid
WHERE c.oid IS NULL OR indrelid::text = $3 ORDER BY c.oid IS NULL, suffix COLLATE "C" LIMIT 1)";

constexpr const char* kSqliteKeySuffix = R"(
SELECT s.value
FROM json_each('[":key",":key2",":key3",":key4",":key5",":key6",":key7",":key8",":key9"]') s
  LEFT JOIN sqlite_master m ON m.name = ?1 || s.value COLLATE NOCASE
WHERE m.name IS NULL OR tbl_name = ?1 COLLATE NOCASE ORDER BY m.name IS NULL, s.value LIMIT 1)";

constexpr const char* kSqliteTable = R"(
SELECT m.name || char(31) || l.type || char(31) || wr || char(31) || sql
FROM sqlite_master m JOIN pragma_table_list l ON l.name = m.name
WHERE m.type IN ('table', 'view') AND m.name = ? COLLATE NOCASE)";

constexpr const char* kSqliteColumns = R"(
SELECT group_concat(name || char(31) || ("notnull" AND dflt_value IS NULL AND NOT hidden
    AND NOT (pk AND type LIKE 'integer')) || char(31) || (hidden > 1) || char(31) || (pk > 0)
    || char(31) || type || char(31) || coalesce(dflt_value, ''), char(30))
FROM pragma_table_xinfo(?))";

constexpr const char* kSqliteIndexes = R"(
SELECT group_concat(l.name || char(31) || "unique" || char(31) || char(31) || char(31)
    || (SELECT group_concat(coalesce(name, '()'), char(29)) FROM pragma_index_info(l.name)),
  char(30))
FROM pragma_index_list(?) l WHERE NOT partial AND origin <> 'pk')";

constexpr const char* kSqliteDependents = R"(
SELECT group_concat(type || char(31) || name || char(31) || (tbl_name = ?1 COLLATE NOCASE)
    || char(31) || sql, char(30))
FROM sqlite_master
WHERE type <> 'table' AND name NOT IN (?1, ?1 || ?2, ?1 || ':early', ?1 || ':end'))";

Status readIndexes(SqlConnection& connection, const SqlStatement& query, CatalogTable& table)
{
    FS_TRY(const auto rows, catalogRows(connection, query, 5));
    for (const CatalogRow& row : rows)
        table.indexes.push_back(
            {row[0], isSet(row[1]), isSet(row[2]), isSet(row[3]), piecesOf(row[4], '\x1d')});
    return {};
}

Status readKeySuffix(SqlConnection& connection, CatalogTable& table)
{
    FS_TRY(const std::string suffix,
           connection.run(
               connection.dialect().isPostgres
                   ? SqlStatement{kPostgresKeySuffix, {table.schema, table.name, table.identity}}
                   : SqlStatement{kSqliteKeySuffix, {table.name}}));
    if (!suffix.empty()) table.keySuffix = suffix;
    return {};
}

Status readPostgresColumns(SqlConnection& connection, CatalogTable& table)
{
    FS_TRY(const auto rows, catalogRows(connection, {kPostgresColumns, {table.identity}}, 11));
    for (const CatalogRow& row : rows) {
        SqlColumnType type{0, row[2][0], row[3]};
        std::from_chars(row[1].data(), row[1].data() + row[1].size(), type.oid);
        table.columns.push_back({row[0],
                                 type,
                                 isSet(row[4]),
                                 isSet(row[5]),
                                 isSet(row[6]),
                                 isSet(row[7]),
                                 row[8],
                                 isSet(row[9]),
                                 {},
                                 row[10]});
    }
    return {};
}

Status readPostgresTable(SqlConnection& connection, const SqlTableName& name, CatalogTable& table)
{
    FS_TRY(const auto schemas, catalogRows(connection, {kPostgresSchema, {name.schema}}, 2));
    if (schemas.empty())
        return Error{Errc::kInvalid,
                     "the schema "
                         + (name.schema.empty() ? "in search_path" : printable(name.schema))
                         + " cannot be used: it is missing, or the role lacks USAGE on it"}
            .withAdvice("create the schema, or grant the privilege");
    table.schema = schemas[0][0];
    table.mayCreateInSchema = isSet(schemas[0][1]);
    const SqlStatement query{
        kPostgresTable,
        {name.schema.empty() ? name.schema : table.schema, name.table, std::int64_t{name.quoted}}};
    FS_TRY(const auto found, catalogRows(connection, query, 10));
    if (found.empty()) return {};
    const CatalogRow& row = found[0];
    table.exists = true;
    table.identity = row[0];
    table.schema = row[1];
    table.name = row[2];
    table.partitioned = row[3] == "p";
    const bool storesRows = table.partitioned || row[3] == "r";
    table.mayCreateInSchema = isSet(row[4]);
    table.mayAlter = storesRows && isSet(row[5]);
    table.hasTriggers = isSet(row[6]);
    table.deniedPrivileges = row[7];
    table.withoutPolicy = row[8];
    table.allowsCopy = storesRows && isSet(row[9]);
    FS_TRY(const auto published,
           catalogRows(connection, {kPostgresWithoutIdentity, {table.identity}}, 3));
    for (const CatalogRow& one : published)
        table.withoutReplicaIdentity.push_back(
            {sqlName(one[0]) + '.' + sqlName(one[1]), isSet(one[2])});
    FS_TRY(const auto cascades, catalogRows(connection, {kPostgresCascades, {table.identity}}, 2));
    table.cascades.toItself = isSet(cascades.at(0)[0]);
    table.cascades.to = cascades.at(0)[1];
    // A ctid is unique only within one partition or child table.
    if (storesRows) table.rowId = "tableoid,ctid";
    FS_TRY_STATUS(readPostgresColumns(connection, table));
    return readIndexes(connection, {kPostgresIndexes, {table.identity}}, table);
}

// SQLite does not track dependencies, so an object counts if it names both table and column.
Status readSqliteDependents(SqlConnection& connection, CatalogTable& table)
{
    FS_TRY(const auto rows,
           catalogRows(connection, {kSqliteDependents, {table.name, table.keySuffix}}, 4));
    for (const CatalogRow& row : rows) {
        if (isSet(row[2])) table.attachments.push_back(row[3]);
        if (row[0] == "index" ? !isSet(row[2]) : !mentionsName(row[3], table.name)) continue;
        for (CatalogColumn& column : table.columns)
            if (mentionsName(row[3], column.name))
                column.usedBy += (column.usedBy.empty() ? "" : ", ") + row[0] + ' ' + row[1];
    }
    return {};
}

Status readSqliteTable(SqlConnection& connection, const SqlTableName& name, CatalogTable& table)
{
    FS_TRY(const auto found, catalogRows(connection, {kSqliteTable, {name.table}}, 4));
    if (found.empty()) return {};
    table.exists = true;
    table.name = found[0][0];
    table.mayAlter = found[0][1] == "table";
    table.definition = found[0][3];
    if (table.definition.find(kCreatorComment) != std::string::npos) table.identity = "comment";
    FS_TRY(const auto columns, catalogRows(connection, {kSqliteColumns, {table.name}}, 6));
    CatalogIndex primary{"", true, true};
    for (const CatalogRow& row : columns) {
        table.columns.push_back({row[0], {}, isSet(row[1]), isSet(row[2])});
        table.columns.back().sqliteType = row[4];
        table.columns.back().initial = row[5];
        if (!isSet(row[3])) continue;
        table.autoKey = primary.columns.empty() && lowerCase(row[4]) == "integer" ? row[0] : "";
        primary.columns.push_back(row[0]);
    }
    if (!primary.columns.empty()) table.indexes.push_back(primary);
    // A column hides the alias of the same name.
    for (const char* alias : {"oid", "rowid", "_rowid_"})
        if (found[0][1] != "view" && table.column(alias) == nullptr) table.rowId = alias;
    if (isSet(found[0][2])) table.rowId = listOf(primary.columns, sqlName);
    return readIndexes(connection, {kSqliteIndexes, {table.name}}, table);
}

}  // namespace

std::string CatalogTable::sql(const char* suffix) const
{
    return (schema.empty() ? "" : sqlName(schema) + '.') + sqlName(name + suffix);
}

bool CatalogTable::may(const char* privilege) const
{
    return (deniedPrivileges + withoutPolicy).find(privilege) == std::string::npos;
}

Status CatalogTable::checkPolicy(const char* privilege) const
{
    if (may(privilege) || deniedPrivileges.find(privilege) != std::string::npos) return {};
    return Error{Errc::kInvalid, "table " + sql() + " cannot be written: row-level security "
                                     + "allows the role no " + privilege}
        .withAdvice("create a policy FOR " + std::string(privilege)
                    + " that covers the job's rows");
}

const CatalogColumn* CatalogTable::column(const std::string& wanted) const
{
    auto found = std::ranges::find(columns, wanted, &CatalogColumn::name);
    if (found == columns.end())
        found = std::ranges::find(columns, lowerCase(wanted),
                                  [](const CatalogColumn& one) { return lowerCase(one.name); });
    return found == columns.end() ? nullptr : &*found;
}

Result<CatalogTable> readCatalogTable(SqlConnection& connection, const SqlTableName& name)
{
    CatalogTable table{.name = name.quoted ? name.table : lowerCase(name.table)};
    FS_TRY_STATUS(connection.dialect().isPostgres ? readPostgresTable(connection, name, table)
                                                  : readSqliteTable(connection, name, table));
    FS_TRY_STATUS(readKeySuffix(connection, table));
    if (table.exists && !connection.dialect().isPostgres)
        FS_TRY_STATUS(readSqliteDependents(connection, table));
    return table;
}

}  // namespace foreshard
