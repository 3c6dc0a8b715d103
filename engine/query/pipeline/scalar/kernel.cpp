#include "engine/query/pipeline/scalar/kernel.h"

#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/sql_state.h"

namespace foreshard::sql {

std::int64_t KernelCall::fail(std::string_view problem, BytesView value, SqlState state)
{
    constexpr std::size_t kQuotedBytesMax = 60;
    std::string message;
    if (context.errors.count == 0) {
        const std::string_view name = function.substr(function.starts_with('$') ? 1 : 0);
        message.append(name[0] >= 'a' && name[0] <= 'z' ? "" : "operator ");
        message.append(name).append(": ");
        if (!isNull(value)) message += "'" + readable(value, kQuotedBytesMax) + "' ";
        message += problem;
    }
    context.errors.add(message, state);
    scratch.clear();
    return kNullCell;
}

BytesView KernelCall::failText(std::string_view problem, BytesView value, SqlState state)
{
    fail(problem, value, state);
    return kNullText;
}

std::int64_t KernelCall::overflow()
{
    return fail("the result is out of range", kNullText, SqlState::kOutOfRange);
}

std::int64_t KernelCall::divisionByZero()
{
    return fail("division by zero", kNullText, SqlState::kDivisionByZero);
}

BytesView KernelCall::tooLong() { return failText("the text would grow by more than 1 MiB"); }

std::vector<std::uint8_t> KernelCall::nullRows() const
{
    std::vector<std::uint8_t> nulls;
    for (const Operand operand : in) {
        if (operand.isConstant() && !operand.isNullAt(0)) continue;
        for (std::size_t i = 0, end = rows; i < end; ++i) {
            if (!operand.isNullAt(i)) continue;
            nulls.resize(end);
            nulls[i] = 1;
        }
    }
    return nulls;
}

SqlState stateOfInvalid(DataType type)
{
    return type.isTemporal() ? SqlState::kInvalidTime : SqlState::kInvalidText;
}

Column columnOfSize(DataType type, std::size_t rows)
{
    Column column{type};
    type.isText() ? column.texts.resize(rows) : column.cells.resize(rows);
    return column;
}

}  // namespace foreshard::sql
