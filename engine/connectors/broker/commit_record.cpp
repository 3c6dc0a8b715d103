#include "engine/connectors/broker/commit_record.h"

#include "engine/common/wire/varint.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint8_t kCommitRecordVersion = 1;

Result<WriteMark> markAt(TableMessages& stream, std::uint64_t position)
{
    FS_TRY(const Bytes message, stream.messageAt(position));
    return WriteMark::of(message);
}

}  // namespace

Bytes CommitRecord::encode() const
{
    Bytes out;
    appendNumber(out, kCommitRecordVersion);
    for (const auto& [id, table] : tables) {
        appendNumber(out, id);
        for (const std::uint64_t field :
             {table.decided, table.end, table.total, table.tag, table.firstEnd})
            appendVarint(out, field);
        appendNumber(out, static_cast<std::uint8_t>(table.hasLostRows));
    }
    return out;
}

Result<CommitRecord> CommitRecord::decode(std::uint64_t number, BytesView bytes)
{
    CommitRecord record{number};
    if (bytes.empty()) return record;
    NumberReader in(bytes);
    if (in.take<std::uint8_t>() != kCommitRecordVersion)
        return Error{Errc::kUnsupported, "the commit log of the tables has an unknown version"}
            .withAdvice("upgrade this machine");
    while (!in.rest().empty()) {
        TableState& table = record.tables[in.take<std::uint64_t>()];
        for (std::uint64_t* const field :
             {&table.decided, &table.end, &table.total, &table.tag, &table.firstEnd})
            *field = takeVarint(in);
        table.hasLostRows = in.take<std::uint8_t>() != 0;
        if (!in.ok() || table.end > table.decided || table.total > table.end
            || table.firstEnd > table.end)
            return Error{Errc::kCorrupt,
                         "another program has published to the commit log of the tables"};
    }
    return record;
}

std::uint64_t CommitRecord::endOf(std::uint64_t table, const TableState& later) const
{
    const auto found = tables.find(table);
    return found == tables.end() ? later.firstEnd : found->second.end;
}

Result<std::optional<TableState>> stateOfTable(const CommitRecord& record, std::uint64_t table,
                                               TableMessages& stream)
{
    if (const auto found = record.tables.find(table); found != record.tables.end())
        return std::optional(found->second);
    TableState state;
    FS_TRY(state.decided, stream.end());
    for (state.end = state.decided; state.end > 0;) {
        FS_TRY(const WriteMark mark, markAt(stream, state.end - 1));
        if (mark.tag != 0) return std::optional<TableState>();
        if (state.end >= mark.end) {
            state.total = mark.total;
            break;
        }
        state.end = std::min(mark.begin, state.end - 1);
    }
    state.firstEnd = state.end;
    return std::optional(state);
}

Result<bool> isCommitted(const WriteMark& write, const TableState& state, TableMessages& stream)
{
    const auto isWrite = [&write](const WriteMark& other) {
        return other.end == write.end && other.total == write.total && other.tag == write.tag;
    };
    if (write.end == 0) return true;
    if (write.end >= state.end) return isWrite(state.lastWrite());
    FS_TRY(const WriteMark last, markAt(stream, write.end - 1));
    if (!isWrite(last)) return false;
    for (std::uint64_t position = write.end; position < state.end; ++position) {
        FS_TRY(const WriteMark next, markAt(stream, position));
        if (next.begin == position) return next.totalBefore() == write.total;
    }
    return false;
}

Error lostTableRows()
{
    return Error{Errc::kGap,
                 "the broker has lost committed rows of the table, as after a power cut before it "
                 "had synced them"}
        .withAdvice(
            "continue with the remaining rows by ALTER TABLE name ACCEPT DATA LOSS, or drop the "
            "table and restore it from a backup");
}

std::size_t CommitCut::add()
{
    tables_.emplace_back();
    return tables_.size() - 1;
}

void CommitCut::note(std::size_t index, const TableSight& sight, std::uint64_t taken)
{
    tables_.at(index).sight = sight;
    tables_.at(index).taken = taken;
}

bool CommitCut::isOpen() const
{
    return std::ranges::any_of(tables_, [](const Table& one) { return one.taken < one.limit; });
}

void CommitCut::advance()
{
    if (isOpen()) return;
    const CommitRecord* newest = nullptr;
    for (const Table& one : tables_) {
        if (!one.sight.record) return;
        if (newest == nullptr || one.sight.record->number > newest->number)
            newest = one.sight.record.get();
    }
    if (newest == nullptr) return;
    for (Table& one : tables_)
        one.limit = mutant(Mutant::kReadTablesApart)
                        ? one.sight.state.end
                        : newest->endOf(one.sight.table, one.sight.state);
    isKnown_ = true;
}

}  // namespace foreshard
