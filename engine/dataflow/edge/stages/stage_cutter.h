#pragma once
// StageCutter does the per-row work of a pipeline at the edge: it runs the steps of the stages'
// inputs, assigns slots and cuts frames. All workers share it. A cut may be repeated, after a
// failed lookup or with other routes.
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard {

class StageCutter {
public:
    static Result<StageCutter> make(std::shared_ptr<const sql::Plan> plan,
                                    const StreamSchema& schema, const sql::OpenLookup& open);

    // From now on, a cut fails if a changelog table cannot apply one of its changes.
    void stopAtBadChanges() { stopsAtBadChanges_ = true; }
    const sql::Plan& plan() const { return *plan_; }
    // REQUIRES: block.readFields() has run.
    CutBlock cutSource(ParsedBatch& block, const Routing& routing) const;
    // `stage` is the index of the stage that has produced them.
    CutBlock cutOutputs(std::size_t stage, std::span<const StageOutput> outputs,
                        const Routing& routing) const;

private:
    struct Input {
        sql::StepChain steps;
        bool lastReader = false;  // of its table or stage, so it needs no copy of the rows
    };

    // `rows` has a batch for each source table if there are `records`, else for each stage.
    Status feed(std::vector<sql::RowBatch> rows, const RecordColumns* records,
                const Routing& routing, CutBlock& out) const;

    std::shared_ptr<const sql::Plan> plan_;
    sql::SourceRows sourceRows_;
    std::vector<std::vector<Input>> inputs_;  // by stage
    bool stopsAtBadChanges_ = false;
};

}  // namespace foreshard
