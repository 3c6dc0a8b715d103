#include "engine/query/pipeline/operators/joins/fan_out.h"

#include "engine/common/model/status/hottest_key.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/star_join.h"

#include <algorithm>

namespace foreshard::sql {

Bytes keyTextOf(const RowBatch& rows, const ColumnList& key, std::size_t row)
{
    Bytes text;
    for (const std::size_t& place : key) {
        const Column& column = rows.columns[place];
        if (&place != key.data()) text += ',';
        if (column.isNullAt(row))
            text += "NULL";
        else if (column.type.isString())
            text += BytesView(column.texts[row]).substr(0, kHottestKeyBytesMax);
        else
            appendValueText(text, Operand::of(column), row);
    }
    text.resize(std::min(text.size(), kHottestKeyBytesMax));
    return text.empty() && !key.empty() ? "''" : text;
}

void noteFanOut(const Stage& stage, std::span<const RowBatch> sides, std::size_t firstRow,
                StageWork& work)
{
    constexpr std::size_t kRowsMin = 100;
    if (!isJoinStage(stage)) return;
    const std::vector<std::uint64_t>& origins = work.out.origins;
    std::size_t most = 0;
    std::size_t last = 0;
    // A run of kRowsMin rows contains two neighbours among these samples.
    for (std::size_t row = firstRow; row + kRowsMin / 2 < origins.size(); row += kRowsMin / 2) {
        if (origins[row] != origins[row + kRowsMin / 2]) continue;
        std::size_t begin = row;
        for (; begin > firstRow && origins[begin - 1] == origins[row]; --begin) {
        }
        for (; row + 1 < origins.size() && origins[row + 1] == origins[begin]; ++row) {
        }
        if (row + 1 - begin > most) last = row;
        most = std::max(most, row + 1 - begin);
    }
    if (most < kRowsMin) return;
    // The unfinished row has met these partners in earlier frames.
    if (last + 1 == origins.size()) most = std::max(most, work.budget.progress.position);
    for (const StageInput& input : stage.inputs) {
        const RowBatch& rows = sides[input.side];
        for (std::size_t row = 0; row < rows.size() && most > work.fanOutRows; ++row) {
            if (rows.origins[row] != origins[last] || rows.slots[row] != work.out.slots[last])
                continue;
            work.fanOutRows = most;
            work.fanOutKey = keyTextOf(rows, input.key, row);
        }
    }
}

}  // namespace foreshard::sql
