#include "engine/server/diagnosis/cluster_diagnosis.h"

#include "engine/common/base/check.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/job_findings.h"

#include <algorithm>
#include <functional>
#include <tuple>

namespace foreshard {
namespace {

// Every job that such a fault affects reports it.
bool concernsAllJobs(const std::string& code)
{
    using namespace finding;
    const auto is = [&code](auto... codes) { return ((code == codes) || ...); };
    return is(kMachineUnreachable, kStarvedMachine, kDiskFull, kDiskLow, kDiskFills,
              kBrokerUnavailable, kFrequentElections, kNoQuorum, kUnresponsive);
}

// Of jobs without alerts or lag, the greatest gives the verdict.
enum class JobStanding : std::uint8_t {
    kAbsent,
    kFinished,
    kCaughtUp,
    kInterrupted
};

JobStanding standingOf(const ClusterSnapshot& status, const Diagnosis& diagnosis)
{
    if (status.job.phase == JobPhase::kNoJob) return JobStanding::kAbsent;
    if (status.state == EngineState::kDone && status.source.end) return JobStanding::kFinished;
    return diagnosis.summary.starts_with(kCaughtUpSummary) ? JobStanding::kCaughtUp
                                                           : JobStanding::kInterrupted;
}

auto urgencyOfJob(const ClusterSnapshot& status, const Diagnosis& diagnosis)
{
    const JobStanding standing = standingOf(status, diagnosis);
    const std::vector<Finding>& findings = diagnosis.findings;
    const bool hasOwnAlert = std::ranges::any_of(
        findings, [](const Finding& one) { return one.isAlert() && !concernsAllJobs(one.code); });
    return std::make_tuple(findings.empty() ? EventSeverity::kInfo : findings.front().severity,
                           hasOwnAlert, standing,
                           standing == JobStanding::kInterrupted ? status.flow.lagMs : 0);
}

// The verdict names a job only if there is something to say about that job.
std::string verdictOfCluster(const ClusterSnapshot& worst, const Diagnosis& diagnosis)
{
    const bool isAboutJob =
        standingOf(worst, diagnosis) == JobStanding::kInterrupted
        || (!diagnosis.findings.empty() && !concernsAllJobs(diagnosis.findings.front().code));
    return withJobName(isAboutJob ? printable(worst.jobName) : "", diagnosis.summary);
}

void addFindingsOfJob(const std::string& job, const Diagnosis& diagnosis, std::vector<Finding>& all)
{
    for (const Finding& one : diagnosis.findings) {
        const bool isShared = concernsAllJobs(one.code);
        const auto repeats = [&one](const Finding& other) {
            return other.code == one.code && other.machine == one.machine;
        };
        if (isShared && std::ranges::any_of(all, repeats)) continue;
        Finding& added = all.emplace_back(one);
        if (isShared || job.empty()) continue;
        // Readers would take a stage, a line, a shard or a failure for one of the cluster's status.
        added = {.code = one.code,
                 .severity = one.severity,
                 .text = withJobName(job, one.text),
                 .advice = one.advice,
                 .sinceMs = one.sinceMs,
                 .machine = one.machine};
    }
}

}  // namespace

ClusterDiagnosis::Outcome ClusterDiagnosis::observe(std::span<const ClusterSnapshot> statuses,
                                                    const DiagnosisLimits& limits)
{
    FS_CHECK(!statuses.empty() && statuses.front().jobName.empty());
    Outcome outcome;
    std::vector<std::pair<const ClusterSnapshot*, const Diagnosis*>> ranked;
    for (const ClusterSnapshot& status : statuses) {
        const std::string name = printable(status.jobName);
        DiagnosisCore& core = cores_[name];
        Job& job = outcome.jobs[name];
        job.diagnosis = core.observe(status, limits);
        job.lagMs = status.flow.lagMs;
        job.missingRows = core.newlyMissingRows();
        ranked.emplace_back(&status, &job.diagnosis);
    }
    std::erase_if(cores_,
                  [&outcome](const auto& one) { return !outcome.jobs.contains(one.first); });
    std::ranges::stable_sort(ranked, std::greater(),
                             [](const auto& one) { return urgencyOfJob(*one.first, *one.second); });

    Diagnosis& cluster = outcome.cluster;
    cluster.summary = verdictOfCluster(*ranked.front().first, *ranked.front().second);
    cluster.outlooks = outcome.jobs.at("").diagnosis.outlooks;
    for (const auto& [status, diagnosis] : ranked)
        addFindingsOfJob(printable(status->jobName), *diagnosis, cluster.findings);
    std::ranges::stable_sort(cluster.findings, std::greater(), &Finding::severity);
    return outcome;
}

std::vector<Incident> incidentsOfJob(const std::string& job, std::span<const Incident> all)
{
    std::vector<Incident> own;
    for (const Incident& one : all)
        if (std::ranges::any_of(one.causes, [&job](const IncidentCause& cause) {
                return concernsAllJobs(cause.code) || jobNamedIn(cause.text) == job;
            }))
            own.push_back(one);
    return own;
}

}  // namespace foreshard
