#pragma once
// Finds the delimiters and line ends outside quotes, 64 bytes at a time (Langdale and Lemire,
// "Parsing gigabytes of JSON per second", 2019). It accepts the quoting of RFC 4180 within one line
// and stops before a row with any other, which is left to the row parser. Pure.
#include "engine/common/base/bytes.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace foreshard {

// A list whose spare room is not initialized, so that the scan can write ahead of its end.
class PositionList {
public:
    std::size_t size() const { return size_; }
    const std::uint32_t* data() const { return items_.get(); }
    std::uint32_t operator[](std::size_t i) const { return items_[i]; }
    std::uint32_t back() const { return items_[size_ - 1]; }
    // Returns the end of the list, with room for `more` items after it.
    std::uint32_t* room(std::size_t more);
    // REQUIRES: items that it gains were written through room().
    void setSize(std::size_t size) { size_ = size; }
    void add(std::uint32_t item)
    {
        *room(1) = item;
        ++size_;
    }

private:
    std::unique_ptr<std::uint32_t[]> items_;
    std::size_t size_ = 0;
    std::size_t capacity_ = 0;
};

struct RowSyntax {
    char delimiter = '\n';  // a line feed: rows have one field
    std::optional<char> quote;
};

// Row i has the borders from rowEnds[i - 1] (or 0) up to rowEnds[i]; its last one is its last byte.
struct RowBorders {
    PositionList borders;
    PositionList rowEnds;
    bool plainAscii = true;  // false: some scanned byte may be NUL or not ASCII

    std::size_t rows() const { return rowEnds.size(); }
    // Position after the first `count` rows.
    std::size_t endOf(std::size_t count) const
    {
        return count == 0 ? 0 : borders[rowEnds[count - 1] - 1] + std::size_t{1};
    }
    // Keeps the first `count` rows.
    void truncate(std::size_t count)
    {
        borders.setSize(count == 0 ? 0 : rowEnds[count - 1]);
        rowEnds.setSize(count);
    }
};

struct RowScanner {
    const char* instructionSet;  // "AVX2"; "portable" for the fallback
    // Appends up to `rowsMax` whole rows that follow those in `out`. REQUIRES: `text` is shorter
    // than 2 GiB.
    void (*scan)(BytesView text, const RowSyntax& syntax, std::size_t rowsMax, RowBorders& out);
};

// Those that this processor can run: the fastest first, the portable one last.
std::span<const RowScanner> rowScanners();

}  // namespace foreshard
