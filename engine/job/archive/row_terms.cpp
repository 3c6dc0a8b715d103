#include "engine/job/archive/row_terms.h"

#include "engine/job/archive/row_deadlines.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/scalar/evaluator.h"
#include "engine/query/pipeline/star_join.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard {
namespace {

sql::Scalar literalAt(const sql::Column& column, std::size_t row)
{
    sql::Scalar literal{sql::Scalar::Kind::kLiteral, column.type};
    if (column.isNullAt(row)) return literal;
    literal.cell = column.type.isText() ? 0 : column.cells[row];
    if (column.type.isText()) literal.text = column.texts[row];
    return literal;
}

sql::Scalar termOfColumn(const sql::StageInput& input, std::size_t column)
{
    return sql::Scalar::column(column, input.columns[column].type);
}

}  // namespace

void keepRowsIf(sql::RowBatch& rows, const std::function<bool(std::uint32_t)>& holds)
{
    std::vector<std::uint32_t> kept = sql::allRows(rows.size());
    if (std::erase_if(kept, std::not_fn(std::cref(holds))) > 0) rows = rows.select(kept);
}

RowTerms::RowTerms(const sql::Stage& stage, std::size_t input, std::span<const StoredRow> partners)
    : stage_(stage), input_(stage.inputs[input])
{
    const std::size_t width = input_.columns.size();
    if (const auto* const join = std::get_if<sql::JoinOperator>(&stage.operation)) {
        addJoined(*join, partners.empty() ? nullptr : partners.data());
    } else if (const sql::StarJoinOperator* const star = sql::starJoinOf(stage)) {
        addStarJoined(*star, partners);
    } else if (const auto* const group = std::get_if<sql::GroupOperator>(&stage.operation)) {
        for (const std::size_t column : input_.key)
            columns_.emplace_back(termOfColumn(input_, column));
        if (group->window && group->partial)
            columns_.emplace_back(termOfColumn(input_, input_.timeColumn.value_or(0)));
        for (std::size_t i = 0; closingWindowOf(stage) != nullptr && i < 2; ++i)
            columns_.emplace_back(
                sql::Scalar::column(width + i, stage.emitted[columns_.size()].type));
    } else {
        // A change may leave out the values that stay.
        const sql::ChangeTable* const table = sql::changeTableOf(stage);
        columns_.resize(std::min(width, stage.emitted.size() - (table != nullptr ? 1 : 0)));
        const bool byKey = table != nullptr && !table->key.empty();
        for (const std::size_t i : byKey ? table->key : sql::allColumns(columns_.size()))
            if (input_.columns[i].type == stage.emitted[i].type)
                columns_.at(i) = termOfColumn(input_, i);
    }
    pass(stage.steps);
}

void RowTerms::addJoined(const sql::JoinOperator& join, const StoredRow* partner)
{
    const auto other = std::ranges::find(stage_.inputs, 1 - input_.side, &sql::StageInput::side);
    FS_CHECK(other != stage_.inputs.end());
    columns_.resize(other->columns.size());
    const bool isPadded = join.kind != sql::JoinKind::kInner && join.kind != sql::JoinKind::kSemi;
    for (std::size_t i = 0; !isPadded && i < input_.key.size(); ++i)
        if (other->columns[other->key[i]].type == input_.columns[input_.key[i]].type)
            columns_[other->key[i]] = termOfColumn(input_, input_.key[i]);
    for (std::size_t i = 0; partner != nullptr && i < columns_.size(); ++i)
        columns_[i] = literalAt(partner->rows().columns[i], partner->row);
    for (std::size_t i = 0; i < input_.columns.size(); ++i)
        columns_.emplace_back(termOfColumn(input_, i));
    if (input_.side == 0)
        std::rotate(columns_.begin(), columns_.begin() + std::ssize(other->columns),
                    columns_.end());
    if (partner != nullptr && join.condition) require(*join.condition);
    columns_.resize(stage_.emitted.size());
}

void RowTerms::addStarJoined(const sql::StarJoinOperator& star, std::span<const StoredRow> partners)
{
    columns_.resize(stage_.emitted.size());
    const std::size_t own = sql::firstColumnOfSide(stage_, input_.side);
    for (std::size_t i = 0; i < input_.columns.size(); ++i)
        columns_[own + i] = termOfColumn(input_, i);
    for (const StoredRow& partner : partners) {
        std::size_t column = sql::firstColumnOfSide(stage_, stage_.inputs[partner.input].side);
        for (const sql::Column& values : partner.rows().columns)
            columns_[column++] = literalAt(values, partner.row);
    }
    // A key that is known on one side of an inner join is also known on the other.
    for (std::size_t side = 1; side <= star.tables.size(); ++side) {
        const sql::StarTable& table = star.tables[side - 1];
        const sql::ColumnList& key = sql::inputOfSide(stage_, side).key;
        for (std::size_t i = 0; !table.isOuter && i < key.size(); ++i) {
            const std::size_t fact = table.factKey[i];
            const std::size_t other = sql::firstColumnOfSide(stage_, side) + key[i];
            if (stage_.emitted[fact].type != stage_.emitted[other].type) continue;
            if (!columns_[fact]) columns_[fact] = columns_[other];
            if (!columns_[other]) columns_[other] = columns_[fact];
        }
    }
}

RowTerms::Term RowTerms::substitute(sql::Scalar scalar) const
{
    if (scalar.kind == sql::Scalar::Kind::kColumn) {
        const auto column = static_cast<std::size_t>(scalar.cell);
        return column < columns_.size() ? columns_[column] : std::nullopt;
    }
    for (sql::Scalar& argument : scalar.arguments) {
        Term known = substitute(std::move(argument));
        if (!known || (isSession() && usesBounds(*known))) return std::nullopt;
        argument = std::move(*known);
    }
    return scalar;
}

void RowTerms::require(const sql::Scalar& condition)
{
    if (Term known = substitute(condition)) conditions_.push_back(std::move(*known));
}

void RowTerms::pass(const std::vector<sql::Step>& steps)
{
    for (const sql::Step& step : steps) {
        if (const auto* const filter = std::get_if<sql::FilterStep>(&step))
            require(filter->condition);
        const auto* const project = std::get_if<sql::ProjectStep>(&step);
        if (project == nullptr) continue;
        std::vector<Term> projected(project->columns.size());
        std::ranges::transform(project->columns, projected.begin(),
                               std::bind_front(&RowTerms::substitute, this));
        columns_ = std::move(projected);
    }
}

bool RowTerms::usesBounds(const sql::Scalar& term) const
{
    if (term.kind == sql::Scalar::Kind::kColumn) return term.cell >= std::ssize(input_.columns);
    return std::ranges::any_of(term.arguments, std::bind_front(&RowTerms::usesBounds, this));
}

bool RowTerms::isSession() const
{
    const sql::WindowSpec* const window = closingWindowOf(stage_);
    return window != nullptr && window->everyMs == 0;
}

void RowTerms::addBounds(sql::RowBatch& rows) const
{
    const sql::WindowSpec* const window = closingWindowOf(stage_);
    if (window == nullptr) return;
    const std::size_t time = input_.timeColumn.value_or(0);
    if (isSession()) {
        sql::Column bound{stage_.emitted[input_.key.size()].type};
        for (std::size_t row = 0; row < rows.size(); ++row)
            bound.cells.push_back(rows.columns[time].millisAt(row));
        rows.columns.insert(rows.columns.end(), 2, bound);
    } else {
        sql::ValueContext context;
        const auto step = sql::StepChain::compile({sql::WindowStep{time, *window}});
        const bool isExpanded = step.ok() && step->run(rows, context).ok();
        FS_CHECK(isExpanded);
    }
    keepRowsIf(rows, [&](std::uint32_t row) {
        return rows.columns.back().cells[row] + (isSession() ? 1 : 0) > rows.watermarks[row];
    });
}

void RowTerms::keepEqual(sql::RowBatch& rows, const sql::Scalar& term,
                         const std::string& value) const
{
    const Result<sql::Evaluator> evaluator = sql::Evaluator::compile(term);
    if (!evaluator.ok() || rows.size() == 0) return;
    sql::ValueContext context;
    const sql::Column column = evaluator->evaluate(rows, context);
    const bool isRange = isSession() && usesBounds(term);
    keepRowsIf(rows, [&](std::uint32_t row) {
        const std::string own = jsonValueOf(column, row);
        if (!isRange) return own == value;
        // The texts of times sort as the times do.
        return term.cell == std::ssize(input_.columns) ? own >= value : own < value;
    });
}

// A row may be in many windows, so the other tests come first.
void RowTerms::keepMatching(sql::RowBatch& rows, const std::vector<std::string>& values) const
{
    for (const bool withBounds : {false, true}) {
        if (withBounds) addBounds(rows);
        for (const sql::Scalar& condition : conditions_) {
            if (usesBounds(condition) != withBounds || rows.size() == 0) continue;
            sql::ValueContext context;
            if (const auto evaluator = sql::Evaluator::compile(condition); evaluator.ok())
                rows = rows.select(evaluator->matches(rows, context));
        }
        for (std::size_t i = 0; i < std::min(values.size(), columns_.size()); ++i)
            if (columns_[i] && !values[i].empty() && usesBounds(*columns_[i]) == withBounds)
                keepEqual(rows, *columns_[i], values[i]);
    }
}

std::vector<std::uint32_t> RowTerms::matching(sql::RowBatch rows,
                                              const std::vector<std::string>& values) const
{
    keepMatching(rows, values);
    std::vector<std::uint32_t> numbers;
    for (std::size_t row = 0; row < rows.size(); ++row)
        if (numbers.empty() || numbers.back() != rows.slots[row])
            numbers.push_back(rows.slots[row]);
    return numbers;
}

std::size_t RowTerms::testsFor(const std::vector<std::string>& values) const
{
    std::size_t count = 0;
    for (std::size_t i = 0; i < std::min(values.size(), columns_.size()); ++i)
        if (columns_[i] && !values[i].empty()) ++count;
    return count;
}

std::optional<std::vector<std::string>> RowTerms::valuesOf(sql::RowBatch row) const
{
    keepMatching(row, {});
    if (row.size() == 0) return std::nullopt;
    std::vector<std::string> values(columns_.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (!columns_[i] || (isSession() && usesBounds(*columns_[i]))) continue;
        sql::ValueContext context;
        if (const auto evaluator = sql::Evaluator::compile(*columns_[i]); evaluator.ok())
            values[i] = jsonValueOf(evaluator->evaluate(row, context), 0);
    }
    return values;
}

}  // namespace foreshard
