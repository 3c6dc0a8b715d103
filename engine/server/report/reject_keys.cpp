#include "engine/server/report/reject_keys.h"

#include <array>

namespace foreshard {
namespace {

// In the order of RejectReason.
constexpr std::array kRejectKeys = {
    "accepted",
    "too few fields",
    "value is not a number",
    "time is not a time",
    "key field is missing",
    "key is not valid UTF-8",
    "record is longer than the limit",
    "quoted field does not close within the record limit",
    "not a JSON object",
    "line does not match the pattern",
    "more fields than columns",
    "text stands behind a closing quote",
    "quoted field holds whole rows",
    "line holds NUL bytes",
    "line is blank",
    "indented line does not match the pattern",
    "key is no text and no number",
    "a field that is asked for stands twice",
    "value field is missing",
    "integer beyond 2^53 cannot be held exactly",
    "value is beyond the largest number",
    "goes on with a line that was counted before it was complete",
    "left out by --where",
    "an expression reckons with a field that is no number",
    "an expression has no value, as after a division by zero",
    "an expression failed: an overflow, too long a text, or no JSON",
    "line is a comment",
    "row was not finished when its file was given up",
    "message has no value",
    "input was gone or damaged before it was read",
    "time is too far in the future",
    "a value does not fit the type of its column",
    "a NOT NULL column has no value",
    "change event cannot be applied",
    "message cannot be decoded with its schema",
    "partitioned-by value belongs to another partition"};
static_assert(kRejectKeys.size() == kRejectReasonCount);

}  // namespace

const char* rejectReasonKey(RejectReason reason)
{
    const auto index = static_cast<std::size_t>(reason);
    return index < kRejectKeys.size() ? kRejectKeys[index] : "unknown reason";
}

}  // namespace foreshard
