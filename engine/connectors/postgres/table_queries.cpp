#include "engine/connectors/postgres/table_queries.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/publication.h"
#include "engine/connectors/postgres/table_address.h"

#include <cstdlib>

namespace foreshard::cdc {
namespace {

// The queries continue a WITH RECURSIVE that defines target(id, known) and pub. They read newer
// columns of the catalog through JSON, because older versions lack them.
constexpr char kTableQuery[] = R"(
    listed AS (SELECT r.oid FROM pub JOIN pg_publication_rel r ON prpubid = pub.oid
        JOIN target ON prrelid = id)
    SELECT format('%I.%I', nspname, relname), relkind = 'p',
        concat((SELECT concat(oid, ' ', version, ' ') FROM pub), coalesce((TABLE listed)::text, (
            SELECT string_agg(concat(objid, ':', d.xmin), ' ' ORDER BY objid, refobjid)
            FROM pg_depend d, pub WHERE NOT puballtables AND NOT is_own
                AND (refclassid = 'pg_publication'::regclass AND refobjid = pub.oid
                    OR classid = 'pg_class'::regclass AND objid = id AND objsubid = 0)))),
        (SELECT min(coalesce(k.oid, indexrelid))
            FROM keys LEFT JOIN pg_constraint k
                ON conrelid = id AND conindid = indexrelid AND contype <> 'f'
            WHERE indrelid = id),
        (SELECT min(inhrelid)::regclass FROM pg_inherits WHERE inhparent = id AND relkind = 'r'),
        EXISTS (SELECT FROM pg_index WHERE indrelid = id AND indisprimary AND indimmediate)
    FROM target JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace)";
constexpr char kKeysQuery[] = R"(
    keys AS NOT MATERIALIZED (
        SELECT indrelid, indexrelid, (indkey::int2[])[0:indnkeyatts - 1] AS numbers
        FROM pg_index JOIN pg_class ON pg_class.oid = indrelid
        WHERE indimmediate AND indisvalid AND CASE relreplident WHEN 'i' THEN indisreplident
            WHEN 'n' THEN false ELSE indisprimary END),)";
constexpr char kColumnsQuery[] = R"(
    types AS (
        SELECT attnum, atttypid AS base, atttypmod AS modifier, false AS is_array, 0 AS depth
        FROM pg_attribute, target WHERE attrelid = id AND attnum > 0 AND NOT attisdropped
        UNION ALL
        SELECT attnum, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
            CASE typtype WHEN 'd' THEN typtypmod ELSE modifier END, is_array OR typtype <> 'd',
            depth + 1
        FROM types JOIN pg_type ON oid = base
        WHERE typtype = 'd' OR (typoutput = 'array_out'::regproc AND typdelim = ','
            AND NOT is_array))
    SELECT DISTINCT ON (attnum) attname, atttypid, typname, modifier,
        concat(attnum, ':', a.xmin, ' '), is_array, attgenerated,
        EXISTS (SELECT FROM keys WHERE indrelid = id AND attnum = ANY (numbers)), typtype,
        NOT EXISTS (SELECT FROM pg_collation WHERE oid = attcollation AND NOT collisdeterministic),
        base, attnum, has_column_privilege(id, attnum, 'SELECT'),
        (SELECT coalesce(nullif(to_jsonb(r) -> 'prattrs', 'null') @> to_jsonb(attnum),
                attgenerated = '' OR attgenerated = 's' AND to_json(pub) ->> 'pubgencols' = 's',
                false)
            FROM pub LEFT JOIN pg_publication_rel r ON prpubid = pub.oid AND prrelid = id
            WHERE NOT is_own)
    FROM target, types JOIN pg_attribute a USING (attnum) JOIN pg_type ON pg_type.oid = base
    WHERE attrelid = id ORDER BY attnum, depth DESC)";
// ATTACH PARTITION rewrites the catalog rows of all columns. PARTITION OF writes them in the same
// command as those of the system columns.
constexpr char kPartsQuery[] = R"(
    tree(part, link) AS (SELECT id, '0' FROM target UNION ALL
        SELECT inhrelid, i.xmin::text FROM tree JOIN pg_inherits i ON inhparent = part
            JOIN pg_class ON oid = part AND relkind = 'p')
    SELECT part, format('%I.%I', nspname, relname),
        CASE relkind WHEN 'r' THEN relfilenode END, link,
        ARRAY(SELECT attname FROM keys JOIN pg_attribute ON attrelid = part
            WHERE indrelid = part AND attnum = ANY (numbers) ORDER BY 1),
        (SELECT r.oid FROM pub, pg_publication_rel r WHERE prpubid = pub.oid AND prrelid = part),
        relkind = 'p' OR relkind = 'r' AND relpersistence = 'p', relreplident = 'f',
        EXISTS (SELECT FROM pg_attribute
            WHERE attrelid = part AND attgenerated = 'v' AND NOT attisdropped OFFSET 0),
        CASE WHEN part <= known OR part = id OR relfilenode NOT IN (0, part) THEN false
            WHEN EXISTS (SELECT FROM pg_attribute a JOIN pg_attribute s USING (attrelid)
                WHERE attrelid = part AND a.attinhcount > 0 AND s.attnum = -1
                    AND a.xmin = s.xmin AND a.cmin = s.cmin OFFSET 0) THEN true
            WHEN relkind = 'r'
                THEN pg_stat_get_tuples_inserted(part) = 0 AND pg_relation_size(part) = 0 END
    FROM target, tree JOIN pg_class c ON c.oid = part JOIN pg_namespace n ON n.oid = relnamespace
    ORDER BY part <> id, part)";
// The target is a type.
constexpr char kInnerTypesQuery[] = R"(
    reached(type) AS (SELECT id FROM target UNION
        SELECT unnest(ARRAY[typbasetype, typelem]
            || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0)
            || ARRAY(SELECT rngsubtype FROM pg_range r
                WHERE type::text IN (rngtypid::text, to_json(r) ->> 'rngmultitypid')))
        FROM reached JOIN pg_type ON oid = type)
    SELECT string_agg(concat(type,
        ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid ORDER BY attnum),
        ARRAY(SELECT xmin::text FROM pg_enum WHERE enumtypid = type ORDER BY oid)),
        '' ORDER BY type)
    FROM reached JOIN pg_type ON oid = type)";

std::uint32_t oidOfText(const std::string& text)
{
    return static_cast<std::uint32_t>(wholeInteger(text).value_or(0));
}

Result<std::vector<Session::Row>> askAbout(Session& session, std::uint32_t oid,
                                           const TableLookup& lookup, const char* query)
{
    return session.rows("WITH RECURSIVE target(id, known) AS NOT MATERIALIZED (SELECT "
                        + std::to_string(oid) + "::oid, " + std::to_string(lookup.knownOid)
                        + "::oid), pub AS (SELECT *, xmin AS version, "
                        + (lookup.ownsPublication ? "true" : "false")
                        + " AS is_own FROM pg_publication WHERE pubname = "
                        + inQuotes(lookup.publication, '\'') + ")," + kKeysQuery + query);
}

Status addParts(Session& session, const TableLookup& lookup, DatabaseTable& table)
{
    FS_TRY(const auto rows, askAbout(session, table.oid, lookup, kPartsQuery));
    for (const Session::Row& row : rows)
        table.parts.push_back({oidOfText(row.at(0)), row.at(1), oidOfText(row.at(2)),
                               oidOfText(row.at(3)), row.at(4) == "{}" ? "" : row[4], row.at(5),
                               row.at(6) == "t", row.at(7) == "t", row.at(8) == "t",
                               row.at(9) == "t"});
    return {};
}

Status addTypeDefinition(Session& session, TableColumn& column)
{
    if (column.baseKind == 'b') return {};
    if (column.baseKind != 'e') {
        FS_TRY(const auto inner, askAbout(session, column.baseOid, {}, kInnerTypesQuery));
        column.innerTypes = inner.at(0).at(0);
        return {};
    }
    FS_TRY(const auto labels,
           session.rows("SELECT enumlabel, oid, xmin FROM pg_enum WHERE enumtypid = "
                        + std::to_string(column.baseOid) + " ORDER BY enumsortorder"));
    for (const Session::Row& row : labels) {
        column.labels.push_back(row.at(0));
        column.labelRows.push_back({oidOfText(row.at(1)), oidOfText(row.at(2))});
    }
    return {};
}

Status addTableColumns(Session& session, const TableLookup& lookup, DatabaseTable& table)
{
    FS_TRY(const auto columns, askAbout(session, table.oid, lookup, kColumnsQuery));
    for (const Session::Row& row : columns) {
        TableColumn column{row.at(0),          oidOfText(row.at(1)),
                           row.at(2),          wholeInteger(row.at(3)).value_or(-1),
                           row.at(4),          row.at(5) == "t",
                           !row.at(6).empty(), row.at(7) == "t"};
        column.baseKind = row.at(8).at(0);
        column.isDeterministic = row.at(9) == "t";
        column.baseOid = oidOfText(row.at(10));
        column.number = static_cast<std::uint16_t>(oidOfText(row.at(11)));
        column.isGranted = row.at(12) == "t";
        const bool isInOwnPublication =
            !column.isGenerated || (row[6] == "s" && sendsStoredColumns(session));
        column.isSent = row.at(13).empty() ? isInOwnPublication : row[13] == "t";
        FS_TRY_STATUS(addTypeDefinition(session, column));
        table.columns.push_back(std::move(column));
    }
    return {};
}

}  // namespace

Result<std::vector<std::string>> listTables(Session& session)
{
    FS_TRY(const auto rows, session.rows(R"(
        SELECT oid::regclass FROM pg_class
        WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND NOT relispartition
            AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
            AND has_table_privilege(oid, 'SELECT, INSERT'))"));
    std::vector<std::string> names;
    names.reserve(rows.size());
    for (const Session::Row& row : rows)
        names.push_back(row.at(0));
    return names;
}

Result<DatabaseTable> describeColumns(Session& session, const std::string& name)
{
    FS_TRY(const std::string oid,
           session.value("SELECT " + inQuotes(name, '\'') + "::regclass::oid"));
    DatabaseTable table{oidOfText(oid), name};
    FS_TRY_STATUS(addTableColumns(session, {}, table));
    return table;
}

Result<DatabaseTable> readTable(Session& session, const TableLookup& lookup)
{
    constexpr BytesView kOnly = "only ";
    const bool isAlone = sameName(lookup.name.substr(0, kOnly.size()), kOnly);
    DatabaseTable table{.name = lookup.name.substr(isAlone ? kOnly.size() : 0)};
    FS_TRY(const std::string named,
           session.value("SELECT to_regclass(" + inQuotes(table.name, '\'') + ")::oid"));
    const std::uint32_t oid = named.empty() ? lookup.oid : oidOfText(named);
    FS_TRY(const auto found, askAbout(session, oid, lookup, kTableQuery));
    if (found.empty()) return table;
    const Session::Row& own = found.front();
    table = {oid, own.at(0), own.at(1) == "t", own.at(2), own.at(3), isAlone ? "" : own.at(4)};
    table.isRenamed = named.empty();
    FS_TRY_STATUS(addTableColumns(session, lookup, table));
    FS_TRY_STATUS(addParts(session, lookup, table));
    // A new partition inherits a primary key, but no other replica identity. Published with its
    // table, it would refuse updates.
    table.publishesPartitions = table.isPartitioned && lookup.ownsPublication && own.at(5) != "t";
    return table;
}

Result<DatabaseTable> describeTable(Session& session, const std::string& name)
{
    FS_TRY(DatabaseTable table, readTable(session, {name}));
    FS_TRY_STATUS(table.check());
    return table;
}

Result<DatabaseTable> describeTableAt(const std::string& uri)
{
    FS_TRY(const TableAddress address, TableAddress::parse(uri));
    Session session;
    FS_TRY_STATUS(session.open(address.server));
    FS_TRY_STATUS(checkServer(session));
    return describeTable(session, address.table);
}

Result<std::uint64_t> bytesOfTableAt(const std::string& uri)
{
    FS_TRY(const TableAddress address, TableAddress::parse(uri));
    Session session;
    FS_TRY_STATUS(session.open(address.server));
    FS_TRY(const DatabaseTable table, describeTable(session, address.table));
    std::string parts;
    for (const TablePart& part : table.parts)
        parts += (parts.empty() ? "" : ",") + std::to_string(part.oid);
    FS_TRY_STATUS(session.rows("SET lock_timeout = '1s'"));
    FS_TRY(const std::string bytes,
           session.value("SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE oid IN (" + parts
                         + ")"));
    return std::uint64_t{std::strtoull(bytes.c_str(), nullptr, 10)};
}

Status checkServer(Session& session)
{
    FS_TRY(const std::string problem, session.value(R"(SELECT CASE
        WHEN current_setting('server_version_num')::int < 130000
            THEN 'the server is too old: use PostgreSQL 13 or later'
        WHEN pg_is_in_recovery() THEN 'the server is a standby: connect to the primary'
        WHEN current_setting('wal_level') <> 'logical' THEN 'wal_level is not logical: run '
            'ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL' END)"));
    if (problem.empty()) return {};
    return Error{Errc::kInvalid, "the database's changes cannot be read: " + problem};
}

std::string rowsOfTable(const DatabaseTable& table)
{
    return (table.isPartitioned ? "" : "ONLY ") + table.name;
}

}  // namespace foreshard::cdc
