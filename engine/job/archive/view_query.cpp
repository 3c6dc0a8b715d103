#include "engine/job/archive/view_query.h"

#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/operators/sort_key.h"
#include "engine/query/pipeline/scalar/foreign_types.h"
#include "engine/query/pipeline/scalar/stored_text.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/steps/step_chain.h"
#include "engine/query/sql/compile_query.h"

#include <algorithm>
#include <cctype>

namespace foreshard {
namespace {

// The inverse of sql::cellOf(). The column's scale may be larger than the cell's.
void appendTypedCell(sql::Column& column, const Cell& cell, sql::ValueContext& values)
{
    const auto* const exact = std::get_if<ExactNumber>(&cell);
    if (exact != nullptr && !column.type.isText()) return column.cells.push_back(exact->digits);
    if (const auto* number = std::get_if<Number>(&cell))
        return column.cells.push_back(sql::cellOfDouble(number->value));
    if (const auto* time = std::get_if<EventTime>(&cell))
        return column.cells.push_back(column.type.scale == 0 ? time->ms
                                                             : time->ms * 1000 + time->micros);
    if (const auto* json = std::get_if<JsonText>(&cell)) return column.texts.push_back(json->text);
    const auto* const text = std::get_if<BytesView>(&cell);
    if (text != nullptr && column.type.isString() && column.type.form != sql::TypeForm::kChar)
        return column.texts.push_back(*text);
    if (std::holds_alternative<std::monostate>(cell)
        || !sql::appendParsedValue(column, text != nullptr ? Bytes(*text) : csvCell(cell), values))
        column.appendNull();
}

// The origins are the row numbers.
sql::RowBatch typedColumnsOf(const ResultTable& table, const sql::Fields& fields,
                             const sql::ColumnList& places, sql::ValueContext& values)
{
    sql::RowBatch batch(fields);
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table.size(); ++row) {
        table.cells(row, cells);
        for (std::size_t i = 0; i < places.size(); ++i)
            appendTypedCell(batch.columns[i], cells.at(places[i]), values);
        batch.endRow(false, row, 0);
    }
    return batch;
}

Result<sql::Plan> planOfCondition(const ResultTable& table, const std::string& condition)
{
    const std::string text = "SELECT 1 FROM view_rows WHERE\n" + condition;
    std::vector<sql::planner::Tokens> statements;
    FS_TRY_STATUS(sql::planner::splitStatements(text, statements));
    FS_TRY(sql::planner::Syntax select,
           sql::planner::parseStatement(statements.front(), table.dialect()));
    FS_TRY(sql::QueryPlan query,
           sql::compileQuery(std::move(select), {.tables = {{"view_rows", table.view().columns}},
                                                 .timeZone = table.timeZone(),
                                                 .dialect = table.dialect()}));
    const std::vector<sql::Stage>& stages = query.plan.stages;
    if (statements.size() != 1 || stages.size() != 1 || stages[0].inputs.size() != 1
        || !std::holds_alternative<sql::PassOperator>(stages[0].operation) || query.offset != 0
        || query.limit != sql::QueryPlan().limit || !query.plan.outputs.front().order.empty())
        return Error{Errc::kInvalid, "this is not a condition on one row: put the query in a view"};
    return std::move(query.plan);
}

}  // namespace

Status filterView(ResultTable& table, const std::string& condition)
{
    FS_CHECK(table.isView());
    const Result<sql::Plan> plan = planOfCondition(table, condition);
    // The position refers to a statement that the user has not seen.
    if (!plan.ok()) return plan.error().withoutPosition().withCode(Errc::kInvalid);
    const sql::Stage& stage = plan->stages.front();
    const sql::Fields& fields = plan->sources.at(stage.inputs.front().from).columns;
    const std::vector<std::string>& header = table.header();
    sql::ColumnList places;
    for (const sql::Field& field : fields)
        places.push_back(
            static_cast<std::size_t>(std::ranges::find(header, field.name) - header.begin()));
    sql::ValueContext values;
    sql::RowBatch rows = typedColumnsOf(table, fields, places, values);
    for (const auto* steps : {&stage.inputs.front().steps, &stage.steps}) {
        FS_TRY(const sql::StepChain chain, sql::StepChain::compile(*steps));
        FS_TRY_STATUS(chain.run(rows, values));
    }
    if (values.errors.count > 0)
        return Error{Errc::kInvalid,
                     printable(values.errors.first) + ": exclude such rows with nullif() or CASE"};
    table.choose({rows.origins.begin(), rows.origins.end()});
    return {};
}

std::vector<Bytes> viewSortKeys(const ResultTable& table, std::size_t column)
{
    sql::ValueContext texts;
    sql::RowBatch values =
        typedColumnsOf(table, {table.view().columns.at(column)}, {column}, texts);
    sql::normalizeColumn(values.columns[0], texts);
    const sql::SortKey by;
    std::vector<Bytes> keys(values.size());
    for (std::size_t row = 0; row < keys.size(); ++row)
        if (!values.columns[0].isNullAt(row)) sql::appendSortKey(values, row, {&by, 1}, keys[row]);
    return keys;
}

}  // namespace foreshard
