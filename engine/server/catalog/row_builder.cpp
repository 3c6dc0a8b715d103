#include "engine/server/catalog/row_builder.h"

#include "engine/common/base/letter_case.h"
#include "engine/common/model/job/event_time.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/scalar/value_input.h"

#include <chrono>

namespace foreshard::catalog {
namespace {

constexpr std::size_t kExpressionsPerQuery = 50;

bool differsForEachRow(const Tokens& expression)
{
    return std::ranges::any_of(expression, [](const Token& token) {
        const std::string name = token.isName() ? lowerCase(token.text) : "";
        return name.find("rand") != std::string::npos || name.starts_with("uuid");
    });
}

}  // namespace

Tokens castTo(const ColumnDefinition& column, const Tokens& expression)
{
    Tokens type = column.type;
    if (pg::isAnyOf(type[0], {"varchar", "char", "character", "bpchar"}))
        type =
            tokensOf(pg::findWord(type, 0, {"[", "array"}) + 1 < type.size() ? "text[]" : "text");
    QueryWriter cast(expression[0].at);
    cast << "CAST((" << expression << ") AS" << type << ")";
    return cast.take();
}

bool restoresBackup(const StatementScope& scope)
{
    const pg::Settings::Values& settings = scope.context.settings.values();
    const auto found = settings.find("restores_backup");
    return found != settings.end() && (found->second == "on" || found->second == "true");
}

Result<RowBuilder> RowBuilder::of(const CatalogObject& table,
                                  const std::vector<std::string>& columns, const Token& at,
                                  const StatementScope& scope)
{
    if (table.stream == 0)
        return errorAt(at, SqlState::kWrongObjectType,
                       "cannot change the rows of " + scope.catalog.titleOf(table),
                       "only a table without a connector takes rows");
    RowBuilder builder(table, at, scope);
    FS_TRY(TableColumns list, TableColumns::read(tokensOf(table.definition)));
    builder.columns_ = std::move(list.columns);
    builder.defaults_.resize(builder.columns_.size());
    for (const std::size_t column : builder.codec_.table().primaryKey)
        builder.columns_[column].isRequired = true;
    // Jobs reject a row without its event time, unless it is a change of a key.
    for (std::size_t i = 0; i < builder.columns_.size(); ++i) {
        if (builder.codec_.hasKey() || !sameName(builder.columns_[i].name.text, list.eventTime)
            || restoresBackup(scope))
            continue;
        builder.columns_[i].isRequired = true;
        builder.eventTime_ = i;
    }
    for (ColumnDefinition& column : builder.columns_)
        for (Tokens* const stored : {&column.type, &column.initial})
            for (Token& token : *stored)
                token.at = at.at;
    builder.isListed_ = !columns.empty();
    if (columns.empty()) builder.given_ = sql::allColumns(builder.columns_.size());
    for (const std::string& name : columns) {
        FS_TRY(const std::size_t column, builder.columnNamed(name, at));
        if (std::ranges::count(builder.given_, column) > 0)
            return errorAt(at, SqlState::kDuplicateColumn,
                           "column \"" + name + "\" is listed twice", "remove one");
        builder.given_.push_back(column);
    }
    return builder;
}

Result<std::size_t> RowBuilder::columnNamed(const std::string& name, const Token& at) const
{
    const sql::Fields& fields = codec_.table().columns;
    std::vector<std::string> names;
    for (const sql::Field& field : fields) {
        if (sameName(field.name, name)) return names.size();
        names.push_back(field.name);
    }
    return errorAt(at, SqlState::kUndefinedColumn, "the table has no column \"" + name + '"',
                   "use " + namesText(names));
}

Status RowBuilder::checkCount(std::size_t values, const Token& at) const
{
    if (values == given_.size() || (values < given_.size() && !isListed_)) return {};
    return errorAt(at, SqlState::kSyntaxError,
                   "there are " + std::to_string(values) + " values for "
                       + std::to_string(given_.size()) + " columns",
                   "give one for each");
}

Result<Bytes> RowBuilder::cellOfText(std::size_t column, BytesView text) const
{
    Result<Bytes> cell = codec_.cellOfText(column, text, scope_->context.settings.zone());
    if (cell.ok() || !restoresBackup(*scope_)
        || codec_.table().columns[column].type.kind != sql::TypeKind::kJson)
        return cell;
    const std::optional<Bytes> stored = codec_.cellOfStoredText(column, text);
    return stored ? *stored : cell;
}

// Nothing: the planner decides what the value is.
std::optional<Result<Bytes>> RowBuilder::cellOfLiteral(std::size_t column,
                                                       const Tokens& value) const
{
    const sql::DataType type = codec_.table().columns[column].type;
    const bool isNegative = value.size() == 3 && value[0].is("-");
    const Token& literal = value[isNegative ? 1 : 0];
    if (value.size() != 2 && !(isNegative && literal.kind == Token::Kind::kNumber))
        return std::nullopt;
    if (literal.is("null")) return codec_.nullCell(column);
    const bool isString = literal.kind == Token::Kind::kString;
    const bool isParameter = isString && literal.sql.starts_with('(');
    if (literal.kind == Token::Kind::kNumber && sql::isNumberForTime(literal.text, type))
        return errorAt(literal, SqlState::kDatatypeMismatch,
                       "column \"" + columns_[column].name.text + "\" cannot hold a number",
                       "write the time as text, or use to_timestamp()");
    const bool isPlain =
        (isString && (literal.sql.starts_with('\'') || sql::isNumberForTime(literal.text, type)))
        || (type.isNumber() && (isParameter || literal.kind == Token::Kind::kNumber))
        || (type.kind == sql::TypeKind::kBoolean && pg::isAnyOf(literal, {"true", "false"}));
    if (!isPlain) return std::nullopt;
    Result<Bytes> cell = cellOfText(column, (isNegative ? "-" : "") + literal.text);
    if (cell.ok()) return cell;
    if (isString && (!isParameter || type.isTemporal()))
        return sql::planner::located(literal.at, cell.error());
    return std::nullopt;
}

Status RowBuilder::addValues(const std::vector<Tokens>& values, const Token& at)
{
    FS_TRY_STATUS(checkCount(values.size(), at));
    std::vector<Bytes>& cells = open_.emplace_back(columns_.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        const std::size_t column = given_[i];
        if (values[i].size() == 2 && values[i][0].is("default")) continue;
        if (std::optional<Result<Bytes>> cell = cellOfLiteral(column, values[i])) {
            FS_TRY(cells[column], std::move(*cell));
        } else {
            expressions_.push_back({open_.size() - 1, column, values[i]});
        }
    }
    return endRow();
}

Status RowBuilder::addInput(const std::vector<pg::InputValue>& values)
{
    using Kind = pg::InputValue::Kind;
    const TimeZone& zone = scope_->context.settings.zone();
    std::vector<Bytes>& cells = open_.emplace_back(columns_.size());
    for (std::size_t i = 0; i < values.size(); ++i) {
        const auto& [kind, text] = values[i];
        const std::size_t column = given_[i];
        if (kind == Kind::kDefault) continue;
        FS_TRY(cells[column], kind == Kind::kNull   ? codec_.nullCell(column)
                              : kind == Kind::kText ? cellOfText(column, text)
                                                    : codec_.cellOfJson(column, text, zone));
    }
    return endRow();
}

Status RowBuilder::addQuery(const Tokens& query)
{
    FS_TRY(const SelectedRows described, scope_->select(query, false));
    FS_TRY_STATUS(checkCount(described.columns.size(), query[0]));
    QueryWriter cast(query[0].at);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < described.columns.size(); ++i)
        cast << (i == 0 ? "SELECT" : ",")
             << castTo(columns_[given_[i]],
                       (QueryWriter(query[0].at) << names.emplace_back('c' + std::to_string(i)))
                           .take());
    cast << "FROM (" << query << ") AS given (" + namesText(names) + ')';
    FS_TRY(const SelectedRows selected, scope_->select(cast.take()));
    sql::RowBatch values(selected.columns);
    for (BytesView row : selected.rows) {
        values.clear();
        sql::unpackRow(row, values.columns);
        std::vector<Bytes>& cells = open_.emplace_back(columns_.size());
        for (std::size_t i = 0; i < values.columns.size(); ++i) {
            FS_TRY(cells[given_[i]], codec_.cellOfValue(given_[i], values.columns[i]));
        }
        FS_TRY_STATUS(endRow());
    }
    return {};
}

Status RowBuilder::endRow()
{
    const std::size_t row = open_.size() - 1;
    for (std::size_t column = 0; column < columns_.size(); ++column) {
        Bytes& cell = open_[row][column];
        const Tokens& initial = columns_[column].initial;
        const auto isOwn = [&](const Expression& one) {
            return one.row == row && one.column == column;
        };
        if (!cell.empty() || std::ranges::any_of(expressions_, isOwn)) continue;
        if (differsForEachRow(initial)) {
            expressions_.push_back({row, column, initial});
            continue;
        }
        if (defaults_[column].empty() && initial.size() > 1) {
            FS_TRY(
                const SelectedRows selected,
                scope_->select(
                    (QueryWriter(at_.at) << "SELECT" << castTo(columns_[column], initial)).take()));
            sql::RowBatch value(selected.columns);
            BytesView packed = selected.rows.at(0);
            sql::unpackRow(packed, value.columns);
            FS_TRY(defaults_[column], codec_.cellOfValue(column, value.columns[0]));
        }
        cell = initial.size() > 1 ? defaults_[column] : codec_.nullCell(column);
    }
    return expressions_.empty() || expressions_.size() >= kExpressionsPerQuery ? evaluate()
                                                                               : Status{};
}

Status RowBuilder::evaluate()
{
    if (!expressions_.empty()) {
        QueryWriter query(at_.at);
        for (const Expression& one : expressions_)
            query << (&one == expressions_.data() ? "SELECT" : ",")
                  << castTo(columns_[one.column], one.tokens);
        FS_TRY(const SelectedRows selected, scope_->select(query.take()));
        if (selected.rows.size() != 1 || selected.columns.size() != expressions_.size())
            return errorAt(at_, SqlState::kCardinalityViolation, "a value is not a single value",
                           "use INSERT ... SELECT");
        sql::RowBatch values(selected.columns);
        BytesView packed = selected.rows[0];
        sql::unpackRow(packed, values.columns);
        for (std::size_t i = 0; const Expression& one : std::exchange(expressions_, {})) {
            FS_TRY(open_[one.row][one.column], codec_.cellOfValue(one.column, values.columns[i++]));
        }
    }
    for (const std::vector<Bytes>& cells : std::exchange(open_, {})) {
        FS_TRY(Bytes row, rowOf(cells));
        bytes_ += sizeof(RowEdit) + row.size();
        rows_.push_back({{}, std::move(row)});
    }
    if (bytes_ > scope_->context.memory.bytesMax)
        return Error{Errc::kNoSpace, "the statement's rows need too much memory"}.withAdvice(
            "send fewer at a time, or raise --pg-query-memory");
    return scope_->context.mayWait();
}

Result<Bytes> RowBuilder::rowOf(const std::vector<Bytes>& cells) const
{
    Bytes row;
    for (std::size_t column = 0; column < cells.size(); ++column) {
        if (columns_[column].isRequired && cells[column] == codec_.nullCell(column))
            return sql::withState(SqlState::kNotNullViolation,
                                  Error{Errc::kInvalid, "column \"" + columns_[column].name.text
                                                            + "\" cannot be NULL"}
                                      .withAdvice("give it a value"));
        if (column == eventTime_) FS_TRY_STATUS(checkEventTime(column, cells[column]));
        row += cells[column];
    }
    return row;
}

// Jobs reject such a time, because it would close their windows early. See time_check.h.
Status RowBuilder::checkEventTime(std::size_t column, BytesView cell) const
{
    const auto& [name, type] = codec_.table().columns[column];
    if (type.kind != sql::TypeKind::kTimestamp && type.kind != sql::TypeKind::kDate) return {};
    sql::Column time{type};
    sql::unpackRow(cell, {&time, 1});
    const std::int64_t nowMs =
        std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
    if (sql::millisOfCell(time.cells[0], type) <= nowMs + kDayMs) return {};
    return sql::withState(
        SqlState::kOutOfRange,
        Error{Errc::kInvalid, "column \"" + name
                                  + "\" cannot be more than a day in the future: it is the event "
                                    "time, so all earlier windows would close"}
            .withAdvice("correct the time, or use a table without WATERMARK"));
}

Result<RowEdits> RowBuilder::take()
{
    FS_TRY_STATUS(evaluate());
    return std::exchange(rows_, {});
}

}  // namespace foreshard::catalog
