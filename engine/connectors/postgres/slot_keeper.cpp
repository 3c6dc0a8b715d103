#include "engine/connectors/postgres/slot_keeper.h"

#include "engine/common/base/crc32c.h"
#include "engine/common/base/hex.h"
#include "engine/common/env/real/system_random.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/encoding/json_document.h"
#include "engine/connectors/postgres/history_proof.h"

namespace foreshard::cdc {
namespace {

std::string randomSlotName()
{
    Bytes random;
    appendNumber(random, SystemRandom().next());
    return "foreshard_" + toHex(random);
}

}  // namespace

Status SlotKeeper::open()
{
    FS_TRY_STATUS(chooseName());
    FS_TRY_STATUS(survey());
    if (state_.finishAtEnd) state_.end = std::min(state_.end.value_or(UINT64_MAX), walEnd_.commit);
    if (slot_ && !slot_->reader.empty())
        return Error{Errc::kUnavailable,
                     "slot " + position_.slot + " is in use by server process " + slot_->reader};
    FS_TRY_STATUS(checkPosition());
    return identifyServer();
}

Status SlotKeeper::chooseName()
{
    const std::string& wanted = state_.options.slot;
    if (position_.slot.empty()) {
        FS_TRY(const auto taken, catalog_.rows("SELECT FROM pg_replication_slots WHERE slot_name = "
                                               + inQuotes(wanted, '\'')));
        if (!taken.empty())
            return Error{Errc::kInvalid, "slot " + wanted + " exists: it belongs to another job"}
                .withAdvice("choose another name, or remove it with "
                            + slotCommand("drop", state_.server(), wanted));
        position_.slot = wanted.empty() ? randomSlotName() : wanted;
    }
    state_.sight.parts.front().name = "slot " + position_.slot;
    if (wanted.empty() || wanted == position_.slot) return {};
    return Error{Errc::kInvalid, "slot " + wanted + " cannot be used: the job reads slot "
                                     + position_.slot + ": remove the option slot"};
}

// A snapshot leaves nothing in the stream by which another run of the server could be checked.
Status SlotKeeper::identifyServer()
{
    FS_TRY(const auto identity, stream_.rows("IDENTIFY_SYSTEM"));
    FS_TRY(const std::string started, stream_.value("SELECT pg_postmaster_start_time()"));
    const std::uint32_t system = crc32c(identity.at(0).at(0));
    const std::uint32_t run = crc32c(started + identity[0].at(1));
    const bool isKnown = position_.system != 0;
    if (isKnown && position_.system != system) {
        if (position_.lsn != 0) return lose("the server has another system identifier");
        std::ranges::fill(position_.copies, TableCopy{});  // their OIDs mean nothing here
    }
    for (std::size_t i = 0; isKnown && position_.serverRun != run && i < state_.tables.size();
         ++i) {
        if (coversCopy(position_, confirmed(), position_.copies[i])) continue;
        position_.copies[i].lsn = 0;
        const DatabaseTable table{.name = state_.tables[i].table};
        state_.queue.note(
            LogLevel::kInfo,
            table.changed("the server has restarted without a record of its last snapshot")
                .message);
    }
    position_.system = system;
    position_.serverRun = run;
    return {};
}

Status SlotKeeper::survey()
{
    FS_TRY(slot_, findSlot(catalog_, position_.slot));
    FS_TRY(const auto end,
           catalog_.rows(
               "SELECT pg_current_wal_flush_lsn(), floor(extract(epoch FROM now()) * 1000)::int8"));
    walEnd_ = {parseLsn(end.at(0).at(0)), wholeInteger(end[0].at(1)).value_or(0)};
    state_.sight.retainedBytes = slot_ ? slot_->retainedBytes : 0;
    return {};
}

Status SlotKeeper::checkPosition()
{
    if (position_.lsn == 0) return {};
    FS_TRY(const bool isRequested, isCopyRequested(catalog_, position_.slot));
    if (isRequested) return restart("`foreshard pg-slots recopy` has requested that");
    const std::string cause = causeOfLoss();
    return cause.empty() ? Status{} : lose(cause);
}

// The server itself would silently skip to the slot's position.
std::string SlotKeeper::causeOfLoss() const
{
    if (!slot_) return "it was dropped, or has not survived a failover";
    if (slot_->isLost) return "the server has invalidated it, as for max_slot_wal_keep_size";
    if (walEnd_.commit < position_.lsn) return "the database was restored to an earlier state";
    if (slot_->confirmed <= position_.lsn) return {};
    return "it is already at " + lsnText(slot_->confirmed)
           + ", because another client has read it or the job was restored from a backup";
}

Status SlotKeeper::lose(const std::string& cause)
{
    const std::string loss = "slot " + position_.slot + " has lost the changes after "
                             + lsnText(position_.lsn) + ": " + cause;
    if (state_.options.onLoss == "copy") return restart(loss);
    if (!slot_) state_.queue.setFarewell({});
    return Error{Errc::kGap, loss}.withAdvice(
        "to replace the tables' rows with a new snapshot, run "
        + slotCommand("recopy", state_.server(), position_.slot)
        + " and start the job again; with on_loss = 'copy', the job does so by itself");
}

Error SlotKeeper::restart(const std::string& cause)
{
    position_.restart();
    return {Errc::kStale, "all tables are copied again: " + cause};
}

// Only a new slot has a snapshot with an exact LSN. If the job has a slot, a temporary one serves.
Result<Lsn> SlotKeeper::beginSnapshot()
{
    constexpr int kFirstWithFailover = 17;
    const std::string own = inQuotes(position_.slot, '"');
    if (slot_ && slot_->isLost) FS_TRY_STATUS(stream_.rows("DROP_REPLICATION_SLOT " + own));
    if (slot_ && !slot_->isLost) temporary_ = randomSlotName();
    const bool survivesFailover =
        temporary_.empty() && stream_.majorVersion() >= kFirstWithFailover;
    FS_TRY_STATUS(stream_.rows("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
    FS_TRY(
        const auto created,
        stream_.rows("CREATE_REPLICATION_SLOT "
                     + (temporary_.empty() ? own : temporary_ + " TEMPORARY") + " LOGICAL pgoutput "
                     + (survivesFailover ? "(SNAPSHOT 'use', FAILOVER)" : "USE_SNAPSHOT")));
    if (temporary_.empty())
        state_.queue.note(LogLevel::kInfo, "created replication slot " + position_.slot);
    return parseLsn(created.at(0).at(1));
}

Status SlotKeeper::endSnapshot()
{
    FS_TRY_STATUS(stream_.rows("COMMIT"));
    if (!temporary_.empty()) FS_TRY_STATUS(stream_.rows("DROP_REPLICATION_SLOT " + temporary_));
    return {};
}

void announceLeftSlot(ReaderState& state)
{
    const std::string& slot = state.position.slot;
    state.queue.setFarewell("replication slot " + slot
                            + " retains WAL until the job resumes; if it will not, run "
                            + slotCommand("drop", state.server(), slot));
}

void undoStart(ReaderState& state)
{
    const std::string& slot = state.position.slot;
    Session session;
    Status dropped = session.open(state.server());
    if (dropped.ok()) dropped = dropSlot(session, slot);
    if (dropped.ok())
        state.queue.setFarewell("no snapshot was completed, so slot " + slot + " was removed");
    else if (dropped.error().code == Errc::kNotFound)
        state.queue.setFarewell({});
}

}  // namespace foreshard::cdc
