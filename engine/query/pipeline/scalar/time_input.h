#pragma once
// Reads dates and times as PostgreSQL does with the DateStyle ISO, MDY.
#include "engine/common/base/bytes.h"
#include "engine/common/model/job/time_zone.h"
#include "engine/query/pipeline/data_type.h"

#include <optional>

namespace foreshard::sql {

constexpr bool isDateOrTime(DataType type)
{
    return type.isTemporal() && type.kind != TypeKind::kInterval;
}

// An instant without an offset is in `zone`, and the other types ignore an offset. Also takes the
// forms of readTime(). Nothing: the text is no such value in the years 1 to 9999.
// REQUIRES: isDateOrTime(type).
std::optional<std::int64_t> timeOfInput(BytesView text, DataType type, const TimeZone& zone);

// As in PostgreSQL, a repeated reading of the clock is the later instant.
std::int64_t laterInstantOf(const TimeZone& zone, std::int64_t localMs);

}  // namespace foreshard::sql
