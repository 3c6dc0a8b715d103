#include "engine/connectors/sink/bulk_rows.h"

#include "engine/common/base/byte_scan.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/sink/sql_values.h"

#include <algorithm>

namespace foreshard {
namespace {

bool isCopiedUnchanged(const SqlTable::Column& column)
{
    const SqlColumnType& type = column.stored;
    if (column.type == CellType::kLocalTime || column.type == CellType::kTimeOfDay
        || column.type == CellType::kDate || column.type == CellType::kBoolean
        || column.type == CellType::kNumber)
        return type.oid == sql_values::nativeTypeOf(column.type);
    if (column.type == CellType::kWhole) return type.category == 'N' && type.sql != "money";
    if (column.type == CellType::kDecimal) return type.sql.starts_with("numeric");
    if (column.type == CellType::kTime) return type.sql.starts_with("timestamp");
    return std::string_view("SUE").find(type.category) != std::string_view::npos;
}

void writeCopyText(ByteWriter& out, BytesView text)
{
    if (isAsciiWithout<'\\'>(text)) return out.append(text);
    for (const char byte : sql_values::storable(text)) {
        const std::size_t special = BytesView("\\\n\r\t").find(byte);
        if (special != BytesView::npos) out.append('\\');
        out.append(special == BytesView::npos ? byte : "\\nrt"[special]);
    }
}

}  // namespace

bool allowsBulkAppend(const SqlTable& table, const SqlDialect& dialect)
{
    if (table.hasPrimaryKey || table.changesRows() || !table.target.ledger.empty()) return false;
    return !dialect.isPostgres
           || (table.target.allowsCopy && std::ranges::all_of(table.columns, isCopiedUnchanged));
}

BulkRows::BulkRows(const SqlTable& table, std::span<const OutputBatch> batches)
    : table_(table),
      batches_(batches),
      unpacker_(batches.empty() ? BytesView{} : BytesView(batches.front().packed))
{
    for (const OutputBatch& batch : batches)
        left_ += batch.rows;
}

void BulkRows::next()
{
    if (i_ == batches_.front().rows) {
        batches_ = batches_.subspan(1);
        unpacker_ = OutputUnpacker(batches_.front().packed);
        i_ = 0;
    }
    const bool read = unpacker_.next(row_);
    FS_CHECK(read);
    ++i_;
    --left_;
}

const Cell& BulkRows::tagOf(const SqlTable::Column& column)
{
    const OutputBatch& batch = batches_.front();
    const std::uint64_t number = column.from == SqlTable::From::kShard   ? batch.shard.value
                                 : column.from == SqlTable::From::kFrame ? batch.n
                                                                         : i_;
    tag_ = ExactNumber{static_cast<std::int64_t>(number)};
    return tag_;
}

void BulkRows::writeForCopy(ByteWriter& out)
{
    for (const SqlTable::Column& column : table_.columns) {
        const Cell& value = cell(column);
        if (const auto* const text = std::get_if<BytesView>(&value))
            writeCopyText(out, *text);
        else if (std::holds_alternative<std::monostate>(value))
            out.append("\\N");
        else if (const char* const end = writeScalar(out.room(kScalarTextMax), value))
            out.commit(end);
        else if (const auto* const json = std::get_if<JsonText>(&value))
            writeCopyText(out, json->text);
        else
            out.append(std::get<LongNumber>(value).text);
        out.append(&column == &table_.columns.back() ? '\n' : '\t');
    }
}

}  // namespace foreshard
