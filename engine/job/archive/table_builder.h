#pragma once
// Builds the result table from shard states and their row files. With a limit, each group of shards
// and each row file is reduced to its best rows before the next one is loaded.
#include "engine/job/archive/results.h"

namespace foreshard {

// Adds the rows of one reference to `state`. `wanted` may be empty.
Status loadSpilledRows(Disk& disk, const DataDirectory& data, const SpilledRows& rows,
                       KeyedState& state, const KeyFilter& wanted = {});

class TableBuilder {
public:
    struct Request {
        Disk& disk;
        const DataDirectory& data;
        const CompiledJob& job;
        const ResultQuery& query;
        std::size_t index = 0;  // into CompiledJob::results()
        std::int64_t streamTimeMs = kNoTime;

        const JobResult& result() const { return job.results().at(index); }
        Offset to() const { return query.asOf.value_or(UINT64_MAX); }
        // Whether a row belongs to a top list depends on all other keys.
        bool ranks() const { return result().top != nullptr; }
        KeyFilter wantedKeys() const;  // empty: all
        bool isLimited() const { return query.rows.limit && !query.key && !ranks(); }
    };

    // Borrows the request.
    explicit TableBuilder(const Request& request);

    // REQUIRES: no other group has a key of this one.
    Status add(ShardStates group);
    Result<ResultTable> finish();

private:
    ResultTable tableOf(ShardStates states) const;
    Status addRowFile(const SpilledRows& rows);
    Status keepBest(ShardStates states);

    const Request& request_;
    ShardStates states_;  // without a limit; the first one collects the row files
    ResultTable best_;    // with a limit
};

}  // namespace foreshard
