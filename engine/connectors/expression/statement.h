#pragma once
// An SQL expression as a statement for SQLite: every name of a field becomes a parameter. Fields of
// a file have no types, and SQLite would silently take 'n/a' for 0, or find 200 unlike '200'; so
// what stands beside a name decides as what its field is handed over. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

enum class FieldUse : std::uint8_t {
    kAny,           // it is handed on: a number where that would be written the same, else text
    kNumber,        // it is reckoned with
    kNumberOrText,  // it is compared: 007 is 7, and a text is no number
    kText
};

// Wraps each computed modifier of a date function: NULL for those that use the time zone.
inline constexpr char kZonelessFunction[] = "zoneless";

// For an upper estimate of a result's length: `factor` times the longest field or literal, or
// times all of them together if the expression concatenates.
struct TextGrowth {
    double factor = 1;
    double literalBytes = 0;
    bool concatenates = false;

    double combine(double a, double b) const { return concatenates ? a + b : a < b ? b : a; }
};

struct Statement {
    struct Parameter {
        std::size_t field = 0;
        FieldUse use = FieldUse::kAny;
        bool likeFormer = false;  // ordered against the one before: both are numbers, or neither
        std::string marker = {};  // a text in any case: nullif(total, 'n/a')
        bool castToNumber = false;
    };
    std::string sql;
    std::vector<std::string> fields;  // each once
    std::vector<Parameter> parameters;
    bool meansNull = false;  // it has words that give NULL on purpose
    TextGrowth growth = {};
};

// kInvalid: "likely cause: next step".
Result<Statement> statementOf(BytesView expression);

// How an expression needs the event time.
enum class TimeForm : std::uint8_t {
    kMillis,  // since 1970
    kIso      // as SQLite's date functions read it
};

// The field name that stands for a form of the time field.
std::string timeAlias(const std::string& field, TimeForm form);

// Rewrites the expression so that `field` is a timestamp where it is compared with a written time
// or passed to a date function. `millisOf` parses a written time. Other uses stay as they are.
using TimeLiteralReader = std::function<std::optional<std::int64_t>(BytesView)>;
std::string withTimestamps(BytesView expression, const std::string& field,
                           const TimeLiteralReader& millisOf);

// The same for expressions that differ only in spacing, letter case or the quoting of names.
std::string normalFormOf(BytesView expression);

// Whether a function of SQLite may be used: it depends on its arguments alone.
bool isAllowedFunction(BytesView name);

}  // namespace foreshard
