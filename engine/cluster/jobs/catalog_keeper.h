#pragma once
// CatalogKeeper keeps the catalog in the control log for one term. A version takes several blobs,
// so the keeper writes them beside the current ones, and then switches with one entry. Lives on the
// strand of the log.
#include "engine/cluster/jobs/job_catalog.h"
#include "engine/common/env/env.h"
#include "engine/storage/control_log/control_log.h"

namespace foreshard {

class CatalogKeeper {
public:
    // `log` outlives the keeper. kUnsupported: the stored catalog cannot be read.
    static Result<std::unique_ptr<CatalogKeeper>> open(ControlLog& log);
    // The encoded current version.
    static Result<Bytes> read(const ControlState& state);

    std::uint64_t version() const { return version_; }
    const Bytes& encoded() const { return encoded_; }
    // The next version may be committed at any moment.
    bool isWriting() const { return !writing_.empty(); }
    // Ignores a draft that is not the next version, or that arrives during another commit; its
    // sender repeats it. `committed` is called once the draft is the current version.
    void offer(Bytes draft, std::function<void()> committed);

private:
    explicit CatalogKeeper(ControlLog& log) : log_(log) {}
    void writeFrom(std::size_t part);

    ControlLog& log_;
    std::uint64_t version_ = 0;
    Bytes encoded_ = encodeCatalog({});
    Bytes writing_;  // stays set after a failure, whose entry the next term may still commit
    std::function<void()> committed_;
    Lifetime lifetime_;
};

}  // namespace foreshard
