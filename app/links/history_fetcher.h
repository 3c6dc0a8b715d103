#pragma once
// HistoryFetcher runs a link's history requests on a thread of its own, one at a time. Only the
// newest request is answered. All calls are safe from any thread.
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/model/status/history_period.h"

#include <functional>
#include <mutex>
#include <optional>

namespace foreshard {

class HistoryFetcher {
public:
    // `wake` is called on the fetcher's thread when an answer is ready.
    explicit HistoryFetcher(std::function<void()> wake) : wake_(std::move(wake)) {}
    ~HistoryFetcher() { stop(); }

    // `read` may block.
    void request(std::function<Result<HistoryPeriod>()> read);
    std::optional<Result<HistoryPeriod>> take();
    // Waits for the request that is running, and drops the others.
    void stop();

private:
    std::uint64_t supersede();

    std::function<void()> wake_;
    std::mutex mutex_;  // guards the next two
    std::uint64_t newest_ = 0;
    std::optional<Result<HistoryPeriod>> answer_;
    StrandThread strand_{"fs-console-past"};
};

}  // namespace foreshard
