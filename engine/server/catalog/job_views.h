#pragma once
// JobViews keeps the copy of one job's materialized view, and waits until the copy has the rows
// that a session has pushed. Any thread.
#include "engine/server/views/view_replicas.h"

namespace foreshard::catalog {

class JobViews {
public:
    explicit JobViews(ViewReplicas::Options options) : replicas_(std::move(options))
    {
        replicas_.start();
    }

    ViewReplicas& replicas() { return replicas_; }
    // For the job's next generation.
    void replaceJob(std::uint32_t partitions)
    {
        replicas_.replaceJob(partitions);
        const std::lock_guard lock(mutex_);
        copied_.clear();
    }
    // Returns when the copy has the results of so many messages of each source table, and with
    // `awaitsSeeds` those of empty tables. False: other input has kept the job's shuffles busy, so
    // that is not certain.
    Result<bool> await(const sql::Output& view, const std::vector<std::uint64_t>& messages,
                       bool awaitsSeeds, const MayWait& mayWait);

private:
    Result<bool> awaitShuffles(std::vector<ClusterSnapshot> partitions, const MayWait& mayWait);

    std::mutex mutex_;                   // guards copied_
    std::vector<std::uint64_t> copied_;  // by source table; empty at first
    ViewReplicas replicas_;
};

}  // namespace foreshard::catalog
