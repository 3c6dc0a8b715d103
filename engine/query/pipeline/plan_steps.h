#pragma once
// The parts of a plan that keep no state: expressions and steps.
#include "engine/query/pipeline/data_type.h"

#include <map>
#include <optional>
#include <variant>

namespace foreshard::sql {

// A typed expression. Calls are made by scalar/functions.h, which inserts the implicit casts.
struct Scalar {
    enum class Kind : std::uint8_t {
        kColumn,
        kLiteral,
        kCall
    };
    Kind kind = Kind::kLiteral;
    DataType type = {};
    std::int64_t cell = kNullCell;  // a column's position, or a literal's value (0 for a text)
    std::string text = {};          // a literal's text, or a call's function
    std::vector<Scalar> arguments = {};

    static Scalar column(std::size_t position, DataType of)
    {
        return {Kind::kColumn, of, static_cast<std::int64_t>(position)};
    }
    friend bool operator==(const Scalar&, const Scalar&) = default;
};

// The call of try_cast(). The value errors of its only argument are tolerated.
inline constexpr std::string_view kTryCall = "$try";

// Windows begin at offsetMs plus a multiple of everyMs. They tumble if everyMs equals sizeMs.
struct WindowSpec {
    std::int64_t sizeMs = 0;   // of a session: the gap
    std::int64_t everyMs = 0;  // 0: sessions
    std::int64_t offsetMs = 0;
    // Windows begin every sizeMs, and one ends after each everyMs within that span.
    bool cumulates = false;
    // A length in months replaces the one in milliseconds, which is then its upper bound.
    std::int64_t sizeMonths = 0;
    std::int64_t everyMonths = 0;
    std::string zone = {};  // on whose clock the bounds are evenly spaced; empty: UTC

    bool followsCalendar() const { return sizeMonths > 0 || !zone.empty(); }
    // About how many windows a row is in.
    std::int64_t overlap() const { return everyMs > 0 ? (sizeMs + everyMs - 1) / everyMs : 1; }
    bool hasFixedSize() const { return everyMs > 0 && !cumulates && !followsCalendar(); }
};

// The options of CREATE TABLE ... WITH, with names in lower case.
using Options = std::map<std::string, std::string>;

struct FilterStep {
    Scalar condition;
};
struct ProjectStep {
    std::vector<Scalar> columns;
};
// Repeats a row for each element of an array, and appends the element as JSON.
struct UnnestStep {
    Scalar array;
    bool outer = false;    // a row without elements is kept, with NULL
    bool ordinal = false;  // also appends the element's number, from 1
};
// Repeats a row for each of its windows, and appends their start and end. Not for sessions.
struct WindowStep {
    std::size_t timeColumn = 0;
    WindowSpec window;
};
// Appends the time of arrival at the edge. Only in a StageInput without retractions.
struct ArrivalStep {};
// Appends the columns of each matching row of an external table. Only in a StageInput, so that the
// buffer box logs the values.
struct LookupStep {
    std::string table;
    Options options;
    Fields columns;
    ColumnList keyColumns;     // of `columns`
    std::vector<Scalar> keys;  // with the types of keyColumns
    bool outer = false;
    std::optional<Scalar> condition = {};  // on the combined row
    // For a RecallOperator: appends the number of the match, from 1. A row without a match and a
    // retraction are kept, with 0.
    bool numbersMatches = false;
};
using Step = std::variant<FilterStep, ProjectStep, UnnestStep, WindowStep, ArrivalStep, LookupStep>;

}  // namespace foreshard::sql
