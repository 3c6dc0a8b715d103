#pragma once
// Compares what two parsers made of the same input.
#include "engine/connectors/format/parsed_batch.h"

#include <bit>
#include <cmath>
#include <string>

namespace foreshard::test {

inline bool sameRecord(const RecordView& a, const RecordView& b)
{
    const bool sameValue =
        std::bit_cast<std::uint64_t>(a.value) == std::bit_cast<std::uint64_t>(b.value)
        || (std::isnan(a.value) && std::isnan(b.value));
    return a.offset == b.offset && a.kind == b.kind && a.reason == b.reason && sameValue
           && a.eventTimeMs == b.eventTimeMs && a.streamTimeMs == b.streamTimeMs
           && a.source == b.source && a.moreValues == b.moreValues && a.type == b.type
           && a.key == b.key && a.raw == b.raw;
}

// Empty when records, lines and counts are the same.
inline std::string differenceOf(const ParsedBatch& a, const ParsedBatch& b)
{
    for (std::size_t row = 0; row < std::min(a.records.size(), b.records.size()); ++row)
        if (!sameRecord(a.records[row], b.records[row]))
            return "record " + std::to_string(row) + ": " + Bytes(a.records.raw[row]);
    if (a.records.size() != b.records.size()) return "the number of records";
    if (a.lines != b.lines) return "the lines";
    const bool sameCounts = a.rejected == b.rejected && a.byReason == b.byReason
                            && a.rejectedLines == b.rejectedLines && a.blankLines == b.blankLines
                            && a.filtered == b.filtered && a.invalidUtf8 == b.invalidUtf8
                            && a.timesUnreadable == b.timesUnreadable;
    return sameCounts ? "" : "the counts";
}

}  // namespace foreshard::test
