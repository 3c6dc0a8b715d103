#include "engine/connectors/postgres/table_queries.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/table_address.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

// Both continue a WITH RECURSIVE that defines target(id).
constexpr char kColumnsQuery[] = R"(
    types AS (
        SELECT attnum, atttypid AS base, atttypmod AS modifier, false AS is_array, 0 AS depth
        FROM pg_attribute WHERE attrelid = (TABLE target) AND attnum > 0 AND NOT attisdropped
        UNION ALL
        SELECT attnum, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
            CASE typtype WHEN 'd' THEN typtypmod ELSE modifier END, is_array OR typtype <> 'd',
            depth + 1
        FROM types JOIN pg_type ON oid = base
        WHERE typtype = 'd' OR (typoutput = 'array_out'::regproc AND typdelim = ','
            AND NOT is_array))
    SELECT DISTINCT ON (attnum) attname, atttypid, typname, modifier,
        concat(attnum, ':', a.xmin, ' '), is_array, attgenerated <> '', EXISTS (
            SELECT FROM pg_index JOIN pg_class ON pg_class.oid = indrelid
            WHERE indrelid = attrelid AND indimmediate AND indisvalid
                AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])
                AND CASE relreplident WHEN 'i' THEN indisreplident WHEN 'n' THEN false
                    ELSE indisprimary END)
    FROM types JOIN pg_attribute a USING (attnum) JOIN pg_type ON pg_type.oid = base
    WHERE attrelid = (TABLE target) ORDER BY attnum, depth DESC)";
constexpr char kPartitionsQuery[] = R"(
    tree AS (TABLE target UNION ALL SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = id)
    SELECT oid, relfilenode, oid::regclass, relreplident, relkind = 'r' AND relpersistence = 'p'
    FROM tree JOIN pg_class ON oid = id WHERE relkind <> 'p')";

std::uint32_t oidOfText(const std::string& text)
{
    return static_cast<std::uint32_t>(wholeInteger(text).value_or(0));
}

Result<std::vector<Session::Row>> askAbout(Session& session, const DatabaseTable& table,
                                           const char* query)
{
    return session.rows("WITH RECURSIVE target(id) AS (SELECT " + std::to_string(table.oid)
                        + "::oid)," + query);
}

Error unreadableTable(const std::string& name, const std::string& cause)
{
    return {Errc::kInvalid, printable(name + " cannot be read: " + cause)};
}

Error unloggedTable(const std::string& name)
{
    return unreadableTable(name,
                           "it is a view, or an unlogged or foreign table: name a table "
                           "whose changes are in the WAL");
}

// Publishing such a table would make the application's updates and deletions fail.
Error withoutIdentity(const std::string& name)
{
    return unreadableTable(name,
                           "its replica identity does not identify its rows: add a primary "
                           "key, or run ALTER TABLE "
                               + name + " REPLICA IDENTITY FULL");
}

Status addPartitions(Session& session, const std::string& identity, DatabaseTable& table)
{
    FS_TRY(const auto rows, askAbout(session, table, kPartitionsQuery));
    for (const Session::Row& row : rows) {
        if (row.at(4) != "t") return unloggedTable(row[2]);
        if (row[3] != identity && row[3] != "f") return withoutIdentity(row[2]);
        table.partitions[oidOfText(row[0])] = oidOfText(row[1]);
    }
    return {};
}

Status addTableColumns(Session& session, DatabaseTable& table)
{
    FS_TRY(const auto columns, askAbout(session, table, kColumnsQuery));
    for (const Session::Row& row : columns)
        table.columns.push_back({row.at(0), oidOfText(row.at(1)), row.at(2),
                                 wholeInteger(row.at(3)).value_or(-1), row.at(4), row.at(5) == "t",
                                 row.at(6) == "t", row.at(7) == "t"});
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
           session.value("SELECT " + sqlQuoted(name, '\'') + "::regclass::oid"));
    DatabaseTable table{oidOfText(oid), name};
    FS_TRY_STATUS(addTableColumns(session, table));
    return table;
}

Result<DatabaseTable> describeTable(Session& session, const std::string& name,
                                    const std::string& publication)
{
    FS_TRY(const auto found,
           session.rows(R"(
        SELECT c.oid, format('%s.%I', relnamespace::regnamespace, relname), relkind, relreplident,
            concat_ws(' ', p.oid, p.xmin, r.oid), relkind IN ('r', 'p') AND relpersistence = 'p'
        FROM pg_class c LEFT JOIN pg_publication p ON pubname = )"
                        + sqlQuoted(publication, '\'')
                        + " LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = c.oid"
                          " WHERE c.oid = to_regclass("
                        + sqlQuoted(name, '\'') + ')'));
    if (found.empty())
        return unreadableTable(name,
                               "the database has no such table: check the options url and "
                               "table, and put a name with capitals in double quotes");
    const Session::Row& own = found.front();
    if (own.at(5) != "t") return unloggedTable(own[1]);
    DatabaseTable table{oidOfText(own[0]), own[1], own[2] == "p", own[3] == "f", own[4]};
    FS_TRY_STATUS(addTableColumns(session, table));
    if (!table.hasFullIdentity && std::ranges::none_of(table.columns, &TableColumn::isKey))
        return withoutIdentity(table.name);
    if (table.isPartitioned) FS_TRY_STATUS(addPartitions(session, own[3], table));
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

Status checkServer(Session& session)
{
    FS_TRY(const std::string problem, session.value(R"(SELECT CASE
        WHEN current_setting('server_version_num')::int < 130000
            THEN 'the server is too old: use PostgreSQL 13 or later'
        WHEN pg_is_in_recovery() THEN 'the server is a standby: connect to the primary'
        WHEN current_setting('wal_level') <> 'logical' THEN 'wal_level is not logical: run '
            'ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL' END)"));
    if (problem.empty()) return {};
    return unreadableTable("the database's changes", problem);
}

Status lockForCopy(Session& session, const DatabaseTable& table)
{
    std::string oids = std::to_string(table.oid);
    for (const auto& partition : table.partitions)
        oids.append(",") += std::to_string(partition.first);
    FS_TRY_STATUS(session.rows("LOCK " + rowsOfTable(table) + " IN ACCESS SHARE MODE"));
    FS_TRY(const auto rewritten,
           session.rows("SELECT FROM pg_class WHERE oid IN (" + oids
                        + ") AND relfilenode <> coalesce(pg_relation_filenode(oid), 0)"));
    if (rewritten.empty()) return {};
    return table.changed();
}

std::string rowsOfTable(const DatabaseTable& table)
{
    return (table.isPartitioned ? "" : "ONLY ") + table.name;
}

}  // namespace foreshard::cdc
