#pragma once
// JoinedFiles makes one batch of the rows of several small files, in the order they were read.
// A batch for each file would cost a cursor and a sync for each. Pure.
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/source/row_origins.h"

namespace foreshard {

class JoinedFiles {
public:
    // `number` is the file's mark. REQUIRES: `rows` has records and its origin.
    void add(std::uint64_t number, ParsedBatch rows);
    std::size_t records() const { return records_; }
    // Of input and of text from lets. A batch whose fields are left to a worker counts as full.
    bool isFull(std::size_t bytesMax) const;
    // One for each add(). `ofRow` is set by join(), if there are several.
    const RowOrigins& origins() const { return origins_; }
    // Call once. REQUIRES: records() > 0.
    ParsedBatch join();

private:
    std::vector<ParsedBatch> parts_;
    RowOrigins origins_;
    std::size_t records_ = 0;
    std::uint64_t bytes_ = 0;
};

}  // namespace foreshard
