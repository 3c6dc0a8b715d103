#pragma once
// TableTexts holds one table's rows of a block before their values are converted.
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/sparse_column.h"
#include "engine/query/pipeline/change_rows.h"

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
    // Of Debezium events: one change for each row, and for each column whether an `after` has it.
    std::vector<RowChange> changes = {};
    std::vector<bool> present = {};
    // An event passed the option source_table; an event did not.
    bool hasOwnTable = false;
    bool hasOtherTable = false;
    std::size_t nonFinite = 0;  // numbers that have become NULL, except those in `changes`
    // Set before reading, in a job that fails on errors: a deletion also counts such numbers.
    bool marksDeletedNonFinite = false;

    // The stage checks a message key itself, because only the stage knows whether it is needed.
    void rejectValue(std::size_t row, RejectReason reason, std::string detail)
    {
        if (changes.empty() || changes[row].kind <= ChangeKind::kDelete)
            reject(records[row], reason, std::move(detail));
    }
    bool isUnchanged(std::size_t row, std::size_t column) const
    {
        return !changes.empty() && !changes[row].unchanged.empty()
               && changes[row].unchanged[column] == '1';
    }

    void reject(std::uint32_t record, RejectReason reason, std::string detail)
    {
        faults.try_emplace(record, RecordFault{reason, std::move(detail)});
    }
};

}  // namespace foreshard::sql
