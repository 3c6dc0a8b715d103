#pragma once
// ReferencedRows reads the rows that the buffer boxes only refer to from their Parquet files. A
// file that is missing, or differs from the one that the job has read, is an error.
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/job/archive/archive.h"

namespace foreshard {

// Each object serves either parse() or text().
class ReferencedRows {
public:
    // `archive` outlives it. `schema` is its job, or a new job with the same sources.
    ReferencedRows(const Archive& archive, StreamSchema schema);

    bool isReference(const RecordView& record) const;
    // Appends the job's records for the `count` rows after origin.lines to `out`.
    Status parse(std::size_t source, const RowOrigin& origin, std::size_t count, ParsedBatch& out);
    // The row after origin.lines, as a line of JSON.
    Result<Bytes> text(std::size_t source, const RowOrigin& origin);

private:
    struct Files;
    Result<Files*> filesOf(std::size_t source);

    const Archive& archive_;
    StreamSchema schema_;
    std::map<std::size_t, std::shared_ptr<Files>> files_;  // of each Parquet source, once used
};

}  // namespace foreshard
