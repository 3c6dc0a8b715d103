#pragma once
// The capacity that control plans without a forecast: a RuleBlend that follows the load history.
// Pure.
#include "engine/forecast/capacity/rule_blend.h"

namespace foreshard {

class ReactivePolicy {
public:
    // Takes the new minutes of `history`. `revision` changes whenever a past minute changes. The
    // whole history is then read again, one day with each call.
    void update(const LoadSeries& history, std::uint64_t revision, const CapacityTerms& terms);

    // The nodes to have after the last minute, including headroom.
    double capacity() const { return capacity_; }
    bool isTuned() const { return rules_ && rules_->isTuned(); }

private:
    std::optional<RuleBlend> rules_;
    CapacityTerms terms_;
    std::uint64_t revision_ = 0;
    Minute end_ = 0;
    double capacity_ = 0;
};

}  // namespace foreshard
