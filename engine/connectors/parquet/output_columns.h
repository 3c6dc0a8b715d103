#pragma once
// OutputColumns collects the rows of a sink as Parquet columns, by partition folder. Pure.
#include "engine/common/base/byte_arena.h"
#include "engine/common/model/rows/cell.h"
#include "engine/common/model/rows/output_layout.h"
#include "engine/connectors/parquet/parquet_library.h"

#include <map>

namespace foreshard {

struct OutputSchema {
    // kInvalid: `partitionBy` does not fit the columns.
    static Result<OutputSchema> of(const OutputLayout& layout,
                                   const std::vector<std::string>& partitionBy);
    // Equal for schemas whose files may share a folder.
    std::string fingerprint() const;

    bool hasKey = false;  // the row's key is the first column, and its cells follow
    ParquetColumns columns;
    // Positions among the columns.
    std::vector<std::size_t> inFolders;
    std::vector<std::size_t> inFiles;
};

class OutputColumns {
public:
    // `packed`: see OutputBatch. kInvalid: Parquet or a folder's name cannot hold a value. The
    // object is unusable after an error. REQUIRES: the same schema in each call.
    Status add(const OutputSchema& schema, BytesView packed);

    // By "day=2026-03-01/", or by an empty string.
    const std::map<std::string, ParquetColumns>& folders() const { return folders_; }
    std::uint64_t packedBytes() const { return packedBytes_; }
    // By column: a warning about the first value that is not stored exactly.
    const std::map<std::string, std::string>& changedValues() const { return changedValues_; }

private:
    std::map<std::string, ParquetColumns> folders_;
    std::map<std::string, std::string> changedValues_;
    ByteArena arena_;
    std::uint64_t packedBytes_ = 0;
};

}  // namespace foreshard
