#pragma once
// Where a stored job is in the databases that it reads. Opens nothing.
#include "engine/common/base/result.h"
#include "engine/common/model/rows/record.h"

#include <optional>

namespace foreshard {

struct DatabasePosition {
    std::size_t table = 0;  // of the job's sources
    std::string slot;
    SourcePosition position;
};

// Of the postgres-cdc tables that the job has begun to read. kCorrupt.
Result<std::vector<DatabasePosition>> databasePositionsOf(const StreamSchema& schema,
                                                          const SourcePosition& position);

struct LeftSlot {
    std::string name;
    std::string source;  // the address of one of its tables, without secrets
    std::string dropCommand;
};

// The slots that none of the `keptTables` reads.
Result<std::vector<LeftSlot>> findLeftSlots(
    const StreamSchema& schema, const SourcePosition& position,
    const std::vector<std::optional<std::size_t>>& keptTables);

}  // namespace foreshard
