#include "engine/connectors/postgres/publication.h"

#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <map>

namespace foreshard::cdc {
namespace {

constexpr char kOwnPublicationComment[] = "'Created by Foreshard for the slot of this name'";
// Without it, version 18 refuses updates of a table whose replica identity has such a column.
constexpr char kStoredColumnsOption[] = "publish_generated_columns = stored";

// Names by OID.
std::map<std::string, std::string> relationsOf(const DatabaseTable& table)
{
    std::map<std::string, std::string> names;
    for (const TablePart& part : table.parts)
        if (table.publishesPartitions ? part.file != 0 : part.oid == table.oid)
            names[std::to_string(part.oid)] = part.name;
    return names;
}

Status createPublication(Session& session, const std::string& name)
{
    const std::string object = "PUBLICATION " + inQuotes(name, '"');
    FS_TRY(const auto found,
           session.rows("SELECT to_json(p) ->> 'pubgencols' FROM pg_publication p WHERE pubname = "
                        + inQuotes(name, '\'')));
    if (found.empty())
        FS_TRY_STATUS(session.rows("CREATE " + object
                                   + " WITH (publish_via_partition_root = true); COMMENT ON "
                                   + object + " IS " + kOwnPublicationComment));
    if (sendsStoredColumns(session) && (found.empty() || found[0].at(0) != "s"))
        FS_TRY_STATUS(session.rows("ALTER " + object + " SET (" + kStoredColumnsOption + ')'));
    return {};
}

// One table at a time, so that the locks cannot form a deadlock with a migration.
Status alterPublication(Session& session, const std::string& name, const char* action,
                        const std::string& table)
{
    FS_TRY_STATUS(
        session.rows("ALTER PUBLICATION " + inQuotes(name, '"') + action + " TABLE ONLY " + table));
    return {};
}

Status setTables(Session& session, const std::string& name,
                 const std::vector<DatabaseTable>& tables)
{
    std::map<std::string, std::string> missing;
    for (const DatabaseTable& table : tables)
        missing.merge(relationsOf(table));
    FS_TRY_STATUS(createPublication(session, name));
    FS_TRY(const auto published,
           session.rows("SELECT prrelid, prrelid::regclass FROM pg_publication p "
                        "JOIN pg_publication_rel ON prpubid = p.oid WHERE pubname = "
                        + inQuotes(name, '\'')));
    for (const Session::Row& row : published)
        if (missing.erase(row.at(0)) == 0)
            FS_TRY_STATUS(alterPublication(session, name, " DROP", row.at(1)));
    for (const auto& [oid, table] : missing)
        FS_TRY_STATUS(alterPublication(session, name, " ADD", table));
    return {};
}

}  // namespace

Result<PublicationOwner> ownerOfPublication(Session& session, const std::string& name)
{
    FS_TRY(const std::string isOwn,
           session.value(
               std::string("SELECT obj_description(oid, 'pg_publication') IS NOT DISTINCT FROM ")
               + kOwnPublicationComment
               + " FROM pg_publication WHERE pubname = " + inQuotes(name, '\'')));
    if (isOwn.empty()) return PublicationOwner::kNobody;
    return isOwn == "t" ? PublicationOwner::kJob : PublicationOwner::kUser;
}

bool sendsStoredColumns(const Session& session) { return session.majorVersion() >= 18; }

Status publishTables(Session& session, const std::string& name,
                     const std::vector<DatabaseTable>& tables)
{
    Status done = setTables(session, name, tables);
    if (done.ok() || done.error().code != Errc::kInvalid) return done;
    return done.error()
        .during("the tables cannot be published")
        .withAdvice("let their owner create a publication, and name it in the option publication");
}

Status withdrawTable(Session& session, const std::string& name, const DatabaseTable& table)
{
    for (const TablePart& part : table.parts)
        if (!part.listing.empty())
            FS_TRY_STATUS(alterPublication(session, name, " DROP", part.name));
    return {};
}

// Row filters are read through JSON, because versions before 15 lack them.
Status checkPublished(Session& session, const std::string& name, const DatabaseTable& table)
{
    FS_TRY(const auto found, session.rows(R"(
        SELECT t.relid FROM pg_publication p CROSS JOIN pg_get_publication_tables(pubname::text) t
            LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = t.relid
        WHERE pubinsert AND pubupdate AND pubdelete AND pubtruncate
            AND to_json(r) ->> 'prqual' IS NULL AND pubname = )"
                                          + inQuotes(name, '\'')));
    std::map<std::string, std::string> missing = relationsOf(table);
    for (const Session::Row& row : found)
        missing.erase(row.at(0));
    if (missing.empty()) return {};
    FS_TRY(const auto listed, session.rows(R"(
        SELECT t.relid FROM pg_publication p
            LEFT JOIN LATERAL pg_get_publication_tables(pubname::text) t ON true WHERE pubname = )"
                                           + inQuotes(name, '\'')));
    const auto refusal = [&](const char* cause) {
        return Error{Errc::kInvalid,
                     printable(table.name + " cannot be read: publication " + name) + cause};
    };
    if (listed.empty())
        return refusal(" does not exist")
            .withAdvice("create it, or correct the option publication");
    const auto isMissing = [&](const Session::Row& row) { return missing.contains(row.at(0)); };
    if (table.parts.size() == 1 && std::ranges::none_of(listed, isMissing))
        return refusal(" does not list the table")
            .withAdvice("add it, or its partitioned table, with ALTER PUBLICATION ... ADD TABLE");
    return refusal(" omits some of its changes")
        .withAdvice(
            "publish all its operations and rows; publish a partitioned table "
            "with publish_via_partition_root, and do not also read its partitions");
}

}  // namespace foreshard::cdc
