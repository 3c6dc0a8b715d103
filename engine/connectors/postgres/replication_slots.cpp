#include "engine/connectors/postgres/replication_slots.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/json_document.h"

#include <algorithm>
#include <set>

namespace foreshard::cdc {
namespace {

constexpr char kOwnPublicationComment[] = "'Created by Foreshard for the slot of this name'";

// "t" or "f"; empty if there is no such publication.
Result<std::string> isOwnPublication(Session& session, const std::string& name)
{
    return session.value(
        std::string("SELECT obj_description(oid, 'pg_publication') IS NOT DISTINCT FROM ")
        + kOwnPublicationComment + " FROM pg_publication WHERE pubname = " + sqlQuoted(name, '\''));
}

}  // namespace

Result<std::vector<ReplicationSlot>> listSlots(Session& session)
{
    FS_TRY(const auto rows, session.rows(R"(
        SELECT slot_name, active_pid, wal_status = 'lost', confirmed_flush_lsn,
            greatest(pg_current_wal_lsn() - restart_lsn, 0),
            (SELECT string_agg(prrelid::regclass::text, ', ' ORDER BY prrelid)
                FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid
                WHERE pubname = slot_name)
        FROM pg_replication_slots
        WHERE database = current_database() AND plugin = 'pgoutput' ORDER BY 1)"));
    std::vector<ReplicationSlot> slots;
    slots.reserve(rows.size());
    for (const Session::Row& row : rows)
        slots.push_back({row.at(0), row.at(1), row.at(2) == "t", parseLsn(row.at(3)),
                         static_cast<std::uint64_t>(wholeInteger(row.at(4)).value_or(0)),
                         row.at(5)});
    return slots;
}

Result<std::optional<ReplicationSlot>> findSlot(Session& session, const std::string& name)
{
    FS_TRY(const auto slots, listSlots(session));
    const auto found = std::ranges::find(slots, name, &ReplicationSlot::name);
    return found == slots.end() ? std::nullopt : std::optional(*found);
}

Status dropSlot(Session& session, const std::string& name)
{
    constexpr int kAttemptsMax = 30;
    FS_TRY(auto slot, findSlot(session, name));
    // The server takes a moment to notice that a job has ended.
    for (int attempt = 0; attempt < kAttemptsMax && slot && !slot->reader.empty(); ++attempt) {
        FS_TRY_STATUS(session.rows("SELECT pg_sleep(0.1)"));
        FS_TRY(slot, findSlot(session, name));
    }
    FS_TRY(const std::string isOwn, isOwnPublication(session, name));
    const std::string failure = "slot " + printable(name) + " was not dropped: ";
    if (!slot && isOwn != "t")
        return Error{Errc::kNotFound, failure + "this database has no such slot"}.withAdvice(
            "see `foreshard pg-slots list`");
    if (slot && !slot->reader.empty())
        return Error{Errc::kBusy, failure + "it is in use: stop its job first"};
    if (slot)
        FS_TRY_STATUS(
            session.rows("SELECT pg_drop_replication_slot(" + sqlQuoted(name, '\'') + ')'));
    if (isOwn == "t") FS_TRY_STATUS(session.rows("DROP PUBLICATION " + sqlQuoted(name, '"')));
    return {};
}

Status publishTables(Session& session, const std::string& publication,
                     const std::vector<DatabaseTable>& tables)
{
    std::set<Session::Row> oids;
    std::string list;
    for (const DatabaseTable& table : tables)
        if (oids.insert(Session::Row{std::to_string(table.oid)}).second)
            list.append(list.empty() ? " TABLE ONLY " : ", ONLY ") += table.name;
    FS_TRY(const std::string isOwn, isOwnPublication(session, publication));
    FS_TRY(const auto published,
           session.rows("SELECT prrelid FROM pg_publication p JOIN pg_publication_rel "
                        "ON prpubid = p.oid WHERE pubname = "
                        + sqlQuoted(publication, '\'')));
    if (isOwn == "f" || std::ranges::is_permutation(published, oids)) return {};
    const std::string object = "PUBLICATION " + sqlQuoted(publication, '"');
    const auto done =
        session.rows(isOwn == "t" ? "ALTER " + object + " SET" + list
                                  : "CREATE " + object + " FOR" + list
                                        + " WITH (publish_via_partition_root = true); COMMENT ON "
                                        + object + " IS " + kOwnPublicationComment);
    if (done.ok()) return {};
    if (done.error().code != Errc::kInvalid) return done.error();
    return done.error()
        .during("the tables cannot be published")
        .withAdvice("let their owner create a publication, and name it in the option publication");
}

// Row filters and column lists are read through JSON, because versions before 15 lack them.
Status checkPublished(Session& session, const std::string& publication, const DatabaseTable& table)
{
    FS_TRY(const auto found, session.rows(R"(
        SELECT FROM pg_publication p CROSS JOIN pg_get_publication_tables(pubname::text) t(relid)
            LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = relid
        WHERE pubinsert AND pubupdate AND pubdelete AND pubtruncate
            AND coalesce(to_json(r) ->> 'prqual', to_json(r) ->> 'prattrs') IS NULL
            AND pubname = )" + sqlQuoted(publication, '\'')
                                          + " AND relid = " + std::to_string(table.oid)));
    if (!found.empty()) return {};
    return Error{Errc::kInvalid,
                 printable(table.name + " cannot be read: publication " + publication)
                     + " does not exist, or omits some of its changes"}
        .withAdvice(
            "publish all its operations, rows and columns; publish a partitioned table "
            "with publish_via_partition_root, and do not also read its partitions");
}

}  // namespace foreshard::cdc
