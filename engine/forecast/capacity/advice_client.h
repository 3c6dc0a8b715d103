#pragma once
// Control's side of the capacity protocol: copies the load history to the predictor in parts, and
// keeps the newest advice. Messages may be lost, repeated or reordered. Pure.
#include "engine/common/base/time.h"
#include "engine/common/model/capacity.h"

#include <optional>

namespace foreshard {

class AdviceClient {
public:
    // `firstId` differs from the ids of earlier control instances.
    explicit AdviceClient(std::uint64_t firstId) : historyId_(firstId) {}

    // The request to send now, if any. `revision` changes whenever a past minute changes.
    std::optional<CapacityRequest> request(Instant now, const LoadSeries& history,
                                           std::uint64_t revision, const CapacityTerms& terms);
    void onReply(const CapacityReply& reply);
    // Empty, with the gate kNoPredictor, if there is no recent advice.
    CapacityAdvice advice(Minute now, double clockSpeed = 1) const;

private:
    std::uint64_t historyId_;
    std::uint64_t revision_ = 0;
    std::optional<Minute> receivedEnd_;
    std::optional<Instant> sentAt_;
    Minute sentFrom_ = 0;
    Minute sentEnd_ = 0;
    CapacityAdvice advice_;
};

}  // namespace foreshard
