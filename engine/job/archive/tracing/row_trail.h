#pragma once
// RowTrail describes the rows that a stage emits for one of its input rows, so that `locate` can
// recognize them in the frames of later stages without replaying any state. Pure.
#include "engine/common/wire/little_endian.h"
#include "engine/query/pipeline/stage_frame.h"

namespace foreshard {

class RowTrail {
public:
    // The rows of a source record.
    explicit RowTrail(std::uint64_t offset) : origins_{offset} {}
    // What the operator emits for this row of the frame's input.
    RowTrail(const sql::Stage& stage, const sql::StageFrame& frame, std::size_t input,
             std::size_t row);

    // See FORMAT.md. After damage, the reader is not ok().
    explicit RowTrail(NumberReader& reader);
    void write(Bytes& out) const;

    // False: the steps drop a column without which the rows cannot be recognized.
    bool passThrough(const std::vector<sql::Step>& steps);
    // Only the `known` columns have values.
    bool matches(const sql::RowBatch& rows, std::size_t row, const sql::ColumnList& known) const;

private:
    struct ColumnTest {
        std::size_t column = 0;
        std::int64_t least = sql::kNullCell;
        std::int64_t most = INT64_MAX;
        std::optional<Bytes> text = {};
        bool identifies = true;
    };

    void expectValue(std::size_t column, const sql::Column& values, std::size_t row);
    void expectJoined(const sql::Stage& stage, const sql::StageInput& from,
                      const sql::RowBatch& rows, std::size_t row);
    void expectWindow(const sql::WindowSpec& window, std::int64_t timeMs, std::int64_t watermarkMs);

    std::vector<std::uint64_t> origins_;  // empty: a timer emits the rows, with any origin
    std::vector<ColumnTest> tests_;
    std::size_t testsNeeded_ = 0;
};

}  // namespace foreshard
