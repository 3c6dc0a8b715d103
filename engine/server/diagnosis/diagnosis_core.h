#pragma once
// DiagnosisCore turns the statuses of a job, about one a second, into findings and one sentence. A
// symptom has to last before it is a finding, and a finding outlasts a short gap. Pure.
#include "engine/server/diagnosis/fault_rules.h"
#include "engine/server/diagnosis/outlook_core.h"

namespace foreshard {

// How the summary of a job begins while its results are current.
inline constexpr char kCaughtUpSummary[] = "Caught up";

struct DiagnosisLimits {
    std::int64_t lagMs = 10'000;
    bool isBatch = false;  // the job ends with its input, so that lag is no alert
};

class DiagnosisCore {
public:
    // Without incidents.
    Diagnosis observe(const ClusterSnapshot& status, const DiagnosisLimits& limits);
    void setLoadHistory(const LoadSeries& history) { outlooks_.setHistory(history); }
    // Rejected, late or skipped, since the status before the last one.
    std::uint64_t newlyMissingRows() const;

private:
    struct Tracked {
        Symptom symptom;
        WallMillis firstMs = 0;
        WallMillis lastMs = 0;
        std::size_t rank = 0;
        int otherCauses = 0;  // of the lag, in a row
    };

    bool isBehind(const ClusterSnapshot& status, const DiagnosisLimits& limits) const;
    void trackLag(Finding cause, WallMillis nowMs, std::size_t rank);
    void track(const std::string& key, Symptom symptom, WallMillis nowMs, std::size_t rank);
    std::vector<Finding> findings(WallMillis nowMs);
    std::string summaryOf(const ClusterSnapshot& status, const Diagnosis& diagnosis) const;

    FlowTrend trend_;
    OutlookCore outlooks_;
    std::map<std::string, Tracked> tracked_;
};

}  // namespace foreshard
