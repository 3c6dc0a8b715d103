#pragma once
// What the edge must know of a pipeline after a restart. Every write batch stores it, so it is
// exactly as durable as the rows. engine/common/wire/FORMAT.md gives the bytes. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/ids.h"
#include "engine/common/base/result.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/status/stage_snapshot.h"
#include "engine/connectors/source/input_time.h"
#include "engine/dataflow/edge/table_counts.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

#include <map>
#include <span>

namespace foreshard {

struct ShardProgress {
    FrameNo lastN = 0;    // the shard's newest frame
    FrameNo outputN = 0;  // its newest frame whose outputs are in the buffer boxes
};
using ProgressByShard = std::map<ShardId, ShardProgress>;

// See docs/internals/rounds.md. Stages have their numbers from 1.
struct RoundProgress {
    bool isInTransaction = false;  // of the source
    bool hasTransactions = false;  // a batch has ever ended in one
    std::uint64_t reserved = 0;    // no later round has been ended in a shuffle
    std::map<std::uint32_t, std::uint64_t> layouts = {};  // a hash of each output stage's shards
    std::vector<OutputRound> boundaries = {};  // the last frames before recent splits and merges
    SourceSet loadingTables = {};  // added by an edit; their existing rows are one transaction
    bool hasFailures = false;      // an output may be in error, and withhold changes

    bool mayEndRound() const { return !isInTransaction && loadingTables.none(); }
    void awaitTables(const SourceSet& tables);
    // Call this for every read, in stream order.
    void noteRead(std::span<const InputTime> times);
    // See Source::Batch::endsInTransaction.
    void noteBlock(bool endsInTransaction)
    {
        isInTransaction = endsInTransaction;
        hasTransactions = hasTransactions || endsInTransaction;
    }
};

struct StageProgress {
    std::vector<EdgeStageReport> stages;  // as Plan::stages
    ProgressByShard shards = {};
    std::int64_t arrivalMs = kNoTime;  // of the newest rows
    // Of a plan with shuffles.
    std::uint64_t planHash = 0;
    std::map<std::size_t, ShuffleProgress> shuffles = {};  // by the stage that sends
    RoundProgress rounds = {};
    std::vector<TableCounts> tables = {};  // empty: no counts are stored, nor those of the steps
};

Bytes encodeProgress(const StageProgress& progress);
// No bytes are the start of a job. kCorrupt; kUnsupported for a newer version.
Result<StageProgress> decodeProgress(BytesView bytes, std::size_t stages);

}  // namespace foreshard
