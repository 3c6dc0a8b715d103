#pragma once
// The watermarks that decide whether an input row of a stage is late or still waits. Pure.
#include "engine/job/archive/stored_rows.h"
#include "engine/query/pipeline/steps/window_bounds.h"

namespace foreshard {

// Null unless the stage aggregates in windows and closes them.
const sql::WindowSpec* closingWindowOf(const sql::Stage& stage);

class RowDeadlines {
public:
    struct Times {
        std::int64_t ownMs = kNoTime;
        bool isLate = false;
        std::int64_t firstOutputMs = kNoTime;
        std::int64_t releaseMs = kNoTime;  // later rows may extend a session
    };

    // Borrows the stage.
    explicit RowDeadlines(const sql::Stage& stage);

    Times of(const StoredRow& row) const;

private:
    const sql::Stage& stage_;
    std::optional<sql::WindowBounds> bounds_;
};

}  // namespace foreshard
