#pragma once
// One item of the stream, as the edge sees it and as a frame carries it.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/model/job/event_time.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class RecordKind : std::uint8_t {
    kData = 0,      // goes through the operator
    kHeader = 1,    // the header line of a CSV file: kept for rebuild, never applied
    kRejected = 2,  // unusable row: kept for rebuild with its reason, never applied
};

enum class RejectReason : std::uint8_t {
    kNone = 0,
    kTooFewFields,
    kValueNotANumber,
    kTimeNotATime,
    kKeyMissing,
    kKeyNotUtf8,
    kTooLong,  // over the record limit; stored in pieces of the limit's size
    kUnclosedQuote,
    kNotJson,
    kPatternMismatch,
    kTooManyFields,
    kTextBehindQuote,
    kQuoteHoldsRows,
    kNulByte,
    kBlankLine,     // no row at all; counted apart
    kContinuation,  // begins with a blank and does not match the pattern: a stack trace's line
    kKeyNotPlain,   // true, false, an object or an array
    kFieldTwice,
    kValueMissing,
    kValueInexact,  // an integer that a double cannot hold
    kValueTooLarge,
    kGrownLine,   // the rest of a line that was counted as complete at the end of the source
    kFiltered,    // by --where; counted apart
    kMixedTypes,  // an expression reckons with a field that holds text
    kNoValue,     // an expression makes NULL of fields that are all there
    kExpressionFailed,
    kComment,    // counted with the blank lines
    kTornRow,    // without an end, in a file that was cut or replaced
    kTombstone,  // a broker's message without a value; counted with the blank lines
    kLostInput,  // no row of the source, but a note: what could not be read any more
    kFutureTime,  // see source/time_check.h
    kColumnType,
    kColumnNull,
    kInvalidChange,
    kUndecodable,
    kWrongPartition,  // see edge/placement_check.h
};
inline constexpr int kRejectReasonCount = 36;

// There is nothing to read in such a row.
constexpr bool isEmpty(RejectReason reason)
{
    return reason == RejectReason::kBlankLine || reason == RejectReason::kComment
           || reason == RejectReason::kTombstone;
}

// Something is wrong with such a row: it was not just left out.
constexpr bool isFault(RejectReason reason)
{
    return reason != RejectReason::kNone && !isEmpty(reason) && reason != RejectReason::kFiltered;
}

// A sentence for people, e.g. "value is not a number".
const char* rejectReasonText(RejectReason reason);
// A word for programs, e.g. "value-not-a-number".
const char* rejectReasonName(RejectReason reason);

// Views into a buffer that the holder keeps alive.
struct RecordView {
    Offset offset = 0;
    RecordKind kind = RecordKind::kData;
    RejectReason reason = RejectReason::kNone;
    std::int64_t eventTimeMs = 0;  // 0 when the stream has no time field
    double value = 0;      // of the first number that the operator asks for; NaN: it has none
    BytesView moreValues;  // the others, and texts: model/more_values.h
    BytesView type;        // empty when the stream has no type field; at most 255 bytes
    BytesView key;
    BytesView raw;  // verbatim, with its line end
    // With this record, where an operator goes by event time. A source says how far the record may
    // bring it; the edge sees to it that it never falls.
    std::int64_t streamTimeMs = kNoTime;
    std::uint8_t source = 0;  // of several, by StreamSchema::sources
    // Numbers that have a short decimal form are summed as decimals (model/decimal.h). False for
    // records of format 2 frames, so that a replay repeats their sums of doubles.
    bool decimals = true;
    // Set by the parser for a local time that the clock shows again after this span. Not stored.
    std::int32_t repeatsAfterMs = 0;
};

// How far a source has been consumed; rides in the buffer box, so it is as durable as the records.
struct SourcePosition {
    std::uint64_t byte = 0;  // next byte to read
    std::uint64_t line = 0;  // lines consumed, for messages
    Offset nextOffset = 0;   // offset the next record will get
    std::uint64_t hash = 0;  // SourceFingerprint::hash() of the bytes in front; 0: not known
    Bytes cursor = {};       // what else a source must know to go on; only that source reads it
    // The edge's notes: the latest event time, and the stream time.
    std::int64_t latestMs = kNoTime;
    std::int64_t streamTimeMs = kNoTime;
    // Of a pipeline: edge/stages/stage_progress.h. Stored next to the cursor, in format 3 only.
    Bytes stageProgress = {};

    friend bool operator==(const SourcePosition&, const SourcePosition&) = default;
};

// One of several sources of a stream. What is empty is as the StreamSchema says.
struct NamedSource {
    std::string name;
    std::string uri;
    std::vector<std::string> options =
        {};  // "key=customer", "where=total > 0": see schemaOfSource()

    friend bool operator==(const NamedSource&, const NamedSource&) = default;
};

// An operator as it was asked for: see model/job.h.
struct OperatorText {
    std::string text;  // "daily=window:tumbling?size=1d"
    // Of a user's own: the script or the plug-in's SHA-256, and the fields that it asks for.
    std::string code = {};
    std::vector<std::string> numbers = {};
    std::vector<std::string> texts = {};

    friend bool operator==(const OperatorText&, const OperatorText&) = default;
};

// What fields a record has and where they are; written once into the data directory.
struct StreamSchema {
    std::string source;   // the URI as given: csv:FILE, jsonl:FILE, lines:FILE, -, synth:NAME?...
    std::string pattern;  // lines: RE2 with named groups
    std::string keyField;
    std::string timeField;
    std::string typeField;
    std::string valueField;
    std::uint64_t recordBytesMax = 1U << 20U;
    std::string aggregates = {};  // what is kept of a key; empty: count, sum, min, max of the value
    std::string where = {};       // an SQL expression; empty: every row counts
    std::vector<std::string> lets = {};        // NAME=EXPRESSION, each may use those before it
    std::vector<OperatorText> operators = {};  // empty: aggregate
    std::vector<NamedSource> sources = {};  // empty, or two and more; `source` is the first one's
    std::vector<std::string> dialect = {};  // "delimiter=;": see source/dialect.h

    friend bool operator==(const StreamSchema&, const StreamSchema&) = default;
};

}  // namespace foreshard
