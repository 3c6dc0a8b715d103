#include "engine/common/wire/tail_rows.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/common/wire/output_codec.h"
#include "engine/common/wire/record_codec.h"

#include <algorithm>
#include <deque>
#include <sstream>

namespace foreshard {
namespace {

Bytes boundedText(BytesView text)
{
    constexpr BytesView kEllipsis = "...";
    if (text.size() <= TailRow::kBytesMax) return Bytes(text);
    return Bytes(text.substr(0, TailRow::kBytesMax - kEllipsis.size())).append(kEllipsis);
}

Bytes namedCells(const std::string& columns, const std::vector<Cell>& cells)
{
    std::istringstream names{std::string(cellNamesOf(columns))};
    Bytes text;
    for (const Cell& cell : cells) {
        std::string name;
        std::getline(names, name);
        if (std::holds_alternative<std::monostate>(cell)) continue;
        const auto* bytes = std::get_if<BytesView>(&cell);
        if (!text.empty()) text += '\t';
        text += printable(name) + '=';
        text += bytes != nullptr ? printable(boundedText(*bytes)) : csvCell(cell);
    }
    return boundedText(text);
}

}  // namespace

TailRow tailRowOf(const RecordView& record, ShardId shard)
{
    const BytesView line = record.raw.substr(0, record.raw.find_last_not_of("\r\n") + 1);
    return {record.offset, shard, boundedText(record.key), boundedText(line),
            record.kind == RecordKind::kRejected && record.reason != RejectReason::kFiltered};
}

std::vector<TailRow> tailOfRecords(BytesView packed, ShardId shard)
{
    RecordUnpacker records(packed);
    std::deque<RecordView> last;
    for (RecordView record; records.next(record);) {
        if (record.kind != RecordKind::kHeader) last.push_back(record);
        if (last.size() > Tail::kRowsMax) last.pop_front();
    }
    std::vector<TailRow> rows;
    rows.reserve(last.size());
    for (const RecordView& record : last)
        rows.push_back(tailRowOf(record, shard));
    return rows;
}

std::vector<TailRow> tailOfOutputs(const OutputBatch& batch)
{
    OutputUnpacker outputs(batch.packed);
    std::vector<TailRow> rows;
    OutputRow row;
    for (std::uint32_t left = batch.rows; left > 0 && outputs.next(row); --left) {
        if (left > Tail::kRowsMax) continue;
        rows.push_back(
            {row.offset, batch.shard, boundedText(row.key), namedCells(batch.columns, row.cells)});
    }
    return rows;
}

void mergeTail(std::vector<TailRow>& rows, const std::vector<TailRow>& more)
{
    for (const TailRow& row : more) {
        if (std::find(rows.begin(), rows.end(), row) != rows.end()) continue;
        // Ordering by shard too keeps the result independent of which node answers first.
        const auto later = std::find_if(rows.begin(), rows.end(), [&row](const TailRow& other) {
            return other.offset != row.offset ? other.offset > row.offset : other.shard > row.shard;
        });
        rows.insert(later, row);
        if (rows.size() > Tail::kRowsMax) rows.erase(rows.begin());
    }
}

}  // namespace foreshard
