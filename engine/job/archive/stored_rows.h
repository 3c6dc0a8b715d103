#pragma once
// StoredRows reads the input rows of one stage from the buffer boxes, the newest chunk first.
#include "engine/job/archive/tracing/inquiry.h"
#include "engine/query/pipeline/row_batch.h"

#include <deque>

namespace foreshard {

// The rows of consecutive frames. In place of its slot, a row has its own number. Its watermark is
// that of its arrival.
struct RowChunk {
    struct Input {
        sql::RowBatch rows;
        std::vector<std::size_t> frameOfRow = {};
        std::vector<bool> hasOnlyKey = {};  // and a time of its pane: a worker has aggregated it
    };

    std::vector<FrameEntry> entries;
    std::deque<Frame> frames;  // own the texts
    std::vector<Input> inputs;
};
using SharedChunk = std::shared_ptr<const RowChunk>;

struct StoredRow {
    SharedChunk chunk;
    std::uint32_t input = 0;
    std::uint32_t row = 0;

    const sql::RowBatch& rows() const { return chunk->inputs[input].rows; }
    sql::RowBatch alone() const { return rows().select({&row, 1}); }
    Offset origin() const { return rows().origins[row]; }
    std::size_t frame() const { return chunk->inputs[input].frameOfRow[row]; }
    std::uint64_t batch() const { return chunk->entries[frame()].batch; }
    // As in Inquiry.
    std::vector<std::string> values(const sql::Stage& stage) const;
    // "id=7, region="east"".
    std::string text(const sql::Stage& stage) const;
};

// Leaves out unknown and repeated values.
std::string namedValues(const sql::Fields& fields, const std::vector<std::string>& values);
// As in Inquiry::values.
std::string jsonValueOf(const sql::Column& column, std::size_t row);

class StoredRows {
public:
    // Returns whether to continue.
    using Visit = std::function<bool(const SharedChunk&)>;

    // Borrows the scope, and the notes to which a scan adds what it had to leave out.
    StoredRows(const InquiryScope& scope, std::uint32_t stage, std::vector<std::string>& notes)
        : scope_(scope), stage_(stage), notes_(notes)
    {
    }

    // `batch`: only this one; 0: all.
    Status scan(const Visit& visit, std::uint64_t batch = 0);
    // Of the stage's newest frame.
    std::int64_t watermarkMs() const;

private:
    SharedChunk load(std::span<const FrameEntry> entries);

    const InquiryScope& scope_;
    std::uint32_t stage_;
    std::vector<std::string>& notes_;
    std::pair<std::vector<FrameEntry>, SharedChunk> cached_;  // the first chunk that was loaded
};

}  // namespace foreshard
