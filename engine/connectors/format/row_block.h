#pragma once
// RowBlock is a run of whole rows of a source, after they were cut and before their fields are
// read. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/rows/text_column.h"
#include "engine/connectors/format/row_scan.h"

#include <cstddef>
#include <span>
#include <vector>

namespace foreshard {

struct RowCut {
    std::size_t length = 0;
    RejectReason reason = RejectReason::kNone;  // why these bytes are no record
    bool rowStart = true;                       // false: a further piece of a long line
    bool oneLine = false;                       // it certainly lies on one line
};

struct RowBlock {
    struct SlowCut {
        std::size_t row = 0;
        RowCut cut;
    };

    BytesView text;
    std::size_t firstRecord = 0;  // its place in the batch
    RowBorders rows;              // positions in `text`
    // The rows that the row parser has cut, in order. Each has one border, its last byte.
    std::vector<SlowCut> slowCuts;

    void add(const RowCut& cut)
    {
        const std::size_t end = rows.endOf(rows.rows()) + cut.length;
        slowCuts.push_back({rows.rows(), cut});
        rows.borders.add(static_cast<std::uint32_t>(end - 1));
        rows.rowEnds.add(static_cast<std::uint32_t>(rows.borders.size()));
    }
};

// Neighbouring rows of a block, few enough to stay in the cache while their columns are read.
struct RowRun {
    const RowBlock& block;
    std::size_t first = 0;     // row of the block
    std::span<RowPath> paths;  // one for each row of the run

    std::size_t firstRecord() const { return block.firstRecord + first; }
};

}  // namespace foreshard
