#pragma once
// Accounts for the input of a source table or a stage. A partial row counts as the rows that it
// stands for. Pure.
#include "engine/common/model/status/source_snapshot.h"
#include "engine/common/model/status/stage_snapshot.h"

#include <algorithm>

namespace foreshard {

struct RowAccount {
    std::uint64_t emitted = 0;  // reflected in the output; in a join also those without a partner
    std::uint64_t filtered = 0;
    std::uint64_t late = 0;
    std::uint64_t rejected = 0;
    std::uint64_t held = 0;    // in open windows or a join's buffer
    std::uint64_t queued = 0;  // not applied yet

    std::uint64_t waiting() const { return held + queued; }
    std::uint64_t input() const { return emitted + filtered + late + rejected + waiting(); }
    friend bool operator==(const RowAccount&, const RowAccount&) = default;
};

// Of all shards together. The edge and the nodes report at different moments, so a difference may
// briefly be negative.
inline RowAccount accountOf(const StageFigures& counts)
{
    const auto less = [](std::uint64_t all, std::uint64_t part) {
        return all - std::min(all, part);
    };
    const std::uint64_t applied = less(counts.applied, counts.deferred);
    RowAccount account;
    account.filtered = counts.steps.dropped + counts.skipped;
    account.late = counts.late;
    account.held = less(counts.held, counts.released);
    account.queued =
        less(counts.steps.offered + counts.steps.added, counts.steps.dropped + applied);
    account.emitted = less(applied, counts.skipped + counts.late + account.held);
    return account;
}

inline RowAccount accountOf(const TableSnapshot& table)
{
    return {.emitted = table.accepted, .filtered = table.filtered, .rejected = table.rejected};
}

// False for the plans and the history of earlier releases.
inline bool hasAccount(const StageSnapshot& stage)
{
    return stage.countsWaiting && (stage.figures.applied > 0 || stage.figures.rowsIn == 0);
}

}  // namespace foreshard
