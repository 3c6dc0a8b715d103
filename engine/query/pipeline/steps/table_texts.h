#pragma once
// TableTexts holds one table's rows of a block before their values are converted.
#include "engine/common/model/record.h"
#include "engine/common/model/sparse_column.h"

#include <map>

namespace foreshard::sql {

struct RecordFault {
    RejectReason reason = RejectReason::kNone;
    std::string detail;
};

struct TableTexts {
    std::vector<std::uint32_t> records;  // for each row, its place in the block
    std::vector<TextColumn> columns = {};
    SparseColumn<std::uint8_t> retracts{};
    std::map<std::uint32_t, RecordFault> faults = {};  // the first of each record

    void reject(std::uint32_t record, RejectReason reason, std::string detail)
    {
        faults.try_emplace(record, RecordFault{reason, std::move(detail)});
    }
};

}  // namespace foreshard::sql
