#pragma once
// What an operator has made of the stream, as the console asks for it and is told.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/status/operator_figures.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace foreshard::ui {

struct ResultQuestion {
    std::string words = {};           // all of them stand in the key
    std::optional<Offset> asOf = {};  // after exactly the records below it; nothing: the newest
    // The highest of this column of the headers first. Nothing: by key, a top list by rank.
    std::optional<std::size_t> by = {};
    std::size_t most = 1000;  // rows
    std::string name = {};    // of the operator; empty or unknown: the first one
    std::string where = {};        // a SQL condition
    bool withOpenWindows = false;  // as if the input ended now
};

enum class ColumnKind : std::uint8_t {
    kText,
    kNumber,
    kTime
};

// How the rows of one bar become one figure.
enum class Fold : std::uint8_t {
    kRows,  // they are counted
    kSum,
    kLowest,
    kHighest,
    kMean
};

struct ResultSeries {
    std::string column;
    Fold fold = Fold::kRows;
    std::vector<std::optional<double>> bars = {};  // finite; as many in each series
};

// Rows over event time: bar i holds those that begin in the step from fromMs + i * stepMs on.
struct ResultBars {
    static constexpr std::int64_t kBarsMax = 400;

    std::int64_t fromMs = 0;
    std::int64_t stepMs = 1;
    std::int64_t openFromMs = kNeverMs;     // where the first window begins that may still change
    std::vector<ResultSeries> series = {};  // none: the rows have no time
};

struct ResultRows {
    std::vector<std::string> headers;            // those of the key first
    std::vector<ColumnKind> kinds;               // of each
    std::optional<std::size_t> rankedBy;         // the column that a top list goes by
    std::vector<std::vector<std::string>> rows;  // printable
    std::vector<Bytes> keyOfRow;                 // as it is
    std::uint64_t fitting = 0;                   // rows that fit the words
    std::uint64_t all = 0;
    ResultBars overTime;                      // of all that fit
    std::vector<OperatorSnapshot> operators;  // all of the stream
    std::size_t member = 0;                   // whose rows these are
    std::vector<Bytes> cellsOfRow = {};  // for a trace: JSON values, each followed by a zero byte
    bool isView = false;
    bool hasMore = false;  // only the first rows were read and counted
};

}  // namespace foreshard::ui
