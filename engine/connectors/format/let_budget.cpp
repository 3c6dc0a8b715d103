#include "engine/connectors/format/let_budget.h"

#include "engine/connectors/format/row_shaper.h"

namespace foreshard {
namespace {

bool mayGrowMuch(const RowShaper& shaper, const RowBorders& rows)
{
    constexpr double kHarmlessFactor = 16;
    const double rowBytes =
        static_cast<double>(rows.endOf(rows.rows())) / static_cast<double>(rows.rows());
    return shaper.keptBytesEstimate(rowBytes) > kHarmlessFactor * rowBytes;
}

}  // namespace

bool fitToLetBudget(RecordFormat& format, BytesView text, RowBlock& block, std::uint64_t& bytes,
                    std::uint64_t bytesMax)
{
    RowShaper* const shaper = format.rowShaper();
    const std::size_t rows = block.rows.rows();
    if (shaper == nullptr || rows == 0 || !mayGrowMuch(*shaper, block.rows)) return false;
    shaper->takeKeptBytes();
    ParsedBatch scratch;
    auto slow = block.slowCuts.begin();
    for (std::size_t row = 0; row < rows; ++row) {
        const bool isSlow = slow != block.slowCuts.end() && slow->row == row;
        if (isSlow && (slow++)->cut.reason != RejectReason::kNone) continue;
        RecordView record;
        record.raw = text.substr(0, block.rows.endOf(row + 1)).substr(block.rows.endOf(row));
        if (record.raw.find('\0') != BytesView::npos) continue;
        format.parse(record.raw, record, scratch);
        bytes += shaper->takeKeptBytes();
        if (bytes <= bytesMax) continue;
        block.rows.truncate(row + 1);
        block.slowCuts.erase(slow, block.slowCuts.end());
        return row + 1 < rows;
    }
    return false;
}

}  // namespace foreshard
