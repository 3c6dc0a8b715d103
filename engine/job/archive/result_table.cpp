#include "engine/job/archive/results.h"
#include "engine/common/model/spreadsheet_text.h"
#include "engine/query/operator/operator_set.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/stage/compiled_stage.h"
#include "engine/query/pipeline/stage/pipeline_operator.h"
#include "engine/query/pipeline/stage/view_rows.h"
#include "engine/query/pipeline/table/output_rows.h"
#include "engine/common/wire/output_codec.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace foreshard {
namespace {

std::vector<const KeyedState*> pointersTo(const std::vector<std::unique_ptr<KeyedState>>& shards)
{
    std::vector<const KeyedState*> pointers;
    for (const std::unique_ptr<KeyedState>& shard : shards)
        pointers.push_back(shard.get());
    return pointers;
}

// Rows that go by event time begin with one.
std::int64_t timeOf(const MergedKeys::Row& row)
{
    return leadingTime(row.state.rest).value_or(kNoTime);
}

struct RowPacker final : Emitter {
    void emit(const std::vector<Cell>& row) override { packCells(rows.emplace_back(), row); }
    void put(const RowMark&, const std::vector<Cell>& row) override { emit(row); }
    std::vector<Bytes> rows;
};

}  // namespace

ResultTable::ResultTable(const KeyedOperator& keyed,
                         std::vector<std::unique_ptr<KeyedState>> shards, std::size_t member,
                         std::int64_t streamTimeMs)
    : operator_(&keyed),
      shards_(std::move(shards)),
      keys_(keyed, keyed.isPipeline() ? pointersTo({}) : pointersTo(shards_)),
      header_{"key"},
      operators_(operatorsIn(keyed))
{
    if (keyed.isPipeline()) {
        addViewRows(member);
        return;
    }
    for (std::size_t i = 0; i < operators_.size(); ++i) {
        if (streamTimeMs != kNoTime)
            operators_[i].watermarkMs = streamTimeMs - operators_[i].latenessMs;
        for (const std::unique_ptr<KeyedState>& shard : shards_)
            operators_[i].figures.add(shard->figures()[i]);
    }
    const auto* const set = dynamic_cast<const OperatorSet*>(&keyed);
    if (set == nullptr) {
        rows_ = keys_.rows();
    } else {
        operator_ = &set->member(member);
        if (set->job().keyFields.size() > 1) header_ = set->job().keyFields;
        addRows(*set, member, streamTimeMs);
    }
    header_.insert(header_.end(), columns().begin(), columns().end());
    if (set != nullptr) keepTop(set->job().operators[member]);
}

void ResultTable::addRows(const OperatorSet& set, std::size_t member, std::int64_t streamTimeMs)
{
    for (const std::unique_ptr<KeyedState>& shard : shards_) {
        shard->finalRows().forEach([&](const FinalRows::Row& row) {
            if (row.member == member && row.keptUntilMs > streamTimeMs)
                rows_.push_back({row.key, {nullptr, row.cells}});
        });
    }
    const OperatorPlan& plan = set.job().operators[member];
    for (const auto& [key, all] : keys_.rows()) {
        if (plan.kind == OperatorKind::kAggregate) {
            rows_.push_back({key, set.stateOf(all, member)});
            continue;
        }
        RowPacker open;
        operator_->results(set.stateOf(all, member), open);
        for (const Bytes& row : open.rows)
            rows_.push_back({key, {nullptr, packed_.store(row)}});
    }
    timed_ = plan.timed();
    if (timed_) sortByKey();
}

void ResultTable::addViewRows(std::size_t stage)
{
    view_ = sql::pipelineOf(*operator_)->compiled(static_cast<std::uint32_t>(stage)).output();
    header_.clear();
    for (const sql::Field& field : view_->columns)
        header_.push_back(field.name);
    const std::vector<sql::SortKey> order = sql::viewOrder(view_->columns);
    std::vector<Cell> cells(header_.size());
    Bytes bytes;
    const auto add = [&](const sql::RowBatch& batch) {
        ByteArena texts;
        for (std::size_t row = 0; row < batch.size(); ++row) {
            for (std::size_t i = 0; i < cells.size(); ++i)
                cells[i] = sql::cellOf(batch.columns[i], row, texts);
            bytes.clear();
            sql::appendSortKey(batch, row, order, bytes);
            const std::size_t keyBytes = bytes.size();
            packCells(bytes, cells);
            const BytesView both = packed_.store(bytes);
            rows_.push_back({both.substr(0, keyBytes), {nullptr, both.substr(keyBytes)}});
        }
    };
    for (; !shards_.empty(); shards_.pop_back())
        sql::readView(*shards_.back(), view_->columns, add);
    sortByKey();
}

void ResultTable::append(const ResultTable& other)
{
    // Whole words keep the fixed parts aligned.
    const auto copy = [this](BytesView bytes) {
        char* const to = packed_.allocate((bytes.size() + 7) / 8 * 8);
        return BytesView(to, bytes.copy(to, bytes.size()));
    };
    for (const auto& [key, state] : other.rows_) {
        const char* const fixed = state.fixed == nullptr
                                      ? nullptr
                                      : copy({state.fixed, operator_->initial().size()}).data();
        rows_.push_back({copy(key), {fixed, copy(state.rest)}});
    }
    for (std::size_t i = 0; i < operators_.size(); ++i)
        operators_[i].figures.add(other.operators_[i].figures);
}

void ResultTable::sortByKey()
{
    std::stable_sort(rows_.begin(), rows_.end(), [this](const auto& a, const auto& b) {
        const int order = a.key.compare(b.key);
        return order != 0 || !timed_ ? order < 0 : timeOf(a) < timeOf(b);
    });
}

void ResultTable::keepKey(BytesView key)
{
    std::erase_if(rows_, [key](const MergedKeys::Row& row) { return row.key != key; });
}

void ResultTable::keepTop(const OperatorPlan& plan)
{
    if (plan.top == 0 || plan.kind == OperatorKind::kTopRecords) return;
    const auto by = std::find(header_.rbegin(), header_.rend(), plan.by);
    arrange(*this, {static_cast<std::size_t>(header_.rend() - by) - 1, true},
            plan.timed() ? size() : plan.top);
    if (!plan.timed()) return;
    std::map<std::int64_t, std::vector<MergedKeys::Row>> windows;
    for (const MergedKeys::Row& row : std::exchange(rows_, {}))
        if (auto& best = windows[timeOf(row)]; best.size() < plan.top) best.push_back(row);
    for (const auto& [start, best] : windows)
        rows_.insert(rows_.end(), best.begin(), best.end());
}

void ResultTable::cells(std::size_t row, std::vector<Cell>& out) const
{
    // Rows are read in order, but their states are scattered in memory.
    const MergedKeys::Row& ahead = rows_[std::min(row + 8, rows_.size() - 1)];
    __builtin_prefetch(ahead.key.data());
    __builtin_prefetch(ahead.state.fixed);
    const KeyStateView& state = rows_[row].state;
    if (state.fixed != nullptr) return operator_->result(state, out);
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
    const std::vector<MergedKeys::Row> all = std::exchange(rows_, {});
    rows_.reserve(rows.size());
    for (const std::size_t row : rows)
        rows_.push_back(all[row]);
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

bool hasFormula(const ResultTable& table)
{
    const auto isFormula = [](const Cell& cell) {
        const auto* const text = std::get_if<BytesView>(&cell);
        return text != nullptr && startsFormula(*text);
    };
    ResultTable::Line line;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.line(row, line);
        if (std::ranges::any_of(line.cells, isFormula)) return true;
    }
    return std::ranges::any_of(table.header(), startsFormula);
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
