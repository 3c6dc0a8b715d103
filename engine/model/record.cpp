#include "engine/model/record.h"

#include <array>

namespace foreshard {

const char* rejectReasonText(RejectReason reason)
{
    switch (reason) {
        case RejectReason::kNone:
            return "accepted";
        case RejectReason::kTooFewFields:
            return "too few fields";
        case RejectReason::kValueNotANumber:
            return "value is not a number";
        case RejectReason::kTimeNotATime:
            return "time cannot be parsed";
        case RejectReason::kKeyMissing:
            return "key field is missing";
        case RejectReason::kKeyNotUtf8:
            return "key is not valid UTF-8";
        case RejectReason::kTooLong:
            return "record is longer than the limit";
        case RejectReason::kUnclosedQuote:
            return "quoted field does not close within the record limit";
        case RejectReason::kNotJson:
            return "not a JSON object";
        case RejectReason::kPatternMismatch:
            return "line does not match the pattern";
        case RejectReason::kTooManyFields:
            return "more fields than columns";
        case RejectReason::kTextBehindQuote:
            return "text follows a closing quote";
        case RejectReason::kQuoteHoldsRows:
            return "quoted field contains whole rows";
        case RejectReason::kNulByte:
            return "line contains NUL bytes";
        case RejectReason::kBlankLine:
            return "line is blank";
        case RejectReason::kContinuation:
            return "indented line does not match the pattern";
        case RejectReason::kKeyNotPlain:
            return "key is neither text nor a number";
        case RejectReason::kFieldTwice:
            return "a required field appears twice";
        case RejectReason::kValueMissing:
            return "value field is missing";
        case RejectReason::kValueInexact:
            return "integer above 2^53 cannot be represented exactly";
        case RejectReason::kValueTooLarge:
            return "value exceeds the largest number";
        case RejectReason::kGrownLine:
            return "continues a line that was processed before it was complete";
        case RejectReason::kFiltered:
            return "filtered out by --where";
        case RejectReason::kMixedTypes:
            return "a field used in arithmetic is not numeric";
        case RejectReason::kNoValue:
            return "an expression is null, e.g. after a division by zero";
        case RejectReason::kExpressionFailed:
            return "an expression failed: overflow, text too long, or invalid JSON";
        case RejectReason::kComment:
            return "line is a comment";
        case RejectReason::kTornRow:
            return "row was incomplete when its file was closed";
        case RejectReason::kTombstone:
            return "message has no value";
        case RejectReason::kLostInput:
            return "input was deleted or damaged before it was read";
        case RejectReason::kFutureTime:
            return "time is too far in the future";
        case RejectReason::kColumnType:
            return "a value does not fit the type of its column";
        case RejectReason::kColumnNull:
            return "a NOT NULL column has no value";
        case RejectReason::kInvalidChange:
            return "change event cannot be applied";
        case RejectReason::kUndecodable:
            return "message cannot be decoded with its schema";
    }
    return "unknown reason";
}

const char* rejectReasonName(RejectReason reason)
{
    static constexpr std::array kWords = {"none",
                                          "too-few-fields",
                                          "value-not-a-number",
                                          "time-not-a-time",
                                          "key-missing",
                                          "key-not-utf8",
                                          "too-long",
                                          "unclosed-quote",
                                          "not-json",
                                          "pattern-mismatch",
                                          "too-many-fields",
                                          "text-behind-quote",
                                          "quote-holds-rows",
                                          "nul-byte",
                                          "blank-line",
                                          "continuation",
                                          "key-not-plain",
                                          "field-twice",
                                          "value-missing",
                                          "value-inexact",
                                          "value-too-large",
                                          "grown-line",
                                          "filtered",
                                          "mixed-types",
                                          "no-value",
                                          "expression-failed",
                                          "comment",
                                          "torn-row",
                                          "tombstone",
                                          "lost-input",
                                          "future-time",
                                          "column-type",
                                          "column-null",
                                          "invalid-change",
                                          "undecodable"};
    static_assert(kWords.size() == kRejectReasonCount);
    return kWords.at(static_cast<std::size_t>(reason));
}

}  // namespace foreshard
