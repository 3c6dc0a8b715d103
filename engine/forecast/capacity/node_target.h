#pragma once
// NodeTarget turns a fluctuating need for nodes into a stable count. The count rises immediately.
// It falls after a minute of clearly lower need, but not before the newest node has reached its
// minimum lifetime: provisioners remove the newest nodes first. Pure; inline because tuning calls
// it millions of times.
#include "engine/forecast/capacity/capacity_rule.h"

namespace foreshard {

class NodeTarget {
public:
    static constexpr std::int64_t kLifetimeMs = 10 * kCapacityMinuteMs;
    // Nodes are released only above this multiple of the need.
    static constexpr double kKept = 1.12;

    NodeTarget() = default;
    NodeTarget(int nodes, std::int64_t heldUntilMs) : nodes_(nodes), heldUntilMs_(heldUntilMs) {}

    // A node that is ordered now works after `terms.leadMs`.
    void follow(double needed, std::int64_t nowMs, const CapacityTerms& terms)
    {
        follow(wholeNodes(needed, terms), wholeNodes(kKept * needed, terms), nowMs, terms.leadMs);
    }

    // Orders up to `least`, and releases down to `most`.
    void follow(int least, int most, std::int64_t nowMs, std::int64_t leadMs)
    {
        if (least > nodes_) {
            nodes_ = least;
            heldUntilMs_ = nowMs + leadMs + kLifetimeMs;
        }
        recentlyKept_ = std::max(recentlyKept_, most);
        if (most < nodes_ && nowMs - reviewedMs_ < kCapacityMinuteMs) return;
        if (nowMs >= heldUntilMs_) nodes_ = std::min(nodes_, recentlyKept_);
        reviewedMs_ = nowMs;
        recentlyKept_ = 0;
    }

    // 0 before the first need.
    std::uint32_t nodes() const { return static_cast<std::uint32_t>(nodes_); }

private:
    int nodes_ = 0;
    int recentlyKept_ = 0;  // the highest `most` after reviewedMs_
    std::int64_t heldUntilMs_ = 0;
    std::int64_t reviewedMs_ = 0;
};

}  // namespace foreshard
