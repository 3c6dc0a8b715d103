#pragma once
// Numbers, times and missing values as a dialect writes them. A zone's rules are read from the
// system's database when it is made; after that it is pure, and for any number of threads.
#include "engine/connectors/expression/statement.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/parsed_batch.h"

#include <memory>
#include <optional>

namespace foreshard {

class FieldForms {
public:
    // kInvalid: a time format, zone or year.
    static Result<FieldForms> of(const Dialect& dialect);

    bool isNull(BytesView text) const;
    bool hasNullWords() const { return !dialect_.nulls.empty(); }
    bool hasPlainTimes() const { return zone_ == nullptr; }
    bool hasPlainNumbers() const { return dialect_.hasPlainNumbers(); }
    // "1.234,5" as "1234.5"; nothing when it is no number of this dialect.
    std::optional<BytesView> plainNumber(BytesView text, ByteArena& arena) const;
    // Milliseconds since 1970. A local time that occurs twice is the earlier one; one that is
    // skipped is read as if the clocks had not been set yet.
    std::optional<std::int64_t> time(BytesView text) const;
    // The 0 to 999 microseconds that time() and timeOfLiteral() cut off.
    std::int64_t microsOfTime(BytesView text) const;
    // See RecordView::repeatsAfterMs. `ms` is time(text). `plainMinute` remembers the last minute
    // that is not repeated, which saves most lookups.
    std::int32_t repeatsAfter(BytesView text, std::int64_t ms, std::int64_t& plainMinute) const;
    // Of a time in an expression: ISO 8601 in the dialect's zone, or as the dialect writes it.
    std::optional<std::int64_t> timeOfLiteral(BytesView text) const;
    // Replaces a written time with another form of it. False: the text is not a time.
    bool convertTime(BytesView& text, TimeForm form, ByteArena& arena) const;

private:
    struct Zone;
    // The time is a reading of the dialect's clock, not an instant.
    bool isLocal(BytesView text) const;
    std::optional<std::int64_t> timeAs(const std::string& format, BytesView text,
                                       std::int64_t* micros = nullptr) const;

    Dialect dialect_;
    std::shared_ptr<const Zone> zone_;  // null: usual times, in UTC
};

}  // namespace foreshard
