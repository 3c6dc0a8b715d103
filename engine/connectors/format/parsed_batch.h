#pragma once
// Records cut from a source, together with the bytes they point into.
#include "engine/common/base/byte_arena.h"
#include "engine/common/base/bytes.h"
#include "engine/common/base/time.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/record_columns.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

struct InputTrace;

// When the records of a batch were due at their source. For latency only.
struct SourceTiming {
    Instant first;   // the first one; when it was read, if the source has no pace
    Nanos every{0};  // between two of them, about
};

// Local times that the clock shows twice.
struct RepeatedHour {
    // Rows and their RecordView::repeatsAfterMs, until a TimeCheck has chosen their times.
    std::map<std::size_t, std::int32_t> times;
    bool seen = false;
};

struct RejectNotes {
    // Where files are mixed: the origin of the rejected rows from each of these rows on.
    std::map<std::size_t, std::string> origins = {};
    // For some rejected rows of a SQL table: the column, its value and what would help.
    std::map<std::size_t, std::string> details = {};
};

// Move-only; the views in `records` stay valid as long as the batch or what it was moved into.
struct ParsedBatch {
    RecordColumns records;              // by offset; their `raw` joined is the input
    std::vector<BytesView> pieces;      // that input, as it lies in the arena
    std::vector<std::uint64_t> lines;   // per record: the line it starts on, from 1
    std::uint64_t rejected = 0;         // rejected rows; a row over the limit counts once
    std::uint64_t invalidUtf8 = 0;      // accepted records with invalid UTF-8 outside the key
    std::uint64_t rejectedLines = 0;    // of the rejected rows
    std::uint64_t blankLines = 0;       // kept as rejected records, counted only here
    std::uint64_t filtered = 0;         // by --where; likewise
    std::uint64_t timesUnreadable = 0;  // accepted records
    std::array<std::uint64_t, kRejectReasonCount> byReason{};  // adds up to `rejected`
    std::string absentField;  // asked for, and in no record so far; empty: there is none
    std::string origin;       // the file or partition that `lines` count in; empty: the only one
    ByteArena arena;

    std::uint64_t slowRows = 0;                              // that the row parser has read
    std::vector<std::shared_ptr<const void>> borrowed = {};  // other owners of the records' bytes
    // See SourceHelp::deferBytesMin. Until readFields() has run these steps, only offsets, raw
    // bytes, lines and the reasons that cutting found are there.
    std::vector<std::function<void(ParsedBatch&)>> deferred = {};
    RepeatedHour repeated = {};
    RejectNotes rejects = {};
    std::uint64_t letBytes = 0;  // that lets add to the records, if that can be much: let_budget.h
    // See source/shares/input_trace.h. Whoever adds, removes or changes rows must reset it.
    std::shared_ptr<InputTrace> trace = {};

    const std::string& originOf(std::size_t rejectedRow) const
    {
        const auto found = rejects.origins.upper_bound(rejectedRow);
        return found == rejects.origins.begin() ? origin : std::prev(found)->second;
    }

    // Any thread, also while the source reads on.
    void readFields()
    {
        for (const auto& step : std::exchange(deferred, {}))
            step(*this);
    }
};

}  // namespace foreshard
