#pragma once
// The Parquet files of an address as one stream. They are read in the order of their names, or
// merged by event time. Unless the source is to end, it watches for new files, and waits for those
// that cannot be read yet. Its cursor is a FileLedger.
#include "engine/connectors/source/source_doors.h"

namespace foreshard {

// REQUIRES: the request has a disk and doors.
Result<std::unique_ptr<Source>> openParquetSource(const std::string& uri,
                                                  const SourceRequest& request);

}  // namespace foreshard
