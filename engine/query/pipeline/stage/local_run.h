#pragma once
// Runs a plan on one thread and in memory, for previews and as a reference in tests.
#include "engine/query/pipeline/steps/step_chain.h"

namespace foreshard::sql {

// These must not change the final rows.
struct LocalOptions {
    // After every frame, takes a checkpoint (full or delta) and continues from the restored state.
    bool restores = false;
    std::uint32_t timersPerFrame = UINT32_MAX;
    std::size_t frameOutputBytes = SIZE_MAX;
    std::size_t partitions = 1;  // more need a plan with shuffles
    // The rows' watermarks have the stream times of their source, which waits for slow partitions.
    bool hasStreamTimes = false;
};

class LocalRun {
public:
    static Result<std::unique_ptr<LocalRun>> start(const Plan& plan, const OpenLookup& open = {},
                                                   const LocalOptions& options = {});
    virtual ~LocalRun() = default;

    // One block: a batch for each source table, as SourceRows gives them. Stream times follow from
    // the time columns, in the order of the origins.
    virtual Status feed(std::vector<RowBatch> tables, std::int64_t arrivalMs) = 0;
    // The following blocks are the input of this partition.
    virtual void choosePartition(std::size_t partition) = 0;
    // Closes all windows.
    virtual Status finish() = 0;
    // A run with the same state and no changes, which can be finished while this one continues.
    virtual Result<std::unique_ptr<LocalRun>> copy(const OpenLookup& open) = 0;
    virtual void forgetChanges() = 0;
    // All changes of an output so far, and the rows that remain of them.
    virtual const RowBatch& changes(std::size_t output) const = 0;
    virtual RowBatch rows(std::size_t output) const = 0;
    virtual ValueErrors errors() const = 0;
    virtual std::uint64_t late() const = 0;
    virtual std::uint64_t unmatched() const = 0;
    // State entries of all stages, with the rows of changing outputs.
    virtual std::uint64_t entries() const = 0;
};

}  // namespace foreshard::sql
