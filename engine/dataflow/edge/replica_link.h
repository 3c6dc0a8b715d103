#pragma once
// ReplicaLink joins an edge's boxes to their second copy: batches and the source's files go there,
// and its word comes back to the boxes, for which a batch is durable only then. Lives on the edge's
// strand.
#include "engine/storage/box/box_store.h"
#include "engine/dataflow/edge/box_replica.h"
#include "engine/dataflow/edge/edge_options.h"
#include "engine/common/env/env.h"

#include <functional>
#include <memory>
#include <vector>

namespace foreshard {

class ReplicaLink {
public:
    // All of them outlive it. REQUIRES: options.replica.
    ReplicaLink(Env& env, const EdgeOptions& options, BoxStore& boxes,
                std::function<void(const Error&)> fail);
    ~ReplicaLink();
    ReplicaLink(const ReplicaLink&) = delete;
    ReplicaLink& operator=(const ReplicaLink&) = delete;

    // For whoever reads the source: what it saves on this disk goes with the next batch.
    Env& sourceEnv() { return sourceEnv_; }
    // Before the first batch is appended.
    void begin(bool pushed);
    // To the next batch.
    void attach(std::shared_ptr<const BlockRecipe> recipe) { recipe_ = std::move(recipe); }
    void passRetentionOn();
    // Adds what there is to say of the copy.
    void describe(SourceSnapshot& source) const;

private:
    const EdgeOptions& options_;
    BoxStore& boxes_;
    std::function<void(const Error&)> fail_;
    std::vector<SourceAid> saved_;  // since the newest batch
    std::shared_ptr<const BlockRecipe> recipe_;
    std::unique_ptr<Disk> sourceDisk_;
    Env sourceEnv_;
    Lifetime lifetime_;
};

}  // namespace foreshard
