#pragma once
// StopPreparation takes a machine through the steps of maintenance.h, one status at a time. Pure.
#include "engine/common/model/maintenance.h"

namespace foreshard {

class StopPreparation {
public:
    explicit StopPreparation(std::string machine) : machine_(std::move(machine)) {}

    const std::string& machine() const { return machine_; }

    // The caller sends the verdict's step, and continues until the verdict is kReady or kUnsafe.
    // `nowMs` is that of a steady clock.
    StopVerdict advance(const ClusterSnapshot& status, std::int64_t nowMs)
    {
        StopVerdict verdict = stopVerdictOf(status, machine_);
        const auto isWithin = [&](std::int64_t ms) { return sentMs_ && nowMs - *sentMs_ < ms; };
        if (verdict.safety == StopSafety::kUnsafe && isWithin(kSettlesMs))
            return {StopSafety::kAfterHandOver, "waiting for the cluster to settle"};
        if (!verdict.step) return verdict;
        if (verdict.step->index() == sentKind_ && isWithin(kRepeatMs))
            return {verdict.safety, verdict.text};
        sentMs_ = nowMs;
        sentKind_ = verdict.step->index();
        return verdict;
    }

private:
    // A new leader has not heard the other machines yet, and a move causes a short lag.
    static constexpr std::int64_t kSettlesMs = 15'000;
    static constexpr std::int64_t kRepeatMs = 3000;

    std::string machine_;
    std::optional<std::int64_t> sentMs_;
    std::size_t sentKind_ = 0;
};

}  // namespace foreshard
