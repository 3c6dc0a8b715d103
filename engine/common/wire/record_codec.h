#pragma once
// The records of a frame, one at a time. RecordPacker writes the row layout of format 2, for the
// frames that stand in for lost input; see column_codec.h for the others. FORMAT.md has the bytes.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

#include <cstddef>
#include <cstdint>
#include <memory>

namespace foreshard {

class RecordPacker {
public:
    // Copies what the views show. REQUIRES: type of at most 255 bytes, the others below 4 GiB.
    void add(const RecordView& record);
    std::size_t bytes() const { return packed_.size(); }
    std::uint32_t count() const { return count_; }
    // Hands the packed records out and starts again with none.
    Bytes take();

private:
    Bytes packed_;
    std::uint32_t count_ = 0;
};

class RecordColumns;

// Walks over the records of either format. The views it gives live as long as `packed` does;
// moreValues only until the next record.
class RecordUnpacker {
public:
    explicit RecordUnpacker(BytesView packed);
    ~RecordUnpacker();

    // False at the end or at the first damage; status() tells which.
    bool next(RecordView& out);
    // kCorrupt, with the position of the record that does not hold; it stays so.
    Status status() const { return status_; }

private:
    bool damaged(const char* what);

    BytesView packed_;
    std::unique_ptr<RecordColumns> columns_;  // of format 3
    Bytes moreValues_;
    std::size_t position_ = 0;  // a byte of packed_, or a row of columns_
    Status status_;
};

}  // namespace foreshard
