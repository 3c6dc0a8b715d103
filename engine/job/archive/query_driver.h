#pragma once
// QueryDriver answers look-ups over the data directory, and reads checkpoints back for control, on
// a strand of its own, so that a long one never delays a record. Listens at "query".
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/message.h"
#include "engine/query/state/keyed_operator.h"

#include <atomic>
#include <functional>
#include <string>

namespace foreshard {

class StateFileChecker;

// Restores what a partition's log has of the time before a move or failover. Returns a data
// directory that is valid until the next call. Blocks.
using RestorePast = std::function<Result<std::string>()>;

class QueryDriver {
public:
    // Borrows both.
    QueryDriver(Env& env, const KeyedOperator& keyed, DataDirectory dataDirectory)
        : env_(env), operator_(keyed), dataDirectory_(std::move(dataDirectory))
    {
    }
    ~QueryDriver() { env_.network.close("query"); }
    QueryDriver(const QueryDriver&) = delete;
    QueryDriver& operator=(const QueryDriver&) = delete;

    void setPast(RestorePast past) { past_ = std::move(past); }
    Status start();
    // Any thread: what is still to be answered is dropped, as the process ends.
    void end() { ended_ = true; }

private:
    void onMessage(const std::string& from, const Bytes& message);
    void onLocate(const LocateRequest& request);
    void onResults(const Command& command);
    void onScrub(const std::string& from, const ScrubRequest& request);

    Env& env_;
    const KeyedOperator& operator_;
    DataDirectory dataDirectory_;
    std::atomic<bool> ended_ = false;
    std::shared_ptr<StateFileChecker> stateFiles_;
    RestorePast past_;
};

}  // namespace foreshard
