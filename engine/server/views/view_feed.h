#pragma once
// ViewFeed runs beside an engine and answers the requests of ViewReplicas. It follows a view only
// while somebody reads it, and stores nothing. Any thread may call.
#include "engine/common/env/env.h"
#include "engine/common/model/status/snapshot.h"

namespace foreshard {

class ViewFeed {
public:
    struct Engine {
        Disk& disk;
        std::string directory;
        std::function<ClusterSnapshot()> status;  // may block
    };
    using Reply = std::function<void(SharedBytes)>;

    static std::shared_ptr<ViewFeed> make();
    virtual ~ViewFeed() = default;

    // The network for the edge, on which the feed sees the frames. Call once.
    virtual Network& tap(Network& network) = 0;
    // The engine is used from start() until stop() returns.
    virtual void start(Engine engine) = 0;
    virtual void stop() = 0;
    virtual void request(SharedBytes message, Reply reply) = 0;
};

}  // namespace foreshard
