#pragma once
// Planted bugs, to prove that the simulation's checkers would notice them. A normal build has none:
// mutant() is false at compile time, and the branches behind it are gone. In a build with
// -DFORESHARD_MUTANTS=ON (preset `mutants`) a process carries at most one, chosen before its
// engine starts by `foreshard simulate --mutant NAME`; `./dev mutants` runs them all.
#include "engine/common/base/mutant_switch.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#ifdef FORESHARD_MUTANTS
#include <atomic>
#endif

namespace foreshard {

enum class Mutant : std::uint8_t {
    kNone,
    kSkipFsync,             // an append says "durable" without a sync
    kTruncateEarly,         // boxes are cut behind the newest checkpoint, not the second-newest
    kApplyTwice,            // the first frame behind a restored checkpoint is applied twice
    kDropLastWhole,         // cutting a torn tail takes the last whole record with it
    kIgnoreEpoch,           // whoever asks is believed, whatever epoch it speaks of
    kReleaseOutputEarly,    // an output leaves before the checkpoint that covers it
    kSwapFrames,            // a frame is applied behind the one that follows it
    kSlotOffByOne,          // a shard's first slot counts as its neighbour's
    kAcceptDamaged,         // a checkpoint is loaded whatever its checksum says
    kLoseSourcePosition,    // a restart reads the source from its beginning
    kObeyOutsider,          // whoever comes in through --listen is taken for a part of the engine
    kIgnoreRemovedSegment,  // a file removed under the engine goes unnoticed
    kTrustSourcePosition,   // a source is read on at its position whatever it has become
    kForgetFence,           // control forgets the truncation fences when it is replaced
    kSnapshotDropsCheckpoint,   // a snapshot of the control log drops one listed checkpoint
    kDuplicateStageOutput,      // a shard's newest output is accepted again when it is resent
    kEarlyWatermark,            // a watermark overtakes rows that the previous stage still holds
    kIgnoreQuietInput,          // an input without a backlog does not hold the watermark
    kIgnoreFence,               // a writer of a partition log continues after a successor's claim
    kSavepointBeforeDrain,      // a job's savepoint is taken while rows are in a shuffle
    kApplyParcelTwice,          // the rows of a repeated parcel are not dropped
    kConfirmOwnRowsEarly,       // an output is confirmed before its own partition logs its rows
    kIgnoreLogEnd,              // a worker claims a log that is shorter than it is known to be
    kIgnoreParcelGap,           // a receiver accepts a parcel whose predecessor is lost
    kCopyWithoutSync,           // an entry takes effect before its local copy is durable
    kCommitBeforeSinkCheck,     // a partition's new owner commits before its sinks are checked
    kFollowOwnTail,             // a move's target keeps the uncommitted batches of its own past
    kDeltaKeepsDeleted,         // the first delta after a move omits the deletions of loaded keys
    kSwitchAfterAbandon,        // a cluster switches to a generation that it has abandoned
    kAckBeforeShuffle,          // a producer's chunk is acknowledged by the bytes of the shuffle
    kRecordUnfilledSink,        // a job record lists an added sink before that has been filled
    kLoseTombstone,             // the deletion of a spilled key is not written to a state file
    kJoinBeforeWatermark,       // a temporal join does not wait for further versions
    kOmitUnconfirmedOutputs,    // a checkpoint neither waits for its outputs nor stores them
    kCloseRoundEarly,           // a stage ends a round that an earlier stage still works on
    kCommitPartOfRound,         // a sink commits a round before it has the outputs of all shards
    kCommitPartOfStep,          // a split or merge forces a commit while shards have work left
    kReleaseBeforeCommit,       // a batch causes outputs before the partition log has it
    kEditWithoutBacklog,        // the new stages of an edit do not get the stored input
    kContinueWithoutFrames,     // a continued stage ignores the frames after its checkpoint
    kDivideWithoutPosition,     // new partitions read their input from its beginning
    kKeepReplacedRows,          // a recomputed output's sink keeps the previous job's rows
    kSeedOldShuffles,           // a restored log keeps its positions in the old shuffles
    kPlanAvoidableLoss,         // the planner takes a partial method before a complete one
    kRestoreWithoutRewind,      // a restored job takes its new outputs for written ones
    kKeepPartialIndex,          // a key's second row in a small table meets only unmatched facts
    kHideFailure,               // the readers of an output are not shown its failures
    kReleaseInError,            // the shards without a failure go on writing to the sink
    kRaftLeadsForEver,          // a leader that no majority answers goes on leading
    kRaftCountsOldTerm,         // an entry of an older term is committed by counting
    kRaftReadsUnasked,          // a leader answers a read without asking whether it still leads
    kRaftVotesLate,             // a voter waits for its own patience, not for one timeout
    kRaftTrialEchoesTerm,       // a refused trial does not learn the voter's term
    kRaftVotesBeforeDisk,       // a vote is given before it is durable
    kRaftConfirmsLeftovers,     // a follower confirms its whole log, not what was checked
    kRaftConfirmsBeforeDisk,    // entries are confirmed before they are durable
    kRaftVoterAtOnce,           // a new voter counts before it has the log
    kRaftBelievesLateRefusals,  // a refusal from before the last turn turns again
    kRaftKeepsCutMembers,       // members of an entry that was cut stay members
    kRaftCutsWhatAgrees,        // entries that a late message does not have are cut
    kRaftStandsUntried,         // an election begins without a trial
    kTrustHistory,              // a restored database is taken for the one that the job has read
    kTrustNewPartition,         // an attached partition is taken for an empty one
    kCatalogInPlace,            // a version of the catalog overwrites the parts of the current one
    kTakeUnfinishedWrite,       // a reader of a pushed table takes the rows of a crashed writer
    kCommitTablesApart,         // a transaction commits each of its pushed tables separately
    kReadTablesApart,           // a job reads its pushed tables up to different commits
    kReadCopiedFile,            // a copy of a file that was read counts again
};

struct MutantName {
    Mutant mutant;
    std::string_view name;
};

inline constexpr std::array<MutantName, 48> kMutantNames{{
    {Mutant::kSkipFsync, "skip-fsync"},
    {Mutant::kTruncateEarly, "truncate-early"},
    {Mutant::kApplyTwice, "apply-twice"},
    {Mutant::kDropLastWhole, "drop-last-whole"},
    {Mutant::kIgnoreEpoch, "ignore-epoch"},
    {Mutant::kReleaseOutputEarly, "release-output-early"},
    {Mutant::kSwapFrames, "swap-frames"},
    {Mutant::kSlotOffByOne, "slot-off-by-one"},
    {Mutant::kAcceptDamaged, "accept-damaged"},
    {Mutant::kLoseSourcePosition, "lose-source-position"},
    {Mutant::kObeyOutsider, "obey-outsider"},
    {Mutant::kIgnoreRemovedSegment, "ignore-removed-segment"},
    {Mutant::kTrustSourcePosition, "trust-source-position"},
    {Mutant::kForgetFence, "forget-fence"},
    {Mutant::kSnapshotDropsCheckpoint, "snapshot-drops-checkpoint"},
    {Mutant::kDuplicateStageOutput, "duplicate-stage-output"},
    {Mutant::kEarlyWatermark, "early-watermark"},
    {Mutant::kIgnoreQuietInput, "ignore-quiet-input"},
    {Mutant::kIgnoreFence, "ignore-fence"},
    {Mutant::kSavepointBeforeDrain, "savepoint-before-drain"},
    {Mutant::kApplyParcelTwice, "apply-parcel-twice"},
    {Mutant::kConfirmOwnRowsEarly, "confirm-own-rows-early"},
    {Mutant::kIgnoreLogEnd, "ignore-log-end"},
    {Mutant::kIgnoreParcelGap, "ignore-parcel-gap"},
    {Mutant::kCopyWithoutSync, "copy-without-sync"},
    {Mutant::kCommitBeforeSinkCheck, "commit-before-sink-check"},
    {Mutant::kFollowOwnTail, "follow-own-tail"},
    {Mutant::kDeltaKeepsDeleted, "delta-keeps-deleted"},
    {Mutant::kSwitchAfterAbandon, "switch-after-abandon"},
    {Mutant::kAckBeforeShuffle, "ack-before-shuffle"},
    {Mutant::kRecordUnfilledSink, "record-unfilled-sink"},
    {Mutant::kLoseTombstone, "lose-tombstone"},
    {Mutant::kJoinBeforeWatermark, "join-before-watermark"},
    {Mutant::kOmitUnconfirmedOutputs, "omit-unconfirmed-outputs"},
    {Mutant::kCloseRoundEarly, "close-round-early"},
    {Mutant::kCommitPartOfRound, "commit-part-of-round"},
    {Mutant::kCommitPartOfStep, "commit-part-of-step"},
    {Mutant::kReleaseBeforeCommit, "release-before-commit"},
    {Mutant::kEditWithoutBacklog, "edit-without-backlog"},
    {Mutant::kContinueWithoutFrames, "continue-without-frames"},
    {Mutant::kDivideWithoutPosition, "divide-without-position"},
    {Mutant::kKeepReplacedRows, "keep-replaced-rows"},
    {Mutant::kSeedOldShuffles, "seed-old-shuffles"},
    {Mutant::kPlanAvoidableLoss, "plan-avoidable-loss"},
    {Mutant::kRestoreWithoutRewind, "restore-without-rewind"},
    {Mutant::kKeepPartialIndex, "keep-partial-index"},
    {Mutant::kHideFailure, "hide-failure"},
    {Mutant::kReleaseInError, "release-in-error"},
}};

// In the control log's replication: found by the scripts and seeds of
// tests/engine/storage/consensus.
inline constexpr std::array<MutantName, 13> kRaftMutantNames{{
    {Mutant::kRaftLeadsForEver, "raft-leads-for-ever"},
    {Mutant::kRaftCountsOldTerm, "raft-counts-old-term"},
    {Mutant::kRaftReadsUnasked, "raft-reads-unasked"},
    {Mutant::kRaftVotesLate, "raft-votes-late"},
    {Mutant::kRaftTrialEchoesTerm, "raft-trial-echoes-term"},
    {Mutant::kRaftVotesBeforeDisk, "raft-votes-before-disk"},
    {Mutant::kRaftConfirmsLeftovers, "raft-confirms-leftovers"},
    {Mutant::kRaftConfirmsBeforeDisk, "raft-confirms-before-disk"},
    {Mutant::kRaftVoterAtOnce, "raft-voter-at-once"},
    {Mutant::kRaftBelievesLateRefusals, "raft-believes-late-refusals"},
    {Mutant::kRaftKeepsCutMembers, "raft-keeps-cut-members"},
    {Mutant::kRaftCutsWhatAgrees, "raft-cuts-what-agrees"},
    {Mutant::kRaftStandsUntried, "raft-stands-untried"},
}};

// In sources: chosen with FORESHARD_MUTANT=NAME, and found by the source's tests.
inline constexpr std::array<MutantName, 3> kSourceMutantNames{{
    {Mutant::kReadCopiedFile, "read-copied-file"},
    {Mutant::kTrustHistory, "trust-history"},
    {Mutant::kTrustNewPartition, "trust-new-partition"},
}};

// Nothing when no mutant has that name.
constexpr std::optional<Mutant> mutantNamed(std::string_view name)
{
    for (const MutantName& entry : kMutantNames) {
        if (entry.name == name) return entry.mutant;
    }
    for (const MutantName& entry : kRaftMutantNames) {
        if (entry.name == name) return entry.mutant;
    }
    return std::nullopt;
}

#ifdef FORESHARD_MUTANTS
inline constexpr bool kMutantsBuilt = true;

namespace detail {
inline std::atomic<Mutant> selectedMutant{Mutant::kNone};
}

// For the whole process, before anything of an engine runs.
inline void selectMutant(Mutant which) { detail::selectedMutant = which; }
inline bool mutant(Mutant which)
{
    return detail::selectedMutant.load(std::memory_order_relaxed) == which;
}
#else
inline constexpr bool kMutantsBuilt = false;

inline void selectMutant(Mutant) {}
constexpr bool mutant(Mutant) { return false; }
#endif

}  // namespace foreshard
