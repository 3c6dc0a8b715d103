#include "engine/query/pipeline/steps/failed_rows.h"

#include "engine/connectors/format/readable.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <utility>

namespace foreshard::sql {
namespace {

class ErrorSearch {
public:
    ErrorSearch(const RowBatch& rows, const ColumnList& columns, const Recompute& compute,
                ValueContext& context)
        : rows_(rows), columns_(columns), compute_(compute), context_(context)
    {
    }

    // Returns how many errors it has traced to their rows.
    std::uint64_t search(RowList part)
    {
        if (part.empty() || isSatisfied()) return 0;
        const ValueErrors errors = errorsOf(part);
        if (errors.count == 0) return 0;
        if (part.size() > 1) {
            const std::uint64_t first = search(part.first(part.size() / 2));
            return first + search(part.subspan(part.size() / 2));
        }
        const std::uint32_t row = part.front();
        std::string text = errors.first;
        if (!columns_.empty()) text += ", in the row " + failedRowText(rows_, columns_, row);
        context_.failures.push_back(
            failureOf(std::move(text), errors.state, rows_.retracts[row] != 0));
        context_.failures.back().slot = rows_.slots[row];
        ++found_;
        return errors.count;
    }

    std::size_t found() const { return found_; }
    bool isSatisfied() const
    {
        return context_.tracking == FailureTracking::kFirstRows && found_ == Failure::kDescribedMax;
    }

    ValueErrors errorsOf(RowList part) const
    {
        RowBatch some;
        for (const Column& column : rows_.columns)
            some.columns.push_back({column.type});
        for (const std::size_t i : columns_)
            some.columns[i].append(rows_.columns[i], part);
        some.endRows(rows_, part);
        ValueContext scratch;
        compute_(some, scratch);
        return scratch.errors;
    }

private:
    const RowBatch& rows_;
    const ColumnList& columns_;
    const Recompute& compute_;
    ValueContext& context_;
    std::size_t found_ = 0;
};

}  // namespace

void traceErrors(const RowBatch& rows, const ColumnList& columns, const Recompute& compute,
                 ValueContext& context)
{
    FS_CHECK(hasUntracedErrors(context));
    ErrorSearch errors(rows, columns, compute, context);
    std::vector<std::uint32_t> onTime = allRows(rows.size());
    if (std::erase_if(onTime, [&](std::uint32_t row) { return rows.slots[row] == kLateSlot; }) > 0)
        context.errors = onTime.empty() ? ValueErrors{} : errors.errorsOf(onTime);
    if (context.errors.count == 0) return;
    const std::uint64_t traced = errors.search(onTime);
    // A function that has run out of time may succeed when it is repeated.
    if (errors.found() == 0) return raiseUntracedErrors(context, rows.slots[0]);
    const std::uint64_t all = std::exchange(context.errors, {}).count;
    // Assumes that the other rows have as many errors each.
    if (errors.isSatisfied() && all > traced)
        context.failures.back().rows += (all - traced) * errors.found() / traced;
}

void raiseUntracedErrors(ValueContext& context, std::uint32_t slot)
{
    if (!hasUntracedErrors(context)) return;
    context.failures.push_back(failureOf(std::exchange(context.errors, {})));
    context.failures.back().slot = slot;
}

std::string failedRowText(const RowBatch& rows, const ColumnList& columns, std::size_t row)
{
    constexpr std::size_t kValueBytesMax = 40;
    constexpr std::size_t kRowBytesMax = 200;
    std::string text = "(";
    Bytes value;
    for (const std::size_t& place : columns) {
        if (&place != columns.data()) text += ", ";
        if (text.size() > kRowBytesMax) return text + "...)";
        const Column& column = rows.columns[place];
        value = column.isNullAt(row) ? "NULL" : "";
        if (!column.isNullAt(row)) appendValueText(value, Operand::of(column), row);
        text += readable(value, kValueBytesMax);
    }
    return text + ")";
}

}  // namespace foreshard::sql
