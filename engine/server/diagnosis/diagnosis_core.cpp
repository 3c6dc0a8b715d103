#include "engine/server/diagnosis/diagnosis_core.h"

#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/server/diagnosis/lag_cause.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr char kLagKey[] = "lag";
constexpr WallMillis kFindingOutlastsMs = 2500;
constexpr WallMillis kSteadyGrowthMs = 12'000;
constexpr WallMillis kCauseSettlesMs = 2000;
constexpr WallMillis kSpillingLastsMs = 5000;
constexpr WallMillis kOutlookLastsMs = 10'000;
constexpr std::int64_t kCaughtUpMs = 3000;
constexpr int kVotesForAnotherCause = 3;

std::string lagPhrase(const ClusterSnapshot& status, const FlowTrend& trend,
                      const std::vector<Outlook>& outlooks)
{
    const std::string behind = spokenSpan(status.flow.lagMs) + " behind";
    const auto backlog = std::ranges::find(outlooks, finding::kBacklog, &Outlook::code);
    if (backlog != outlooks.end() && backlog->atMs != 0)
        return behind + ", caught up in about " + spokenSpan(backlog->atMs - status.wallMs);
    return trend.lagGrows(kSteadyGrowthMs / 2) ? behind + " and growing" : behind;
}

// Empty for a job that should be processing its input.
std::string idleReason(const ClusterSnapshot& status)
{
    if (status.state == EngineState::kFailed) return "Failed";
    if (status.job.phase == JobPhase::kNoJob)
        return std::ranges::any_of(status.catalog, &CatalogEntry::hasJob)
                   ? "Runs the jobs of its catalog"
                   : "No job yet";
    if (status.state == EngineState::kDone) return status.source.end ? "Finished" : "Stopped";
    if (isBeingChanged(status)) return "Being changed";
    if (status.job.phase == JobPhase::kStopped) return "Paused";
    return status.state == EngineState::kStarting ? "Starting" : "";
}

}  // namespace

// A lag that grows steadily is reported before it reaches the limit. So is that of a starved
// machine, which notices its input late.
bool DiagnosisCore::isBehind(const ClusterSnapshot& status, const DiagnosisLimits& limits) const
{
    const std::int64_t lagMs = status.flow.lagMs;
    if (lagMs >= limits.lagMs) return true;
    return 3 * lagMs >= limits.lagMs
           && (tracked_.contains(kLagKey) || trend_.lagGrows(kSteadyGrowthMs)
               || starvedMachine(status.time));
}

Diagnosis DiagnosisCore::observe(const ClusterSnapshot& status, const DiagnosisLimits& limits)
{
    const WallMillis now = status.wallMs;
    std::size_t rank = 0;
    const auto trackAll = [&](const Symptoms& symptoms) {
        for (const Symptom& one : symptoms)
            track(one.finding.code + ' ' + one.finding.machine, one, now, rank++);
    };
    const Symptoms faults = faultsOf(status);
    const bool isBlocked = std::ranges::any_of(faults, &Symptom::blocks);
    const bool runs = idleReason(status).empty();
    trend_.add(status, isBlocked || !runs);
    trackAll(faults);
    Diagnosis diagnosis;
    const bool behind = runs && !isBlocked && isBehind(status, limits);
    if (behind) {
        Finding cause = causeOfLag(status, trend_);
        cause.severity = limits.isBatch ? EventSeverity::kInfo : EventSeverity::kError;
        cause.sinceMs = now - status.flow.lagMs;
        trackLag(std::move(cause), now, rank++);
    } else if (auto spilling = expensiveSpilling(status, false);
               spilling && runs && !limits.isBatch) {
        trackAll({{*std::move(spilling), kSpillingLastsMs}});
    }
    if (runs) {
        Symptoms risks = risksOf(status, trend_);
        // An input with a backlog only seems quiet.
        std::erase_if(risks, [&](const Symptom& one) {
            return one.finding.code == finding::kWatermarkHeld && (behind || isBlocked);
        });
        diagnosis.outlooks = outlooks_.observe(status, trend_, behind);
        for (const Outlook& one : diagnosis.outlooks)
            if (one.warns && !limits.isBatch) risks.push_back({findingOf(one), kOutlookLastsMs});
        trackAll(risks);
    }
    diagnosis.findings = findings(now);
    diagnosis.summary = summaryOf(status, diagnosis);
    return diagnosis;
}

void DiagnosisCore::trackLag(Finding cause, WallMillis nowMs, std::size_t rank)
{
    if (const auto known = tracked_.find(kLagKey); known != tracked_.end()) {
        Tracked& lag = known->second;
        const bool isShown = lag.lastMs - lag.firstMs >= lag.symptom.lastsMs;
        lag.otherCauses = cause.code == lag.symptom.finding.code ? 0 : lag.otherCauses + 1;
        if (isShown && lag.otherCauses > 0 && lag.otherCauses < kVotesForAnotherCause)
            cause = lag.symptom.finding;
        else
            lag.otherCauses = 0;
    }
    track(kLagKey, {std::move(cause), kCauseSettlesMs}, nowMs, rank);
}

void DiagnosisCore::track(const std::string& key, Symptom symptom, WallMillis nowMs,
                          std::size_t rank)
{
    const auto [entry, isNew] = tracked_.try_emplace(key);
    Tracked& one = entry->second;
    if (isNew) one.firstMs = nowMs;
    WallMillis& since = symptom.finding.sinceMs;
    since = !isNew ? one.symptom.finding.sinceMs : since == 0 ? nowMs : since;
    one = {std::move(symptom), one.firstMs, nowMs, rank, one.otherCauses};
}

std::vector<Finding> DiagnosisCore::findings(WallMillis nowMs)
{
    std::erase_if(tracked_, [nowMs](const auto& entry) {
        return nowMs < entry.second.lastMs || nowMs - entry.second.lastMs > kFindingOutlastsMs;
    });
    std::vector<const Tracked*> lasting;
    for (const auto& [key, one] : tracked_)
        if (one.lastMs - one.firstMs >= one.symptom.lastsMs) lasting.push_back(&one);
    std::ranges::stable_sort(lasting, {}, [](const Tracked* one) {
        return std::pair(-static_cast<int>(one->symptom.finding.severity), one->rank);
    });
    std::vector<Finding> all;
    all.reserve(lasting.size());
    for (const Tracked* one : lasting)
        all.push_back(one->symptom.finding);
    return all;
}

std::string DiagnosisCore::summaryOf(const ClusterSnapshot& status,
                                     const Diagnosis& diagnosis) const
{
    std::string lead = idleReason(status);
    if (lead.empty() && status.flow.lagMs >= kCaughtUpMs)
        lead = lagPhrase(status, trend_, diagnosis.outlooks);
    const bool isBlocked = std::ranges::any_of(tracked_, [&status](const auto& entry) {
        return entry.second.symptom.blocks && entry.second.lastMs == status.wallMs;
    });
    if (lead.empty() && isBlocked) lead = "Stalled";
    if (diagnosis.findings.empty()) return lead.empty() ? kCaughtUpSummary : lead;
    const Finding& first = diagnosis.findings.front();
    if (lead.empty() && first.code == finding::kWatermarkHeld) lead = "Results wait";
    if (lead.empty() && first.code == finding::kOutputInError) lead = "Needs attention";
    return (lead.empty() ? kCaughtUpSummary + std::string(", but ") : lead + ": ") + first.text;
}

std::uint64_t DiagnosisCore::newlyMissingRows() const
{
    using Counts = FlowTrend::Counts;
    double rows = 0;
    for (const auto count : {&Counts::rejected, &Counts::late, &Counts::deadLetters})
        if (const double growth = trend_.growth(count, 1); std::isfinite(growth))
            rows += std::max(0.0, growth);
    return static_cast<std::uint64_t>(rows);
}

}  // namespace foreshard
