#pragma once
// The rows of a data directory that were rejected, read from its buffer boxes.
#include "engine/job/archive/archive.h"

namespace foreshard {

struct RejectedRow {
    RecordView record;
    std::string origin;      // the file or source that it stands in; empty: the only one
    std::uint64_t line = 0;  // its first one there; 0: the source has no lines
    std::uint64_t lines = 0;
    bool rowStart = true;             // false: a further piece of a line over the limit
    BytesView header;                 // of its csv file, unless retention has removed that
    std::optional<Offset> retriedAt;  // it was fed again, and is this record
    std::optional<Error> unreadable = {};  // the Parquet file that the record refers to
};

// By offset, as far as retention has left them. The views hold for the call. Errors as
// Archive::rebuild(), and those of `visit`.
Status forRejectedRows(const Archive& archive, const StreamSchema& schema,
                       const std::function<Status(const RejectedRow&)>& visit);

// The same for all records in [from, to).
Status forRowsBetween(const Archive& archive, const StreamSchema& schema, Offset from, Offset to,
                      const std::function<Status(const RejectedRow&)>& visit);

// The same for the data records that an operator counted as late.
Status forLateRows(const Archive& archive, const StreamSchema& schema,
                   const std::function<Status(const RejectedRow&)>& visit);

}  // namespace foreshard
