#pragma once
// The predictor's side of the capacity protocol: keeps a copy of control's load history and runs
// the CapacityAdvisor on it, away from the strand that answers short-horizon requests.
#include "engine/common/env/env.h"
#include "engine/common/model/capacity.h"
#include "engine/forecast/capacity/forecast/load_network.h"

#include <functional>
#include <memory>

namespace foreshard {

class CapacityAdvisor;

struct AdviceOptions {
    std::shared_ptr<LoadNetwork> network{};  // null: only the linear model runs
    // Starts `work` on another thread, or drops it. Empty: the work runs on the strand.
    std::function<void(std::function<void()> work)> background{};
};

class AdviceService {
public:
    using Reply = std::function<void(const CapacityReply&)>;

    AdviceService(Strand& strand, AdviceOptions options);

    // Replies immediately, and again when newer advice is ready. Ignores an invalid request.
    void onRequest(const CapacityRequest& request, Reply reply);

private:
    struct Job;

    void store(const CapacityRequest& request);
    void startJob();
    void collectJob();

    Strand& strand_;
    AdviceOptions options_;
    std::shared_ptr<CapacityAdvisor> advisor_;  // used only by the running job
    std::shared_ptr<Job> job_;
    std::uint64_t historyId_ = 0;
    LoadSeries history_;
    CapacityTerms terms_;
    bool isComplete_ = false;
    bool hasChanged_ = false;  // since the last job started
    CapacityAdvice advice_;
    Reply reply_;
    Lifetime lifetime_;
};

}  // namespace foreshard
