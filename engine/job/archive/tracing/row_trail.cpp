#include "engine/job/archive/tracing/row_trail.h"

#include "engine/common/wire/varint.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/steps/window_bounds.h"

#include <algorithm>

namespace foreshard {
namespace {

sql::ColumnList keyOfRows(const sql::Stage& stage, std::size_t input)
{
    const sql::ChangeTable* const table = sql::changeTableOf(stage);
    if (table == nullptr) return stage.inputs[input].key;
    return table->key.empty() ? sql::allColumns(stage.emitted.size() - 1) : table->key;
}

// Pre-aggregation keeps panes apart, or else retractions from insertions.
std::int64_t subgroupOfRow(const sql::Stage& stage, const sql::StageFrame& frame, std::size_t input,
                           std::size_t row)
{
    const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation);
    if (group == nullptr || !group->partial) return 0;
    const sql::RowBatch& rows = frame.inputs[input];
    if (!group->window) return rows.retracts[row];
    const std::int64_t ms = rows.columns[stage.inputs[input].timeColumn.value()].millisAt(row);
    return isEventTime(ms) ? sql::WindowBounds(*group->window).paneOf(ms).startMs : sql::kNullCell;
}

// Operators merge the changes of a key within a frame, under the origin of the key's last row.
std::uint64_t lastOriginOfKey(const sql::Stage& stage, const sql::StageFrame& frame,
                              std::size_t input, std::size_t row)
{
    const sql::ColumnList key = keyOfRows(stage, input);
    const bool inStreamOrder = std::ranges::all_of(stage.inputs, &sql::StageInput::fromSource);
    const std::uint64_t hash = sql::hashRows(frame.inputs[input], key)[row];
    const std::int64_t subgroup = subgroupOfRow(stage, frame, input, row);
    std::uint64_t origin = 0;
    for (std::size_t other = 0; other < frame.inputs.size(); ++other) {
        const sql::RowBatch& rows = frame.inputs[other];
        const std::vector<std::uint64_t> hashes = sql::hashRows(rows, key);
        for (std::size_t i = 0; i < hashes.size(); ++i)
            if (hashes[i] == hash && subgroupOfRow(stage, frame, other, i) == subgroup)
                origin = std::max(inStreamOrder ? origin : 0, rows.origins[i]);
    }
    return origin;
}

bool emitsInputOnTimers(const sql::Stage& stage)
{
    if (const auto* top = std::get_if<sql::TopOperator>(&stage.operation)) return top->perWindow;
    if (std::holds_alternative<sql::ClockOperator>(stage.operation)) return true;
    return std::holds_alternative<sql::OverOperator>(stage.operation)
           && stage.inputs.front().timeColumn;
}

}  // namespace

RowTrail::RowTrail(const sql::Stage& stage, const sql::StageFrame& frame, std::size_t input,
                   std::size_t row)
{
    const sql::StageInput& from = stage.inputs[input];
    const sql::RowBatch& rows = frame.inputs[input];
    if (const auto* group = std::get_if<sql::GroupOperator>(&stage.operation)) {
        for (const std::size_t column : from.key)
            expectValue(tests_.size(), rows.columns[column], row);
        if (!group->window || group->partial) {
            origins_ = {lastOriginOfKey(stage, frame, input, row)};
            return;
        }
        std::int64_t watermarkMs = frame.watermarkMs;
        if (from.fromSource && from.clock == sql::Clock::kEvent)
            watermarkMs = std::max({watermarkMs, frame.streamTimeMs - from.delayMs,
                                    rows.watermarks[row] - from.delayMs});
        expectWindow(*group->window, rows.columns[from.timeColumn.value()].millisAt(row),
                     watermarkMs);
        return;
    }
    origins_ = {rows.origins[row]};
    if (sql::isJoinStage(stage)) {
        expectJoined(stage, from, rows, row);
        const auto* const join = std::get_if<sql::JoinOperator>(&stage.operation);
        if (join != nullptr && join->isTemporal) origins_.clear();
        return;
    }
    const bool upserts = std::holds_alternative<sql::UpsertOperator>(stage.operation);
    const sql::ColumnList key = keyOfRows(stage, input);
    for (const std::size_t column : upserts ? key : sql::allColumns(rows.columns.size())) {
        expectValue(column, rows.columns[column], row);
        tests_.back().identifies = column == from.timeColumn || std::ranges::count(key, column) > 0;
    }
    if (emitsInputOnTimers(stage))
        origins_.clear();
    else if (!std::holds_alternative<sql::PassOperator>(stage.operation))
        origins_.push_back(lastOriginOfKey(stage, frame, input, row));
}

RowTrail::RowTrail(NumberReader& reader)
{
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left)
        origins_.push_back(takeVarint(reader));
    testsNeeded_ = takeVarint(reader);
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
        ColumnTest& test = tests_.emplace_back();
        test.column = takeVarint(reader);
        test.least = reader.take<std::int64_t>();
        test.most = reader.take<std::int64_t>();
        test.identifies = takeVarint(reader) != 0;
        if (const std::uint64_t size = takeVarint(reader); size > 0)
            test.text = Bytes(reader.takeBytes(size - 1));
    }
}

void RowTrail::write(Bytes& out) const
{
    appendVarint(out, origins_.size());
    for (const std::uint64_t origin : origins_)
        appendVarint(out, origin);
    appendVarint(out, testsNeeded_);
    appendVarint(out, tests_.size());
    for (const ColumnTest& test : tests_) {
        appendVarint(out, test.column);
        appendNumber(out, test.least);
        appendNumber(out, test.most);
        appendVarint(out, test.identifies ? 1 : 0);
        appendVarint(out, test.text ? test.text->size() + 1 : 0);
        if (test.text) out += *test.text;
    }
}

void RowTrail::expectValue(std::size_t column, const sql::Column& values, std::size_t row)
{
    ColumnTest test{column};
    if (!values.type.isText())
        test.least = test.most = values.cells[row];
    else if (!values.isNullAt(row))
        test.text = values.texts[row];
    tests_.push_back(std::move(test));
}

// The origin is not enough: all rows that timers emit in one frame share it.
void RowTrail::expectJoined(const sql::Stage& stage, const sql::StageInput& from,
                            const sql::RowBatch& rows, std::size_t row)
{
    const sql::StageInput& left = sql::inputOfSide(stage, 0);
    const std::size_t first = sql::firstColumnOfSide(stage, from.side);
    if (first == stage.emitted.size()) {  // the right side of a semi or anti join
        for (std::size_t i = 0; i < from.key.size(); ++i)
            expectValue(left.key[i], rows.columns[from.key[i]], row);
        return;
    }
    for (std::size_t i = 0; i < rows.columns.size(); ++i)
        expectValue(first + i, rows.columns[i], row);
}

void RowTrail::expectWindow(const sql::WindowSpec& window, std::int64_t timeMs,
                            std::int64_t watermarkMs)
{
    ColumnTest start{.column = tests_.size(), .most = timeMs};
    ColumnTest end{.column = start.column + 1, .least = std::max(timeMs, watermarkMs) + 1};
    if (window.hasFixedSize()) {
        // Either bound identifies a window of fixed size.
        start.least = end.least - window.sizeMs;
        end.most = timeMs + window.sizeMs;
        start.identifies = end.identifies = false;
        testsNeeded_ = tests_.size() + 1;
    }
    tests_.insert(tests_.end(), {start, end});
}

bool RowTrail::passThrough(const std::vector<sql::Step>& steps)
{
    for (const sql::Step& step : steps) {
        const auto* const project = std::get_if<sql::ProjectStep>(&step);
        if (project == nullptr) continue;  // other steps only append columns
        for (ColumnTest& test : std::exchange(tests_, {})) {
            const auto copy = std::ranges::find_if(project->columns, [&](const sql::Scalar& value) {
                return value == sql::Scalar::column(test.column, value.type);
            });
            test.column = static_cast<std::size_t>(copy - project->columns.begin());
            if (copy != project->columns.end())
                tests_.push_back(std::move(test));
            else if (test.identifies && origins_.empty())
                return false;
        }
    }
    return tests_.size() >= testsNeeded_;
}

bool RowTrail::matches(const sql::RowBatch& rows, std::size_t row,
                       const sql::ColumnList& known) const
{
    if (!origins_.empty() && std::ranges::count(origins_, rows.origins[row]) == 0) return false;
    return std::ranges::all_of(tests_, [&](const ColumnTest& test) {
        if (test.column >= rows.columns.size()) return false;
        if (std::ranges::count(known, test.column) == 0) return true;
        const sql::Column& column = rows.columns[test.column];
        if (!column.type.isText())
            return test.least <= column.cells[row] && column.cells[row] <= test.most;
        return column.isNullAt(row) ? !test.text : test.text == column.texts[row];
    });
}

}  // namespace foreshard
