#pragma once
// StageCutter does the per-row work of a pipeline at the edge: it runs the steps of the stages'
// inputs, assigns slots and cuts frames. All workers share it. A cut may be repeated, after a
// failed lookup or with other routes.
#include "engine/connectors/source/input_time.h"
#include "engine/dataflow/edge/block_cutter.h"
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {
class SiblingGroups;
}

namespace foreshard {

// For each stage, the source tables that feed it, directly or through other stages.
std::vector<SourceSet> tablesOfStages(const sql::Plan& plan);

class StageCutter {
public:
    static Result<StageCutter> make(std::shared_ptr<const sql::Plan> plan,
                                    const StreamSchema& schema, const sql::OpenLookup& open);

    // From now on, a cut fails if a changelog table cannot apply one of its changes.
    void stopAtBadChanges() { stopsAtBadChanges_ = true; }
    const sql::Plan& plan() const { return *plan_; }
    // Whether steps multiply the outputs of this stage, or else the rows of a source.
    bool multiplies(std::optional<std::size_t> stage) const;
    // Whether an output can have a row although the job has no record.
    bool needsSeeds() const;

    // A block without records yields only seeds.
    // `limitsMs`: see Source::Batch. REQUIRES: block.readFields() has run.
    CutBlock cutSource(ParsedBatch& block, const Routing& routing,
                       std::span<const std::int64_t> limitsMs = {}) const;
    // `stage` is the index of the stage that has produced them.
    CutBlock cutOutputs(std::size_t stage, std::span<const StageOutput> outputs,
                        const Routing& routing) const;

private:
    struct Input {
        sql::StepChain steps;
        bool lastReader = false;  // of its table or stage, so it needs no copy of the rows
        std::optional<sql::ColumnList> reads;  // the columns that the steps use; nothing: all
    };

    // With `records`, `rows` are by source table, and `failures` by the stage that gets them.
    // Otherwise both are by the stage that has emitted them.
    Status feed(std::vector<sql::RowBatch> rows, std::span<const sql::Failures> failures,
                const RecordColumns* records, std::span<const std::int64_t> limitsMs,
                const Routing& routing, CutBlock& out) const;

    // Cuts the frames of one portion of a stage's input. Returns its number of rows, without seeds.
    std::uint64_t cutPortion(std::uint32_t index, std::vector<sql::RowBatch> batches,
                             const RecordColumns* records, std::span<const std::int64_t> limitsMs,
                             const Routing& routing, CutBlock& out) const;

    // Cuts the frames of aggregates that share their grouping, and returns those stages.
    std::vector<bool> feedSiblings(const std::vector<sql::RowBatch>& rows,
                                   const RecordColumns* records, const Routing& routing,
                                   CutBlock& out) const;

    std::shared_ptr<const sql::Plan> plan_;
    std::shared_ptr<const std::vector<sql::SiblingGroups>> siblings_;
    sql::SourceRows sourceRows_;
    std::vector<bool> hasLines_;              // see tablesWithLines()
    std::vector<std::vector<Input>> inputs_;  // by stage
    std::vector<SourceSet> tables_;           // see tablesOfStages()
    bool stopsAtBadChanges_ = false;
};

}  // namespace foreshard
