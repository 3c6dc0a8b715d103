#pragma once
// Numbers and times as they stand in records. Pure; independent of locale and time zone settings.
#include "engine/common/base/bytes.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>
#include <optional>

namespace foreshard {

// Of UTF-8 text, at its start.
inline constexpr BytesView kByteOrderMark = "\xEF\xBB\xBF";
BytesView withoutByteOrderMark(BytesView text);
// Without spaces and tabs at both ends.
BytesView trimmed(BytesView text);
// Without "\n" or "\r\n".
BytesView withoutLineEnd(BytesView raw);

// The whole trimmed text as a finite double ("+1", "1e3", ".5"); nothing for NaN, infinity, an
// empty text or one beyond a double's range. What is too small for one is 0.
std::optional<double> parseNumber(BytesView text);

// The same into `value`, as far as it can be held: an integer that a double would round is refused
// with a reason of its own, and so is what is too large.
RejectReason readValue(BytesView text, double& value);

// Milliseconds since 1970 (UTC) from one of
//   seconds, milli-, micro- or nanoseconds since 1970, whole or decimal, told apart by their size
//   (from 1e11, 1e14 and 1e17 on),
//   YYYY-MM-DD[ HH:MM[:SS[.f...]]] with a blank or T between, slashes for the dashes, a comma for
//   the point, and nothing (UTC), Z, UTC, GMT or +hh[[:]mm] behind,
//   YYYYMMDDTHHMMSS[.f...] with the same behind,
//   dd/Mon/yyyy:HH:MM:SS +zzzz (the Apache log's),
//   [Day, ]dd Mon yyyy HH:MM[:SS] and a zone (RFC 2822, HTTP).
// Of ISO 8601 also YYYYMMDD[HHMM[SS[mmm]]], YYYY-Www-D, YYYY-DDD and 24:00; [Zone/Name] behind an
// offset is ignored.
std::optional<std::int64_t> parseEventTime(BytesView text);

// A number of units since 1970, of which `nanosEach` are in one. What is less than a millisecond is
// cut off, as it is of a written time. Nothing: it is no number, or beyond 30,000 years.
std::optional<std::int64_t> epochMillis(BytesView text, std::int64_t nanosEach);
std::optional<std::int64_t> epochMicros(BytesView text, std::int64_t nanosEach);

// The same as parseEventTime(), for who knows the zone of times that name none.
struct WrittenTime {
    std::int64_t ms = 0;
    bool local = false;  // it names no zone, and was read as UTC
    std::int64_t micros = 0;  // 0 to 999, after `ms`
};
std::optional<WrittenTime> readTime(BytesView text);

}  // namespace foreshard
