#pragma once
// What the rows of a stream mean, for a sink that makes tables of them: whose they are, the types
// of their cells, and which replace one another. It follows from the job alone.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

enum class CellType : std::uint8_t {
    kWhole = 0,
    kNumber,
    kText,
    kTime
};

// What a row does to the earlier ones of its key.
enum class RowEffect : std::uint8_t {
    kAppends = 0,
    kReplacesKey,
    kReplacesWindow,    // that begins at the same time; its first cells are start and end
    kReplacesSessions,  // likewise, and all that lie within it
    kRanks              // its first cells are its rank so far, and what that goes by
};

struct OutputColumn {
    std::string name;  // as in the results
    CellType type = CellType::kText;
    std::size_t place = 0;  // among the cells of a row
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

    // REQUIRES: timed.
    std::size_t kindPlace() const { return operators.size() > 1 ? 1 : 0; }
    // As OutputBatch::columns.
    std::string cellLines() const
    {
        std::string lines;
        for (const std::string& cell : cells)
            lines += (lines.empty() ? "" : "\n") + cell;
        return lines;
    }
};

}  // namespace foreshard
