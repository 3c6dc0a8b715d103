#pragma once
// TimeFormat writes and reads times by a pattern of PostgreSQL (YYYY-MM-DD HH24:MI) or of Java
// (yyyy-MM-dd HH:mm), in English.
#include "engine/common/base/result.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/scalar/time_fields.h"

namespace foreshard::sql {

class TimeFormat {
public:
    struct Part {
        enum class Style : std::uint8_t {
            kLiteral,
            kNumber,
            kLastDigits,  // as many as `text` has characters
            kRoman,
            kOrdinalSuffix,  // of the number before it
            kName,
            kShortName,
            kOffset  // from UTC; `text` is the form of a zero offset
        };
        Style style = Style::kLiteral;
        TimeField field = TimeField::kYear;
        std::size_t width = 0;
        std::string text = {};
        unicode::LetterCase letters = unicode::LetterCase::kTitle;
    };

    // With this prefix, ofEither() reads texts as PostgreSQL does: separators need not match, and
    // the text may be shorter or longer than the pattern.
    static constexpr BytesView kLenientPrefix = "PG:";

    static Result<TimeFormat> ofPostgres(BytesView pattern);
    static Result<TimeFormat> ofJava(BytesView pattern);
    // For functions that both PostgreSQL and Flink have.
    static Result<TimeFormat> ofEither(BytesView pattern);

    // The text changes only at multiples of this many milliseconds.
    std::int64_t resolution() const;
    // Without `zoneName`, TZ is written as an offset.
    void append(Bytes& out, std::int64_t ms, std::int64_t micros, std::int64_t offsetMs = 0,
                std::optional<BytesView> zoneName = {}) const;
    struct Interval {
        std::int64_t months = 0;
        std::int64_t days = 0;
        std::int64_t micros = 0;
    };
    bool fitsIntervals() const;
    // REQUIRES: fitsIntervals().
    void appendInterval(Bytes& out, Interval interval) const;
    bool hasOffset() const;
    // False if the pattern has quarters or other parts that are only written, or mixes calendars.
    bool canParse() const;
    // In microseconds.
    std::optional<std::int64_t> parse(BytesView text) const;

private:
    void addLiteral(BytesView text);

    std::vector<Part> parts_;
    bool isLenient_ = false;
};

}  // namespace foreshard::sql
