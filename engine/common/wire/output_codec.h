#pragma once
// The packed rows inside an OutputBatch and inside the pending outputs of a checkpoint; FORMAT.md
// gives the bytes. Flat for the same reason as the records of a frame.
#include "engine/common/base/byte_writer.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/output.h"

#include <cstdint>
#include <vector>

namespace foreshard {

// Cells alone, one behind the other; both append. Texts live as long as `packed`. False: damaged.
void packCells(Bytes& out, const std::vector<Cell>& cells);
bool unpackCells(BytesView packed, std::vector<Cell>& cells);

// The first cell, if it is a time.
std::optional<std::int64_t> leadingTime(BytesView packed);

class OutputPacker {
public:
    // Copies what it is given. REQUIRES: key and texts below 4 GiB.
    void add(Offset offset, BytesView key, const std::vector<Cell>& cells);
    // The same cell by cell: beginRow(), then addCell() `cells` times.
    void beginRow(Offset offset, BytesView key, std::size_t cells);
    void addCell(const Cell& cell);
    void addCell(ExactNumber number);
    void addCell(BytesView text);
    void reserve(std::size_t bytes) { packed_.room(bytes); }
    std::size_t bytes() const { return packed_.size(); }
    std::uint32_t count() const { return count_; }
    // Hands the packed rows out and starts again with none.
    Bytes take();
    void clear();

private:
    ByteWriter packed_;
    std::uint32_t count_ = 0;
};

// Walks over packed rows; keys and texts live as long as `packed` does.
class OutputUnpacker {
public:
    explicit OutputUnpacker(BytesView packed) : packed_(packed) {}

    // False at the end or at the first damage; status() tells which.
    bool next(OutputRow& out);
    // kCorrupt when the bytes end inside a row.
    Status status() const { return status_; }

private:
    BytesView packed_;
    std::size_t position_ = 0;
    Status status_;
};

}  // namespace foreshard
