#include "engine/connectors/postgres/replication_slots.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/publication.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

std::string nameOfRequest(const std::string& slot)
{
    return "'foreshard_recopy_" + std::to_string(crc32c(slot)) + '\'';
}

std::string rowOfRequest(const std::string& slot)
{
    return " FROM pg_replication_slots WHERE slot_name = " + nameOfRequest(slot);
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
    FS_TRY(const PublicationOwner owner, ownerOfPublication(session, name));
    FS_TRY(const bool hasRequest, isCopyRequested(session, name));
    const std::string failure = "slot " + printable(name) + " was not dropped: ";
    if (!slot && !hasRequest && owner != PublicationOwner::kJob)
        return Error{Errc::kNotFound, failure + "this database has no such slot"}.withAdvice(
            "see `foreshard pg-slots list`");
    if (slot && !slot->reader.empty())
        return Error{Errc::kBusy, failure + "it is in use: stop its job first"};
    if (slot)
        FS_TRY_STATUS(
            session.rows("SELECT pg_drop_replication_slot(" + inQuotes(name, '\'') + ')'));
    if (owner == PublicationOwner::kJob)
        FS_TRY_STATUS(session.rows("DROP PUBLICATION " + inQuotes(name, '"')));
    return removeCopyRequest(session, name);
}

Status requestCopy(Session& session, const std::string& slot)
{
    FS_TRY_STATUS(session.rows("SELECT pg_create_physical_replication_slot(" + nameOfRequest(slot)
                               + ") WHERE NOT EXISTS (SELECT" + rowOfRequest(slot) + ')'));
    return {};
}

Result<bool> isCopyRequested(Session& session, const std::string& slot)
{
    FS_TRY(const auto found, session.rows("SELECT" + rowOfRequest(slot)));
    return !found.empty();
}

Status removeCopyRequest(Session& session, const std::string& slot)
{
    FS_TRY_STATUS(session.rows("SELECT pg_drop_replication_slot(slot_name)" + rowOfRequest(slot)));
    return {};
}

std::string slotCommand(const std::string& verb, const PostgresSettings& server,
                        const std::string& slot)
{
    std::string url;
    for (const char c : printable(publicConninfo(server)))
        url += c == '\'' ? R"('\'')" : std::string(1, c);
    return "`foreshard pg-slots " + verb + " --url '" + url + "' --slot " + slot + '`';
}

}  // namespace foreshard::cdc
