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
            return "time is not a time";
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
            return "text stands behind a closing quote";
        case RejectReason::kQuoteHoldsRows:
            return "quoted field holds whole rows";
        case RejectReason::kNulByte:
            return "line holds NUL bytes";
        case RejectReason::kBlankLine:
            return "line is blank";
        case RejectReason::kContinuation:
            return "indented line does not match the pattern";
        case RejectReason::kKeyNotPlain:
            return "key is no text and no number";
        case RejectReason::kFieldTwice:
            return "a field that is asked for stands twice";
        case RejectReason::kValueMissing:
            return "value field is missing";
        case RejectReason::kValueInexact:
            return "integer beyond 2^53 cannot be held exactly";
        case RejectReason::kValueTooLarge:
            return "value is beyond the largest number";
        case RejectReason::kGrownLine:
            return "goes on with a line that was counted before it was complete";
        case RejectReason::kFiltered:
            return "left out by --where";
        case RejectReason::kMixedTypes:
            return "an expression reckons with a field that is no number";
        case RejectReason::kNoValue:
            return "an expression has no value, as after a division by zero";
        case RejectReason::kExpressionFailed:
            return "an expression failed: an overflow, too long a text, or no JSON";
        case RejectReason::kComment:
            return "line is a comment";
        case RejectReason::kTornRow:
            return "row was not finished when its file was given up";
        case RejectReason::kTombstone:
            return "message has no value";
        case RejectReason::kLostInput:
            return "input was gone or damaged before it was read";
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
                                          "lost-input"};
    static_assert(kWords.size() == kRejectReasonCount);
    return kWords.at(static_cast<std::size_t>(reason));
}

}  // namespace foreshard
