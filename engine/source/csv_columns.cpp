#include "engine/source/csv_columns.h"

#include "engine/source/field_values.h"

#include <algorithm>

namespace foreshard {
namespace {

void markIrregularRows(const RowBlock& block, std::size_t fields, std::span<RowPath> paths)
{
    for (const RowBlock::SlowCut& slow : block.slowCuts)
        paths[slow.row] = RowPath::kSlow;
    const std::uint32_t* const rowEnds = block.rows.rowEnds.data();
    for (std::size_t row = 0, before = 0; row < paths.size(); before = rowEnds[row++])
        if (rowEnds[row] - before != fields) paths[row] = RowPath::kSlow;

    // Only a row with one field can be blank.
    if (fields > 1 && block.rows.plainAscii) return;
    for (std::size_t row = 0; row < paths.size(); ++row) {
        const BytesView text = block.text.substr(block.rows.endOf(row));
        const bool mayBeBlank = fields == 1 && static_cast<unsigned char>(text.front()) <= ' ';
        if (mayBeBlank || text.starts_with(kByteOrderMark)) paths[row] = RowPath::kSlow;
    }
}

void readColumn(const RowBlock& block, const CsvLayout& layout, std::size_t field,
                std::span<RowPath> paths, BytesView* to, ByteArena& arena)
{
    const char* const text = block.text.data();
    const std::uint32_t* const borders = block.rows.borders.data();
    const std::uint32_t* const rowEnds = block.rows.rowEnds.data();
    const std::size_t fromEnd = layout.fields - field;
    const std::optional<char> quote = layout.syntax.quote();
    for (std::size_t row = 0; row < paths.size(); ++row) {
        constexpr std::size_t kRowsAhead = 16;
        if (row + kRowsAhead < paths.size() && rowEnds[row + kRowsAhead] > fromEnd)
            __builtin_prefetch(text + borders[rowEnds[row + kRowsAhead] - fromEnd - 1] + 1);
        if (paths[row] != RowPath::kFast) continue;
        const std::size_t border = rowEnds[row] - fromEnd;
        const char* const begin = text + (border == 0 ? 0 : borders[border - 1] + 1);
        const char* end = text + borders[border];
        if (fromEnd == 1 && end != begin && end[-1] == '\r') --end;
        if (end == begin) {
            to[row] = kNullText;
        } else if (*begin == quote) {
            const BytesView inside(begin + 1, end - 1);
            const bool doubled = std::find(inside.begin(), inside.end(), *begin) != inside.end();
            to[row] = doubled ? layout.syntax.text({inside, true}, arena) : inside;
        } else {
            to[row] = BytesView(begin, end);
            const bool blank = (*begin == ' ' || *begin == '\t') && trimmed(to[row]).empty();
            if (blank) paths[row] = RowPath::kSlow;
        }
    }
}

}  // namespace

void readCsvColumns(const RowBlock& block, const CsvLayout& layout, std::span<RowPath> paths,
                    std::span<TextColumn> columns, ByteArena& arena)
{
    markIrregularRows(block, layout.fields, paths);
    for (std::size_t i = 0; i < columns.size(); ++i) {
        columns[i].resize(paths.size());
        readColumn(block, layout, layout.wanted[i], paths, columns[i].data(), arena);
    }
}

}  // namespace foreshard
