#include "engine/query/pipeline/scalar/kernel.h"

#include "engine/connectors/format/readable.h"

namespace foreshard::sql {

std::int64_t KernelCall::fail(std::string_view problem, BytesView value)
{
    constexpr std::size_t kQuotedBytesMax = 60;
    std::string message;
    if (context.errors.count == 0) {
        message.append(function[0] >= 'a' && function[0] <= 'z' ? "" : "operator ");
        message.append(function).append(": ");
        if (!isNull(value)) message += "'" + readable(value, kQuotedBytesMax) + "' ";
        message += problem;
    }
    context.errors.add(message);
    scratch.clear();
    return kNullCell;
}

BytesView KernelCall::failText(std::string_view problem, BytesView value)
{
    fail(problem, value);
    return kNullText;
}

std::int64_t KernelCall::overflow() { return fail("the result is out of range"); }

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

Column columnOfSize(DataType type, std::size_t rows)
{
    Column column{type};
    type.isText() ? column.texts.resize(rows) : column.cells.resize(rows);
    return column;
}

}  // namespace foreshard::sql
