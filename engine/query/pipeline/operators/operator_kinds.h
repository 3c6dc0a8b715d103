#pragma once
// The factory of each kind of operator. An operator copies what it needs of the stage.
#include "engine/query/pipeline/operators/stage_operator.h"

namespace foreshard::sql {

using MadeOperator = Result<std::unique_ptr<StageOperator>>;

inline Error missingTimeColumn(const Stage& stage)
{
    return {
        Errc::kCorrupt,
        "stage " + stage.name
            + " has no time column: the job's plan is damaged: run the job again with --reprocess"};
}

// The stage's first input, which stands for all; it retracts if any of them does.
StageInput unitedInput(const Stage& stage);

// REQUIRES: the operation has a window.
MadeOperator makeWindowGroups(const Stage& stage, const GroupOperator& operation);
// Whether makeTumblingGroups() applies.
bool hasOneEntryPerWindow(const Stage& stage, const GroupOperator& operation);
MadeOperator makeTumblingGroups(const Stage& stage, const GroupOperator& operation);
MadeOperator makeGroupOperator(const Stage& stage, const GroupOperator& operation);
MadeOperator makeJoinOperator(const Stage& stage, const JoinOperator& operation);
MadeOperator makeStarJoin(const Stage& stage, const StarJoinOperator& operation);
MadeOperator makeTopOperator(const Stage& stage, const TopOperator& operation);
MadeOperator makeOverOperator(const Stage& stage, const OverOperator& operation);
MadeOperator makeUpsertOperator(const Stage& stage, const UpsertOperator& operation);
MadeOperator makeChangeOperator(const Stage& stage, const ChangeTable& table);
// REQUIRES: the table has fixed columns.
MadeOperator makeInsertOnlyOperator(const Stage& stage, const ChangeTable& table);
MadeOperator makeTemporalJoin(const Stage& stage, const JoinOperator& operation);
// REQUIRES: the operation emits versions.
MadeOperator makeVersionsOperator(const Stage& stage, const UpsertOperator& operation);
MadeOperator makeClockOperator(const Stage& stage, const ClockOperator& operation);
MadeOperator makeRecallOperator(const Stage& stage);
// Applies Stage::ttlMs to the stage's operator.
std::unique_ptr<StageOperator> expiringIdleKeys(const Stage& stage,
                                                std::unique_ptr<StageOperator> inner);

}  // namespace foreshard::sql
