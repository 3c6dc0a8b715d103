#pragma once
// Conversion between 64-bit cells and text.
#include "engine/common/base/bytes.h"
#include "engine/query/pipeline/data_type.h"

#include <optional>

namespace foreshard::sql {

// Nothing: the text is not a value of this type. REQUIRES, of both: !type.isText().
std::optional<std::int64_t> parseCell(BytesView text, DataType type);
void appendCellText(Bytes& out, std::int64_t cell, DataType type);

struct CalendarSpan {
    std::int64_t months = 0;
    std::int64_t ms = 0;
    std::int64_t micros = 0;  // the same span as `ms`, more precisely; only of a parsed one
    std::int64_t days = 0;    // those of `micros` that were written as days or weeks

    std::int64_t clockMicros() const { return micros - days * 86'400'000'000; }
};
// "1 year 2 months", "90s", "1 day 02:30:00". An INTERVAL is a span without months.
std::optional<CalendarSpan> parseCalendarSpan(BytesView text);

// "2015-05-17T10:05:03.000Z", with six places if needed. A local time has no Z.
Bytes isoTimestamp(std::int64_t cell, DataType type);

// "DECIMAL(18, 2)"
std::string typeText(DataType type);

}  // namespace foreshard::sql
