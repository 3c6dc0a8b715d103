#pragma once
// What an operator knows of a key, as a row of named, typed columns: results and outputs are made
// of these, whatever the operator is.
#include "engine/common/base/bytes.h"
#include "engine/common/base/names.h"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

struct Number {
    double value = 0;
    bool rounded = false;  // the nearest that a double can hold, not the exact one
};

struct EventTime {
    std::int64_t ms = 0;  // since 1970, UTC
    std::int64_t micros = 0;  // 0 to 999, after `ms`
};

// A BIGINT or DECIMAL: digits / 10^scale.
struct ExactNumber {
    static constexpr std::uint8_t kScaleMax = 18;

    std::int64_t digits = 0;
    std::uint8_t scale = 0;

    double toDouble() const
    {
        double divisor = 1;
        for (std::uint8_t i = 0; i < scale; ++i)
            divisor *= 10;
        return static_cast<double>(digits) / divisor;
    }
};

struct Boolean {
    bool value = false;
};

// Valid JSON, which JSON output embeds without quotes.
struct JsonText {
    BytesView text;
};

// A decimal that does not fit an ExactNumber, written without an exponent.
struct LongNumber {
    BytesView text;
};

// Text lives as long as what it was read from. Only pipelines produce the last four.
using Cell = std::variant<std::monostate, std::uint64_t, Number, BytesView, EventTime, ExactNumber,
                          Boolean, JsonText, LongNumber>;

enum class RowKind : std::uint8_t {
    kUpdate = 0,  // of a result that is never complete
    kEarly,       // of a window that is still open
    kFinal,       // never changes again; the engine keeps it for results
    kLate,        // no cells: the record came behind the watermark
    kDropped      // no cells: the record is a duplicate; counted, not put out
};
template <>
inline constexpr std::array kNames<RowKind> = {"update", "early", "final", "late", "dropped"};

struct RowMark {
    RowKind kind = RowKind::kUpdate;
    std::int64_t keptUntilMs = 0;  // of a final row, in stream time
    std::uint8_t member = 0;       // which of the stream's operators made it
};

// Takes the rows that an operator puts out. The engine knows which key and record they belong to.
class Emitter {
public:
    virtual ~Emitter() = default;
    // A row for the sink.
    virtual void emit(const std::vector<Cell>& row) = 0;
    // A row of an operator that goes by event time, to be counted and kept.
    virtual void put(const RowMark&, const std::vector<Cell>&) {}
    // False: there is no sink, and emit() need not be called.
    virtual bool listens() const { return true; }
};

}  // namespace foreshard
