#pragma once
// JoinedFiles makes one batch of the rows of several small files, in the order they were read.
// A batch for each file would cost a cursor and a sync for each.
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/source/files/file_ledger.h"
#include "engine/connectors/source/row_origins.h"

namespace foreshard {

class JoinedFiles {
public:
    // `number` is the file's mark. REQUIRES: `rows` has records and its origin.
    void add(std::uint64_t number, ParsedBatch rows);
    std::size_t records() const { return records_; }
    // Of input and of text from lets. A batch whose fields are left to a worker counts as full.
    bool isFull(std::size_t bytesMax) const;
    // Call once. `position` gets the cursor of the batch. REQUIRES: records() > 0.
    Result<ParsedBatch> join(FileLedger& ledger, SourcePosition& position);

private:
    ParsedBatch joinParts();

    std::vector<ParsedBatch> parts_;
    RowOrigins origins_;
    std::size_t records_ = 0;
    std::uint64_t bytes_ = 0;
};

}  // namespace foreshard
