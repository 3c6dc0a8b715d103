#include "engine/connectors/expression/column_expression.h"

#include "engine/common/base/check.h"
#include "engine/connectors/expression/column_program.h"
#include "engine/connectors/expression/field_number.h"
#include "engine/connectors/expression/kernels.h"

#include <algorithm>
#include <numeric>

namespace foreshard {
namespace {

std::shared_ptr<const ColumnProgram> sharedProgram(const Statement& statement)
{
    std::optional<ColumnProgram> program = compileColumnProgram(statement);
    return program ? std::make_shared<const ColumnProgram>(std::move(*program)) : nullptr;
}

BytesView storeText(BytesView text, ByteArena& arena)
{
    return text.empty() ? kZeroLengthText : arena.store(text);
}

// Expression::holds() as 1 or 0, or unknown.
SqlValue holdsOf(SqlValue value)
{
    if (value.isNull()) return SqlValue::ofBool(false);
    return value.isText() && value.text() == "true" ? SqlValue::ofBool(true) : truthOf(value);
}

RowPath pathOf(bool holds) { return holds ? RowPath::kFast : RowPath::kFiltered; }

}  // namespace

struct ColumnExpression::State {
    State(Expression source, std::shared_ptr<const ColumnProgram> compiled);

    // Collects the next kFast rows from `next` on into `rows`, and returns how many they are.
    std::size_t selectRows(std::span<const RowPath> paths, std::size_t& next);
    // The results for the first `count` of `rows`. Those with a `fallback` flag mean nothing.
    const SqlValue* run(Fields fields, std::size_t count);
    // Whether NULL is an answer for this row, and no reason to reject it.
    bool mayBeNull(Fields fields, std::size_t row) const;
    // False: the row is rejected. Otherwise `expression` has its answer.
    bool evaluateWithSqlite(Fields fields, std::size_t row);

    // Calls fromProgram(row, value) for each kFast row, and fromSqlite(row) if there is no such
    // value or that call returns false.
    template <class FromProgram, class FromSqlite>
    void evaluate(Fields fields, std::span<RowPath> paths, FromProgram fromProgram,
                  FromSqlite fromSqlite);

    SqlValue* registerAt(ColumnProgram::Register place) { return &registers[place * kChunkRows]; }

    Expression expression;
    std::shared_ptr<const ColumnProgram> program;  // null: SQLite evaluates every row
    std::vector<SqlValue> registers;
    std::array<std::size_t, kChunkRows> rows = {};
    std::array<bool, kChunkRows> fallback = {};
    Scratch scratch;
    std::vector<FieldText> sqliteRow;
    std::vector<std::size_t> sqlitePlaces;
    std::uint64_t fallbackRows = 0;
};

ColumnExpression::State::State(Expression source, std::shared_ptr<const ColumnProgram> compiled)
    : expression(std::move(source)),
      program(std::move(compiled)),
      sqliteRow(expression.fields().size()),
      sqlitePlaces(sqliteRow.size())
{
    std::iota(sqlitePlaces.begin(), sqlitePlaces.end(), std::size_t{0});
    if (!program) return;
    registers.resize(program->registers * kChunkRows);
    for (const auto& [value, out] : program->constants)
        std::fill_n(registerAt(out), kChunkRows, value);
}

std::size_t ColumnExpression::State::selectRows(std::span<const RowPath> paths, std::size_t& next)
{
    std::size_t count = 0;
    std::size_t row = next;
    for (; row < paths.size() && count < kChunkRows; ++row) {
        rows[count] = row;
        count += paths[row] == RowPath::kFast ? 1U : 0U;
    }
    next = row;
    return count;
}

const SqlValue* ColumnExpression::State::run(Fields fields, std::size_t count)
{
    fallback.fill(!program);
    if (!program) return nullptr;
    scratch.clear();
    KernelCall call{{}, {}, {}, fallback.data(), scratch};
    for (const auto& [parameter, out] : program->loads) {
        call.out = {registerAt(out), count};
        kernels::loadField(call, parameter, *fields[parameter.field], rows.data());
    }
    for (const auto& [kernel, in, list, out] : program->instructions) {
        call.in = {registerAt(in[0]), registerAt(in[1]), registerAt(in[2])};
        call.list = list;
        call.out = {registerAt(out), count};
        kernel(call);
    }
    return registerAt(program->result);
}

bool ColumnExpression::State::mayBeNull(Fields fields, std::size_t row) const
{
    return expression.statement().meansNull
           || std::ranges::any_of(
               fields, [row](const TextColumn* column) { return isNull((*column)[row]); });
}

bool ColumnExpression::State::evaluateWithSqlite(Fields fields, std::size_t row)
{
    ++fallbackRows;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const BytesView text = (*fields[i])[row];
        sqliteRow[i] = isNull(text) ? FieldText() : text;
    }
    return expression.evaluate(sqliteRow, sqlitePlaces) == RejectReason::kNone;
}

template <class FromProgram, class FromSqlite>
void ColumnExpression::State::evaluate(Fields fields, std::span<RowPath> paths,
                                       FromProgram fromProgram, FromSqlite fromSqlite)
{
    FS_CHECK(fields.size() == sqliteRow.size());
    for (const TextColumn* const column : fields)
        FS_CHECK(column->size() >= paths.size());
    for (std::size_t next = 0; next < paths.size();) {
        const std::size_t count = selectRows(paths, next);
        const SqlValue* const results = run(fields, count);
        for (std::size_t i = 0; i < count; ++i) {
            const std::size_t row = rows[i];
            if (!fallback[i] && (!results[i].isNull() || mayBeNull(fields, row))
                && fromProgram(row, results[i])) [[likely]]
                continue;
            if (paths[row] == RowPath::kFast && evaluateWithSqlite(fields, row))
                fromSqlite(row);
            else
                paths[row] = RowPath::kSlow;
        }
    }
}

ColumnExpression::ColumnExpression(Expression expression)
{
    std::shared_ptr<const ColumnProgram> program = sharedProgram(expression.statement());
    state_ = std::make_unique<State>(std::move(expression), std::move(program));
}

ColumnExpression::ColumnExpression(const ColumnExpression& other)
    : state_(std::make_unique<State>(other.state_->expression, other.state_->program))
{
}

ColumnExpression::ColumnExpression(ColumnExpression&&) noexcept = default;
ColumnExpression& ColumnExpression::operator=(ColumnExpression&&) noexcept = default;
ColumnExpression::~ColumnExpression() = default;

const std::vector<std::string>& ColumnExpression::fields() const
{
    return state_->expression.fields();
}

bool ColumnExpression::compiled() const { return state_->program != nullptr; }

std::uint64_t ColumnExpression::fallbackRows() const { return state_->fallbackRows; }

void ColumnExpression::filter(Fields fields, std::span<RowPath> paths)
{
    const auto fromProgram = [paths](std::size_t row, SqlValue value) {
        const SqlValue holds = value.isInteger() ? value : holdsOf(value);
        if (holds.isUnknown()) return false;
        paths[row] = pathOf(holds.integer() != 0);
        return true;
    };
    state_->evaluate(fields, paths, fromProgram,
                     [&](std::size_t row) { paths[row] = pathOf(state_->expression.holds()); });
}

void ColumnExpression::compute(Fields fields, std::span<RowPath> paths, TextColumn& out,
                               ByteArena& arena, std::size_t bytesMax)
{
    out.resize(paths.size());
    std::size_t bytes = 0;
    const auto store = [&](std::size_t row, BytesView text) {
        bytes += text.size();
        if (bytes <= bytesMax) [[likely]]
            return storeText(text, arena);
        std::ranges::replace(paths.subspan(row), RowPath::kFast, RowPath::kSlow);
        return kNullText;
    };
    const auto fromProgram = [&](std::size_t row, SqlValue value) {
        NumberBuffer buffer;
        if (value.isNumber())
            out[row] = arena.store(writeNumber(value, buffer));
        else
            out[row] = value.isText() ? store(row, value.text()) : kNullText;
        return true;
    };
    state_->evaluate(fields, paths, fromProgram, [&](std::size_t row) {
        const FieldText text = state_->expression.text();
        out[row] = text ? store(row, *text) : kNullText;
    });
}

}  // namespace foreshard
