#pragma once
// LateRecords tells from the times of a block's records which of them a stage will drop as late.
// Their errors cannot affect the stage's rows. Pure.
#include "engine/connectors/format/parsed_batch.h"
#include "engine/query/pipeline/row_batch.h"
#include "engine/query/pipeline/steps/window_bounds.h"

namespace foreshard {

class LateRecords {
public:
    // Has no record.
    LateRecords() = default;
    // Borrows the stage and the records, whose stream times are accumulated. `limitsMs`: for each
    // input of the stage, the limit that other tables put on its stream time.
    LateRecords(const sql::Plan& plan, const sql::Stage& stage, const RecordColumns& records,
                std::vector<std::int64_t> limitsMs);

    // Whether the stage drops late rows by the event times of their records.
    static bool appliesTo(const sql::Plan& plan, const sql::Stage& stage);

    bool isEmpty() const { return stage_ == nullptr; }
    // Whether every input that reads the record's table will drop it.
    bool contains(std::size_t record) const;
    // Gives sql::kLateSlot to the rows of a table that stem from such records.
    void mark(sql::RowBatch& rows) const;

private:
    const sql::Stage* stage_ = nullptr;
    const RecordColumns* records_ = nullptr;
    std::vector<std::int64_t> limitsMs_;  // kNoTime: the input's rows are not judged here
    std::optional<sql::WindowBounds> windows_;
};

}  // namespace foreshard
