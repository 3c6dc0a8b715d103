#include "engine/connectors/format/csv/csv_columns.h"

#include "engine/connectors/format/field_values.h"

#include <algorithm>

namespace foreshard {
namespace {

void markIrregularRows(const RowRun& run, std::size_t fields)
{
    const RowBlock& block = run.block;
    const std::span<RowPath> paths = run.paths;
    auto slow = std::ranges::lower_bound(block.slowCuts, run.first, {}, &RowBlock::SlowCut::row);
    for (; slow != block.slowCuts.end() && slow->row < run.first + paths.size(); ++slow)
        paths[slow->row - run.first] = RowPath::kSlow;
    const std::uint32_t* const rowEnds = block.rows.rowEnds.data() + run.first;
    std::uint32_t before = run.first == 0 ? 0 : rowEnds[-1];
    for (std::size_t row = 0; row < paths.size(); before = rowEnds[row++])
        if (rowEnds[row] - before != fields) paths[row] = RowPath::kSlow;

    // Only a row with one field can be blank.
    if (fields > 1 && block.rows.plainAscii) return;
    for (std::size_t row = 0; row < paths.size(); ++row) {
        const BytesView text = block.text.substr(block.rows.endOf(run.first + row));
        const bool mayBeBlank = fields == 1 && static_cast<unsigned char>(text.front()) <= ' ';
        if (mayBeBlank || text.starts_with(kByteOrderMark)) paths[row] = RowPath::kSlow;
    }
}

bool hasOnlyDelimiters(const RowRun& run, std::size_t row, char delimiter)
{
    const std::size_t begin = run.block.rows.endOf(run.first + row);
    const char after = run.block.text[run.block.text.find_first_not_of(delimiter, begin)];
    return after == '\n' || after == '\r';
}

// A field that is empty, or begins with a quote, a blank or a control character. False: the row
// parser must read its row.
bool readUnusualField(BytesView& field, const CsvSyntax& syntax, ByteArena& arena)
{
    if (field.empty()) {
        field = kNullText;
        return true;
    }
    if (field.front() != syntax.quote()) return !trimmed(field).empty();
    const BytesView inside(field.data() + 1, field.size() - 2);
    const bool doubled = std::find(inside.begin(), inside.end(), field.front()) != inside.end();
    field = doubled ? syntax.text({inside, true}, arena) : inside;
    return true;
}

template <bool kLastField>
void readColumn(const RowRun& run, const CsvLayout& layout, std::size_t field, BytesView* to,
                ByteArena& arena)
{
    constexpr std::size_t kBytesAhead = 2048;
    const char* const text = run.block.text.data();
    const std::uint32_t* const borders = run.block.rows.borders.data();
    const std::uint32_t* const rowEnds = run.block.rows.rowEnds.data() + run.first;
    const std::size_t fromEnd = layout.fields - field;
    const char quote = layout.syntax.quote().value_or(' ');
    RowPath* const paths = run.paths.data();
    for (std::size_t row = 0, rows = run.paths.size(); row < rows; ++row) {
        if (paths[row] != RowPath::kFast) continue;
        const std::size_t border = rowEnds[row] - fromEnd;
        const char* const begin = text + (border == 0 ? 0 : borders[border - 1] + 1);
        const char* end = text + borders[border];
        __builtin_prefetch(begin + kBytesAhead);
        if (kLastField && end != begin && end[-1] == '\r') --end;
        to[row] = BytesView(begin, static_cast<std::size_t>(end - begin));
        const bool usual = end != begin && *begin != quote && *begin > ' ';
        if (usual) continue;
        const bool bare = end == begin && hasOnlyDelimiters(run, row, layout.syntax.delimiter());
        if (bare || !readUnusualField(to[row], layout.syntax, arena)) paths[row] = RowPath::kSlow;
    }
}

}  // namespace

void readCsvColumns(const RowRun& run, const CsvLayout& layout, std::span<TextColumn> columns,
                    ByteArena& arena)
{
    markIrregularRows(run, layout.fields);
    for (std::size_t row = 0; columns.empty() && row < run.paths.size(); ++row) {
        if (run.paths[row] == RowPath::kFast
            && hasOnlyDelimiters(run, row, layout.syntax.delimiter()))
            run.paths[row] = RowPath::kSlow;
    }
    for (std::size_t i = 0; i < columns.size(); ++i) {
        const std::size_t field = layout.wanted[i];
        columns[i].resize(run.paths.size());
        if (field == kAbsentCsvField)
            std::ranges::fill(columns[i], kNullText);
        else if (field + 1 == layout.fields)
            readColumn<true>(run, layout, field, columns[i].data(), arena);
        else
            readColumn<false>(run, layout, field, columns[i].data(), arena);
    }
}

}  // namespace foreshard
