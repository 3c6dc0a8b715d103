#pragma once
// RowCodec converts the rows of one table between written values, packed rows and the messages of
// its stream (FORMAT.md). A packed row is its packed cells in order. Pure.
#include "engine/common/base/result.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/query/adhoc/row_pages.h"
#include "engine/query/pipeline/plan.h"
#include "engine/query/pipeline/sql_state.h"

namespace foreshard {

// An empty row stands for none.
struct RowEdit {
    Bytes before = {};
    Bytes after = {};
};
using RowEdits = std::vector<RowEdit>;

class RowCodec {
public:
    // The columns' names must pass isStorableName().
    explicit RowCodec(sql::Output table) : table_(std::move(table)) {}

    // False for the names that mean something else in a message.
    static bool isStorableName(const std::string& name);

    const sql::Output& table() const { return table_; }
    bool hasKey() const { return !table_.primaryKey.empty(); }

    // These give one packed cell. kInvalid: the value does not fit the column's type. `zone`
    // applies to a time without an offset.
    Result<Bytes> cellOfText(std::size_t column, BytesView text, const TimeZone& zone) const;
    Result<Bytes> cellOfJson(std::size_t column, BytesView value, const TimeZone& zone) const;
    Result<Bytes> cellOfValue(std::size_t column, const sql::Column& value) const;
    // Also takes what earlier releases have accepted, such as an array with an invalid element.
    std::optional<Bytes> cellOfStoredText(std::size_t column, BytesView text) const;
    Bytes nullCell(std::size_t column) const;

    std::vector<BytesView> cellsOf(BytesView row) const;
    // Is the same for keys that are equal in SQL. The whole row, if the table has no key.
    Bytes keyOf(BytesView row) const;
    // "(id)=(7)"
    std::string keyText(BytesView row) const;
    // Points into `row`.
    sql::CountedRow counted(BytesView row, std::int64_t copies) const;

    // What follows WriteMark::text() in the message.
    Bytes messageAfterMark(const RowEdit& edit) const;
    // A deletion has only `before`, and any other message only `after`. kCorrupt.
    Result<RowEdit> editOf(BytesView message) const;

private:
    bool isWrittenAsJson(std::size_t column) const;
    Error misfit(std::size_t column, BytesView text, sql::SqlState state) const;
    void appendObject(Bytes& message, BytesView row) const;

    sql::Output table_;
};

}  // namespace foreshard
