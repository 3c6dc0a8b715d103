#pragma once
// DebeziumValues turns the values of one block's events into the texts that a CellReader reads.
// The encodings are in docs/appendix/connectors/changelogs.md. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/query/pipeline/steps/message_key.h"
#include "engine/query/pipeline/steps/table_texts.h"

namespace foreshard::sql {

class DebeziumValues {
public:
    // `choosesUnits`: the table has no time format of its own.
    DebeziumValues(const Fields& columns, bool choosesUnits, ByteArena& arena, TableTexts& out);

    // Appends a cell for the newest row of `out`. The value's text must outlive the block. Returns
    // false for NaN and infinity, which become NULL.
    bool append(std::size_t column, const MessageKey::Part& value);
    // Converts the timestamps that have no schema, with one unit for each column. Returns a letter
    // for each column: m, u or n if its values chose the unit, and otherwise a dash. Rejects
    // the decimals that would be rounded, in the columns with kKeepsAllPlaces.
    Bytes finish(const std::vector<std::uint8_t>& timeDigits);

private:
    struct TimeCount {
        std::size_t row = 0;
        std::int64_t count = 0;
    };

    BytesView decode(std::size_t column, const MessageKey::Part& value);
    BytesView decodeNumber(std::size_t column, BytesView text);
    BytesView decodeAs(const ConnectType& type, BytesView text);
    void rejectRoundedNumbers(std::size_t column);
    char convertTimes(std::size_t column, std::uint8_t digits);

    const Fields& columns_;
    bool choosesUnits_;
    ByteArena& arena_;
    TableTexts& out_;
    std::vector<std::vector<TimeCount>> counts_;  // by column
};

}  // namespace foreshard::sql
