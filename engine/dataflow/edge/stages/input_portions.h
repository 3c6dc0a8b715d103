#pragma once
// InputPortions runs the steps of all inputs of one stage, and returns their rows in portions. See
// StageInput::isPortioned. Pure.
#include "engine/query/pipeline/steps/step_portions.h"

namespace foreshard {

class InputPortions {
public:
    // `inStreamOrder`: the origins of the rows ascend, and do so from one portion to the next.
    InputPortions(const sql::Stage& stage, bool inStreamOrder, bool tracksFailures = false);

    void add(std::size_t input, const sql::StepChain& steps, sql::RowBatch rows);
    bool hasMore() const;
    // A batch for each input of the stage. Their texts live until the next call.
    Result<std::vector<sql::RowBatch>> next(std::int64_t arrivalMs);
    // The value errors, failures and added rows so far.
    sql::ValueContext& totals() { return totals_; }

private:
    struct Input {
        std::size_t index = 0;
        sql::StepPortions steps;
        sql::RowBatch ready = {};
    };

    const sql::Stage& stage_;
    bool inStreamOrder_;
    sql::ValueContext totals_;
    std::deque<Input> inputs_;
};

}  // namespace foreshard
