#include "engine/job/archive/results.h"
#include "engine/common/model/spreadsheet_text.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace foreshard {
namespace {

// Rows that go by event time begin with one.
std::int64_t timeOf(const MergedKeys::Row& row)
{
    return leadingTime(row.state.rest).value_or(kNoTime);
}

}  // namespace

ResultTable::ResultTable(const CompiledJob& job, ShardStates shards, std::size_t index,
                         std::int64_t streamTimeMs)
    : ResultTable(job.results().at(index), job.readResult(index, std::move(shards), streamTimeMs))
{
}

ResultTable::ResultTable(const JobResult& result, ResultContent content)
    : result_(&result), content_(std::move(content)), header_(result.keyColumns)
{
    header_.insert(header_.end(), columns().begin(), columns().end());
    if (!content_.sorted) sortByKey();
    keepTop();
}

void ResultTable::append(const ResultTable& other)
{
    // Whole words keep the fixed parts aligned.
    const auto copy = [this](BytesView bytes) {
        char* const to = content_.packed.allocate((bytes.size() + 7) / 8 * 8);
        return BytesView(to, bytes.copy(to, bytes.size()));
    };
    for (const auto& [key, state] : other.content_.rows) {
        const char* const fixed =
            state.fixed == nullptr ? nullptr
                                   : copy({state.fixed, result_->keyed->initial().size()}).data();
        content_.rows.push_back({copy(key), {fixed, copy(state.rest)}});
    }
    for (std::size_t i = 0; i < content_.operators.size(); ++i)
        content_.operators[i].figures.add(other.content_.operators[i].figures);
    content_.health.add(other.content_.health);
}

void ResultTable::sortByKey()
{
    std::stable_sort(content_.rows.begin(), content_.rows.end(),
                     [this](const auto& a, const auto& b) {
                         const int order = a.key.compare(b.key);
                         return order != 0 || !result_->timed ? order < 0 : timeOf(a) < timeOf(b);
                     });
}

void ResultTable::keepKey(BytesView key)
{
    std::erase_if(content_.rows, [key](const MergedKeys::Row& row) { return row.key != key; });
}

void ResultTable::keepTop()
{
    if (result_->top == nullptr || result_->top->kind == OperatorKind::kTopRecords) return;
    const OperatorPlan& plan = *result_->top;
    const auto by = std::find(header_.rbegin(), header_.rend(), plan.by);
    arrange(*this, {static_cast<std::size_t>(header_.rend() - by) - 1, true},
            plan.timed() ? size() : plan.top);
    if (!plan.timed()) return;
    std::map<std::int64_t, std::vector<MergedKeys::Row>> windows;
    for (const MergedKeys::Row& row : std::exchange(content_.rows, {}))
        if (auto& best = windows[timeOf(row)]; best.size() < plan.top) best.push_back(row);
    for (const auto& [start, best] : windows)
        content_.rows.insert(content_.rows.end(), best.begin(), best.end());
}

void ResultTable::cells(std::size_t row, std::vector<Cell>& out) const
{
    // Rows are read in order, but their states are scattered in memory.
    const MergedKeys::Row& ahead = content_.rows[std::min(row + 8, content_.rows.size() - 1)];
    __builtin_prefetch(ahead.key.data());
    __builtin_prefetch(ahead.state.fixed);
    const KeyStateView& state = content_.rows[row].state;
    if (state.fixed != nullptr) return result_->keyed->result(state, out);
    out.clear();
    unpackCells(state.rest, out);
    out.resize(columns().size());
}

void ResultTable::line(std::size_t row, Line& out) const
{
    cells(row, out.cells);
    const std::size_t parts = header_.size() - columns().size();
    out.cells.insert(out.cells.begin(), parts, key(row));
    if (parts <= 1) return;
    out.keyParts = splitList(key(row));
    out.keyParts.resize(parts);
    for (std::size_t i = 0; i < parts; ++i)
        out.cells[i] = BytesView(out.keyParts[i]);
}

void ResultTable::choose(const std::vector<std::size_t>& rows)
{
    const std::vector<MergedKeys::Row> all = std::exchange(content_.rows, {});
    content_.rows.reserve(rows.size());
    for (const std::size_t row : rows)
        content_.rows.push_back(all[row]);
}

std::string formatCsv(const ResultTable& table, For reader)
{
    const auto field = [reader](BytesView text) {
        if (reader == For::kSpreadsheet) return csvField(escapeFormula(text));
        return reader == For::kTerminal ? csvField(printable(text)) : csvField(text);
    };
    std::string out;
    for (const std::string& column : table.header())
        out += field(column) + ',';
    out.back() = '\n';
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        for (const Cell& cell : line.cells) {
            const auto* const json = std::get_if<JsonText>(&cell);
            const auto* text = json != nullptr ? &json->text : std::get_if<BytesView>(&cell);
            out.append(text == nullptr ? csvCell(cell) : field(*text)) += ',';
        }
        // CSV readers skip an empty line.
        if (line.cells.size() == 1 && out.ends_with("\n,")) out.insert(out.size() - 1, "\"\"");
        out.back() = '\n';
    }
    return out;
}

std::string formatJsonl(const ResultTable& table)
{
    std::vector<std::string> names;
    std::set<std::string> taken(table.header().begin(), table.header().end());
    std::set<std::string> seen;
    for (std::string column : table.header()) {
        const bool repeated = !seen.insert(column).second;
        while (repeated && !taken.insert(column).second)
            column += '_';
        names.push_back((names.empty() ? '{' : ',') + jsonString(column) + ':');
    }
    std::string out;
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        for (std::size_t i = 0; i < names.size(); ++i)
            out += names[i] + jsonCell(line.cells[i]);
        out += "}\n";
    }
    return out;
}

}  // namespace foreshard
