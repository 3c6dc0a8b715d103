#include "engine/server/pgwire/cursor.h"

#include "engine/common/wire/little_endian.h"

namespace foreshard::pg {

Status Cursor::reserve(std::size_t bytes)
{
    // Lookups keep working while a large query has all the memory.
    constexpr std::size_t kUncountedBytes = 64U << 10U;
    if (bytes <= kUncountedBytes) bytes = 0;
    const std::size_t before = std::exchange(reserved_, bytes);
    if (bytes == before || (memory_.bytes += bytes - before) <= memory_.bytesMax || bytes < before)
        return {};
    memory_.bytes -= std::exchange(reserved_, 0);
    return Error{Errc::kNoSpace, "out of memory: the running queries need more than "
                                     + std::to_string(memory_.bytesMax)
                                     + " bytes: select fewer rows, or raise --pg-query-memory"};
}

Status Cursor::setRows(sql::Fields columns, sql::RowPages rows)
{
    FS_TRY_STATUS(reserve(sizeOf(rows)));
    columns_ = std::move(columns);
    pages_ = std::move(rows);
    return {};
}

void Cursor::setChanges(const sql::Fields& columns, ViewChanges changes)
{
    columns_ = {{"_commit", {sql::TypeKind::kBigint}},
                {"_diff", {sql::TypeKind::kBigint}},
                {"_last", {sql::TypeKind::kBoolean}}};
    columns_.insert(columns_.end(), columns.begin(), columns.end());
    changes_ = std::move(changes);
}

bool Cursor::hasRow()
{
    while (rest_.empty() && nextPage_ < pages_.size())
        rest_ = pages_[nextPage_++];
    return !rest_.empty();
}

std::optional<BytesView> Cursor::next()
{
    sql::CountedRow row;
    if (!hasRow() || !sql::takeCountedRow(rest_, row)) {
        pages_.clear();
        rest_ = {};
        if (reserved_ > 0) memory_.bytes -= std::exchange(reserved_, 0);
        return std::nullopt;
    }
    if (!changes_) return row.packed;
    change_.clear();
    for (const std::int64_t cell : {commit_, row.copies, std::int64_t{hasRow() ? 0 : 1}})
        appendNumber(change_, cell);
    return change_.append(row.packed);
}

Status Cursor::awaitRows(const MayWait& mayWait)
{
    while (changes_ && !hasRow()) {
        FS_TRY(pages_, changes_(mayWait));
        nextPage_ = 0;
        ++commit_;
    }
    return {};
}

}  // namespace foreshard::pg
