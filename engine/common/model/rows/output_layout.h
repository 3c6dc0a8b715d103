#pragma once
// What the rows of a stream mean, for a sink that makes tables of them: whose they are, the types
// of their cells, and which replace one another. It follows from the job alone.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace foreshard {

enum class CellType : std::uint8_t {
    kWhole = 0,
    kNumber,
    kText,
    kTime,
    kDecimal,
    kBoolean,
    kDate,
    kJson,
    kLocalTime,  // the cells of these three are texts
    kTimeOfDay,
    kBytes
};

// What a row does to the earlier ones of its key.
enum class RowEffect : std::uint8_t {
    kAppends = 0,
    kReplacesKey,
    kReplacesWindow,    // that begins at the same time; its first cells are start and end
    kReplacesSessions,  // likewise, and all that lie within it
    kRanks,             // its first cells are its rank so far, and what that goes by
    kChanges            // of a pipeline: its first cell is kInsertWord or kDeleteWord
};

inline constexpr std::string_view kChangeColumn = "_op";
inline constexpr std::string_view kInsertWord = "insert";
inline constexpr std::string_view kDeleteWord = "delete";

// In a pipeline, OutputBatch::columns starts with an extra line: this mark and the output's name.
inline constexpr char kOutputMark = '\x1f';

// Empty unless the rows come from a pipeline.
inline std::string_view outputNameOf(std::string_view columns)
{
    return columns.starts_with(kOutputMark) ? columns.substr(1, columns.find('\n') - 1) : "";
}

inline std::string_view cellNamesOf(std::string_view columns)
{
    return columns.starts_with(kOutputMark) ? columns.substr(columns.find('\n') + 1) : columns;
}

struct OutputColumn {
    std::string name;  // as in the results
    CellType type = CellType::kText;
    std::size_t place = 0;  // among the cells of a row
    bool primary = false;   // part of the primary key of a pipeline's output
    // Of a kDecimal whose values all have one scale. Not part of a packed StreamDescription.
    std::uint8_t scale = UINT8_MAX;
    // Of a kJson that a sink may store with its types: the members of a row, or the unnamed element
    // of an array. Not packed either.
    std::vector<OutputColumn> parts = {};
    bool isQuotient = false;  // of a kDecimal whose last digits are rounded; not packed
};

struct OperatorLayout {
    std::string name;
    RowEffect effect = RowEffect::kAppends;
    std::size_t top = 0;  // of kRanks: so many rows of a key count
    std::vector<OutputColumn> columns = {};
};

struct OutputLayout {
    std::vector<std::string> cells;  // their names: see OperatorSet
    std::vector<std::string> keyColumns;
    std::vector<OperatorLayout> operators;  // of several, the first cell names one
    bool timed = false;    // a cell says the RowKind, and the last one holds a late record
    bool byShard = false;  // several shards may each have a part of a key's result
    // The name of a pipeline's output. Its layout has one operator and no key columns.
    std::string output = {};

    // REQUIRES: timed.
    std::size_t kindPlace() const { return operators.size() > 1 ? 1 : 0; }
    // As OutputBatch::columns.
    std::string cellLines() const
    {
        std::string lines = output.empty() ? "" : kOutputMark + output;
        for (const std::string& cell : cells)
            lines += (lines.empty() ? "" : "\n") + cell;
        return lines;
    }
};

}  // namespace foreshard
