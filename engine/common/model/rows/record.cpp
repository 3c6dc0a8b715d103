#include "engine/common/model/rows/record.h"

#include <array>

namespace foreshard {
namespace {

struct RejectWords {
    const char* name;
    const char* text;
};

// In the order of RejectReason.
constexpr auto kRejectWords = std::to_array<RejectWords>({
    {"none", "accepted"},
    {"too-few-fields", "too few fields"},
    {"value-not-a-number", "value is not a number"},
    {"time-not-a-time", "time cannot be parsed"},
    {"key-missing", "key field is missing"},
    {"key-not-utf8", "key is not valid UTF-8"},
    {"too-long", "record is longer than the limit"},
    {"unclosed-quote", "quoted field does not close within the record limit"},
    {"not-json", "not a JSON object"},
    {"pattern-mismatch", "line does not match the pattern"},
    {"too-many-fields", "more fields than columns"},
    {"text-behind-quote", "text follows a closing quote"},
    {"quote-holds-rows", "quoted field contains whole rows"},
    {"nul-byte", "line contains NUL bytes"},
    {"blank-line", "line is blank"},
    {"continuation", "indented line does not match the pattern"},
    {"key-not-plain", "key is neither text nor a number"},
    {"field-twice", "a required field appears twice"},
    {"value-missing", "value field is missing"},
    {"value-inexact", "integer above 2^53 cannot be represented exactly"},
    {"value-too-large", "value exceeds the largest number"},
    {"grown-line", "continues a line that was processed before it was complete"},
    {"filtered", "filtered out by --where"},
    {"mixed-types", "a field used in arithmetic is not numeric"},
    {"no-value", "an expression is null, e.g. after a division by zero"},
    {"expression-failed", "an expression failed: overflow, text too long, or invalid JSON"},
    {"comment", "line is a comment"},
    {"torn-row", "row was incomplete when its file was closed"},
    {"tombstone", "message has no value"},
    {"lost-input", "input was deleted or damaged before it was read"},
    {"future-time", "time is too far in the future"},
    {"column-type", "a value does not fit the type of its column"},
    {"column-null", "a NOT NULL column has no value"},
    {"invalid-change", "change event cannot be applied"},
    {"undecodable", "message cannot be decoded with its schema"},
    {"wrong-partition",
     "partitioned-by value belongs to another partition: correct the producer, or create a new "
     "cluster with another partitioner or without partitioned-by"},
});
static_assert(kRejectWords.size() == kRejectReasonCount);

}  // namespace

const char* rejectReasonText(RejectReason reason)
{
    const auto index = static_cast<std::size_t>(reason);
    return index < kRejectWords.size() ? kRejectWords[index].text : "unknown reason";
}

const char* rejectReasonName(RejectReason reason)
{
    return kRejectWords.at(static_cast<std::size_t>(reason)).name;
}

}  // namespace foreshard
