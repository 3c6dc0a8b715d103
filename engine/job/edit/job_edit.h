#pragma once
// JobEdit says how a stored SQL job becomes another one while it keeps the stages that do not
// change (docs/internals/edits.md). Pure.
#include "engine/common/model/rows/record.h"
#include "engine/job/edit/plan_edit.h"

namespace foreshard {

struct StageEdit {
    // Indexes into the stored plan.
    std::optional<std::size_t> kept = {};
    std::optional<std::size_t> copied = {};
    bool catchesUp = false;
    bool hasNewSteps = false;  // it is kept, and continues with another definition
    // The steps after its operator change, so its stored frames would give other outputs.
    bool losesFrames = false;
};

struct JobEdit {
    // `stored` is what each of the `partitions` runs. Nothing: a job is not SQL, or the two have no
    // table in common or are partitioned differently. Tables of the same name must have the same
    // input; the caller checks that.
    static Result<std::optional<JobEdit>> between(const StreamSchema& stored,
                                                  const StreamSchema& wanted,
                                                  std::uint32_t partitions, sql::AppliesTo scope);

    // Changes no query, but these stages, numbered from 1, lose their frames. REQUIRES: a SQL job.
    static Result<JobEdit> withoutFramesOf(const StreamSchema& stored, std::uint32_t partitions,
                                           const std::set<std::uint32_t>& stages);

    bool keepsAnOutput() const;
    // An output is added, removed, replaced, continued or renamed.
    bool changesOutputs() const;
    // A table is added, removed or has another number.
    bool changesTables() const;
    // The state of an output, or the stored rows of a table.
    bool discards() const;
    bool readsStoredRows() const;
    // `table`: an index into the new plan.
    bool readsStoredRowsOf(std::size_t table) const;
    // Whether an output combines this table with another, and would retract rows while it loads.
    bool mustLoadFirst(std::size_t table) const;
    // The new number of a stored stage, as in model/stage_slots.h. Nothing: it is removed.
    std::optional<std::uint32_t> numberOfStage(std::uint32_t stored) const;
    // Whether the frames and checkpoints of a stored stage remain.
    bool keepsHistoryOf(std::uint32_t stored) const;
    // One phrase for each output, and for each table that is added or removed.
    std::vector<std::string> describe(bool rereadsSources = false) const;

    StreamSchema storedSchema;
    StreamSchema schema;
    sql::Plan storedPlan;
    sql::Plan plan;
    std::uint32_t partitions = 1;
    std::vector<StageEdit> stages;                   // of `plan`
    std::vector<std::optional<std::size_t>> tables;  // the stored index of each of its tables
    std::vector<sql::OutputEdit> outputs;
    std::vector<std::string> removed;
};

// kUnsupported: the table `now` of `wanted` needs more than the buffer boxes have of the table
// `before` of `stored`.
Status checkStoredRows(const StreamSchema& stored, std::size_t before, const StreamSchema& wanted,
                       std::size_t now);
// Of a broker's CSV rows in the first source; otherwise empty.
Result<Bytes> messageHeaderOf(const StreamSchema& schema);

}  // namespace foreshard
