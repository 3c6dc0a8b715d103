#include "engine/server/tables/pushed_table.h"

#include "engine/query/pipeline/sql_state.h"
#include "engine/server/tables/table_history.h"

namespace foreshard {
namespace {

constexpr char kWritingToTable[] = "another session is writing to the table";

sql::RowPages rowsOfIndex(const sql::RowIndex& rows, const sql::Output& table,
                          const sql::WantedKeys& keys)
{
    if (!keys) return rows.pages();
    sql::PageWriter found;
    for (const Bytes& key : *keys)
        rows.find(table, key, found);
    return found.take();
}

Error lossForClient() { return sql::withState(sql::SqlState::kDataCorrupted, lostTableRows()); }

}  // namespace

Error stillWriting() { return {Errc::kUnavailable, kWritingToTable}; }

PushedTable::PushedTable(std::uint64_t id, sql::Output shape, std::unique_ptr<TableStream> stream,
                         std::shared_ptr<CommitLog> log, std::uint64_t bytesMax)
    : id_(id),
      codec_(std::move(shape)),
      log_(std::move(log)),
      bytesMax_(bytesMax),
      stream_(std::move(stream))
{
}

Result<TableLock> PushedTable::acquire(const MayWait& mayWait)
{
    return acquireFor(mutex_, kWritingToTable, mayWait);
}

template <class Use>
std::invoke_result_t<Use, const TableState&> PushedTable::withState(bool isFresh,
                                                                    const MayWait& mayWait, Use use)
{
    FS_TRY(const TableLock lock, acquire(mayWait));
    return log_->waits().withRetries(mayWait,
                                     [&]() -> std::invoke_result_t<Use, const TableState&> {
                                         if (!std::exchange(isFresh, false))
                                             FS_TRY_STATUS(log_->refresh(mayWait));
                                         FS_TRY(const TableState state, follow(mayWait));
                                         return use(state);
                                     });
}

Status PushedTable::create(const MayWait& mayWait)
{
    FS_TRY(const TableLock lock, acquire(mayWait));
    return log_->waits().withRetries(mayWait, [this] { return stream_->create(); });
}

Result<std::uint64_t> PushedTable::total(const MayWait& mayWait)
{
    return withState(false, mayWait,
                     [](const TableState& state) -> Result<std::uint64_t> { return state.total; });
}

Result<sql::RowPages> PushedTable::read(const Moment& moment, const sql::WantedKeys& keys,
                                        const MayWait& mayWait)
{
    return withState(true, mayWait, [&](const TableState& state) -> Result<sql::RowPages> {
        FS_TRY_STATUS(catchUp(state, mayWait));
        return rowsOfIndex(copy_.rowsAt(moment->endOf(id_, state)), codec_.table(), keys);
    });
}

Result<ViewSnapshot> PushedTable::snapshot(const Moment& moment, const MayWait& mayWait)
{
    return withState(true, mayWait, [&](const TableState& state) -> Result<ViewSnapshot> {
        FS_TRY_STATUS(catchUp(state, mayWait));
        return ViewSnapshot(
            std::bind_front(rowsOfIndex, copy_.rowsAt(moment->endOf(id_, state)), codec_.table()));
    });
}

Result<std::uint64_t> PushedTable::storedEdits(const TableWrite& write, const MayWait& mayWait)
{
    if (write.key == 0) return 0;
    return withState(false, mayWait,
                     [&](const TableState& state) { return editsUnderKey(write, state); });
}

Result<RowEdits> PushedTable::remainingEdits(const MayWait& mayWait)
{
    FS_TRY(const TableLock lock, acquire(mayWait));
    FS_TRY(const Moment moment, log_->now(mayWait));
    RowEdits edits;
    FS_TRY_STATUS(visitRemaining(*stream_, id_, *moment, [&](BytesView message) -> Status {
        FS_TRY(edits.emplace_back(), codec_.editOf(message));
        return mayWait();
    }));
    return edits;
}

Result<TableState> PushedTable::follow(const MayWait& mayWait)
{
    if (seen_.hasLostRows) return declareLoss(mayWait);
    FS_TRY(const std::optional<TableState> state, stateOfTable(*log_->latest(), id_, *stream_));
    if (state && state->hasLostRows) return lossForClient();
    if (!state || state->end < seen_.end) return doubt(state.value_or(TableState()), mayWait);
    if (state->end > seen_.end) FS_TRY_STATUS(checkLength(*state, mayWait));
    FS_TRY(const bool isKept, isCommitted(seen_.lastWrite(), *state, *stream_));
    if (!isKept) return declareLoss(mayWait);
    return seen_ = *state;
}

Status PushedTable::checkLength(const TableState& state, const MayWait& mayWait)
{
    FS_TRY(const std::uint64_t end, stream_->end());
    return end < state.end ? doubt(state, mayWait) : Status{};
}

Error PushedTable::doubt(const TableState& state, const MayWait& mayWait)
{
    if (doubted_.note(state.decided) >= log_->waits().lostAfter) return declareLoss(mayWait);
    return {Errc::kUnavailable,
            "the table's stream and the commit log disagree, so the broker may have lost rows"};
}

// The other machines may never have seen the lost rows, so the log tells them. If that fails, the
// next call tries again.
Error PushedTable::declareLoss(const MayWait& mayWait)
{
    seen_.hasLostRows = true;
    copy_ = TableCopy(codec_);
    const auto mark = [this](CommitRecord& record) {
        return !std::exchange(record.tables[id_].hasLostRows, true);
    };
    static_cast<void>(log_->amend(mark, mayWait));
    return lossForClient();
}

bool PushedTable::isStalledAt(std::uint64_t end)
{
    return stalled_.note(end) >= log_->waits().abandonedAfter;
}

Status PushedTable::catchUp(const TableState& state, const MayWait& mayWait)
{
    std::set<std::uint64_t> keptEnds;
    for (const Moment& moment : log_->heldMoments())
        keptEnds.insert(moment->endOf(id_, state));
    if (copy_.wanted() < state.end) FS_TRY_STATUS(checkLength(state, mayWait));
    Status applied = copy_.apply(state, keptEnds);
    while (applied.ok() && copy_.wanted() < state.end) {
        if (copy_.rows().bytes() > bytesMax_)
            return Error{Errc::kNoSpace, "the table needs more than " + std::to_string(bytesMax_)
                                             + " bytes of memory"}
                .withAdvice("raise --pg-view-memory, or read a materialized view of it");
        FS_TRY(std::vector<LogMessage> messages, stream_->read(copy_.wanted()));
        if (messages.empty()) return Error{Errc::kUnavailable, "the broker sends no rows"};
        copy_.add(std::move(messages));
        applied = copy_.apply(state, keptEnds);
    }
    if (applied.ok() && copy_.matches(state)) return {};
    // A power cut may have replaced undecided messages that the copy had read ahead.
    copy_ = TableCopy(codec_);
    return applied.ok() ? doubt(state, mayWait) : applied;
}

// No write with a key begins after a committed one, so only the key's newest message counts.
Result<std::uint64_t> PushedTable::editsUnderKey(const TableWrite& write, const TableState& state)
{
    if (write.key == 0) return 0;
    FS_TRY(const LogMessage newest, stream_->newestOf(write.key));
    const WriteMark mark = WriteMark::of(newest.bytes);
    FS_TRY(const bool isStored, isCommitted(mark, state, *stream_));
    if (newest.bytes.empty() || !isStored) return 0;
    if (mark.write == write.id) return mark.end - mark.begin;
    return Error{Errc::kInvalid, "the idempotency key was already used for other rows"}.withAdvice(
        "use a new key for each write");
}

Status PushedTable::check(const TableWrite& write, const TableState& state, const MayWait& mayWait)
{
    FS_TRY(const std::uint64_t stored, editsUnderKey(write, state));
    if (stored == 0 && !codec_.hasKey()) return {};
    if (stored == 0) FS_TRY_STATUS(catchUp(state, mayWait));
    if (stored == 0 && copy_.hasOldRows(write.edits)) return {};
    return Error{Errc::kStale, "another session has changed the same rows"}.withAdvice(
        "repeat the transaction");
}

}  // namespace foreshard
