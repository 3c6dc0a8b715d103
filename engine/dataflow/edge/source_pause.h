#pragma once
// SourcePause stops an edge's source and clocks for a savepoint of the whole job
// (docs/internals/savepoints.md). Shuffles and stages keep working. Any thread may call.
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/common/env/env.h"

#include <atomic>

namespace foreshard {

// An edge as of its newest batch.
struct EdgeRest {
    // The batch is committed, and every stage has applied its frames and passed on their outputs.
    bool isQuiet = false;
    std::uint64_t batch = 0;
    std::uint64_t rowsSent = 0;  // into all shuffles
    std::uint64_t rowsReceived = 0;
    friend bool operator==(const EdgeRest&, const EdgeRest&) = default;
};

class SourcePause {
public:
    using Answer = std::function<void(const EdgeRest&)>;
    using Inspector = std::function<void(Answer)>;

    static constexpr Instant kForever{INT64_MAX};

    // Replaces the previous limit.
    void pauseUntil(Instant limit) { until_ = limit.nanos; }
    void resume() { until_ = INT64_MIN; }
    bool holds(Instant now) const { return now.nanos < until_; }
    bool isIndefinite() const { return until_ == kForever.nanos; }

    // Calls `answer` on the edge's strand, or at once if the edge has not started.
    void inspect(Answer answer) const
    {
        const auto inspector = inspector_.load();
        inspector ? (*inspector)(std::move(answer)) : answer({});
    }
    // For the edge.
    void attach(Inspector inspector)
    {
        inspector_.store(std::make_shared<const Inspector>(std::move(inspector)));
    }

private:
    std::atomic<std::int64_t> until_{INT64_MIN};
    AtomicSharedPtr<const Inspector> inspector_;
};

}  // namespace foreshard
