#include "engine/server/diagnosis/incident_book.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/field_codec.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/finding_codes.h"
#include "engine/common/model/status/job_findings.h"

#include <algorithm>

namespace foreshard {

// For field_codec.h, which finds them by their arguments.
static auto fieldsOf(IncidentCause& one)
{
    return std::tie(one.code, one.severity, one.text, one.advice, one.beganMs, one.seenMs);
}
static auto fieldsOf(Incident& one)
{
    return std::tie(one.id, one.beganMs, one.seenMs, one.isOver, one.causes, one.lagMaxMs,
                    one.rowsMissing, one.effect, one.revision, one.notified);
}

namespace {

constexpr WallMillis kNotifiedWithinMs = 86'400'000;
constexpr WallMillis kRecentIncidentMs = 600'000;
constexpr WallMillis kObservationGapMs = 12'000;
constexpr std::int64_t kLateResultsMs = 2000;
constexpr char kFlowGroup[] = "flow";
constexpr char kMissingGroup[] = "missing";

// Alerts of one group are causes and effects of each other.
std::string groupOf(const std::string& code)
{
    using namespace finding;
    for (const char* missing : {kRowsRejected, kRowsLate, kDeadLetters, kInputLost})
        if (code == missing) return kMissingGroup;
    for (const char* alone :
         {kWatermarkHeld, kRecoveryTargetMissed, kFrequentElections, kDiskLow, kValueErrors,
          kOutputInError, kInputLow, kFallsBehind, kDiskFills, kInputExpires})
        if (code == alone) return alone;
    return kFlowGroup;
}

std::string effectOf(const Incident& incident)
{
    const auto has = [&incident](const char* code) {
        return std::ranges::count(incident.causes, code, &IncidentCause::code) > 0;
    };
    if (has(finding::kInputLost)) return "the deleted input is missing from the results";
    if (groupOf(incident.causes.front().code) == kMissingGroup)
        return incident.rowsMissing < 2 ? "rows are missing from the results"
                                        : "at least " + std::to_string(incident.rowsMissing)
                                              + " rows are missing from the results";
    if (has(finding::kOutputInError))
        return "queries of the output fail, and its sinks get no changes";
    if (has(finding::kValueErrors)) return "some results were computed from NULL values";
    if (has(finding::kWatermarkHeld)) return "windows stay open while it lasts";
    if (has(finding::kEngineFailed)) return "results stop until the job is started again";
    if (incident.lagMaxMs >= kLateResultsMs)
        return "results were up to " + spokenSpan(incident.lagMaxMs) + " late";
    if (has(finding::kSinkRefusing)) return "results do not reach the sink while it lasts";
    if (has(finding::kNoQuorum))
        return "the lag was not measured, and a further failure could not be repaired";
    if (has(finding::kUnresponsive)) return "the lag was not measured";
    for (const char* stop : {finding::kBrokerUnavailable, finding::kSourceUnavailable})
        if (has(stop)) return "new input was not read";
    return "no effect on results was measured";
}

bool isSound(const Incident& one)
{
    return !one.causes.empty() && one.causes.size() <= IncidentBook::kCausesMax
           && isEventTime(one.beganMs) && isEventTime(one.seenMs) && isEventTime(one.lagMaxMs);
}

// True: the finding is a new cause.
bool addCause(Incident& incident, const Finding& finding, WallMillis nowMs)
{
    auto& causes = incident.causes;
    auto cause = std::ranges::find(causes, finding.code, &IncidentCause::code);
    const bool isNew = cause == causes.end();
    if (isNew && causes.size() == IncidentBook::kCausesMax) {
        if (finding.severity <= causes.back().severity) return false;
        causes.pop_back();
    }
    if (isNew)
        cause = causes.insert(causes.end(), {.code = finding.code, .beganMs = finding.sinceMs});
    // Of several findings with one code, the first is the most urgent.
    if (cause->seenMs != nowMs)
        *cause = {finding.code,   finding.severity, finding.text,
                  finding.advice, cause->beganMs,   nowMs};
    std::ranges::stable_sort(causes, std::greater(), &IncidentCause::severity);
    return isNew;
}

}  // namespace

Incident& IncidentBook::incidentFor(const Finding& finding, const Observation& seen)
{
    WallMillis beganMs = finding.sinceMs;
    for (Incident& one : incidents_) {
        const IncidentCause& cause = one.causes.front();
        if (groupOf(cause.code) != groupOf(finding.code)
            || jobNamedIn(cause.text) != jobNamedIn(finding.text))
            continue;
        if (!one.isOver) return one;
        beganMs = std::clamp(one.seenMs, std::min(beganMs, seen.nowMs), seen.nowMs);
    }
    return incidents_.emplace_back(Incident{seen.newId + incidents_.size(), beganMs});
}

void IncidentBook::observe(const Observation& seen)
{
    // After a start or an election, symptoms need some time to become findings again.
    if (std::abs(seen.nowMs - std::exchange(observedMs_, seen.nowMs)) > kObservationGapMs
        || !seen.isComplete)
        observingSinceMs_ = seen.nowMs;
    for (const Finding& finding : seen.findings) {
        if (!finding.isAlert()) continue;
        Incident& incident = incidentFor(finding, seen);
        if (addCause(incident, finding, seen.nowMs)) ++incident.revision;
        if (std::exchange(incident.seenMs, seen.nowMs) != seen.nowMs
            && groupOf(finding.code) == kMissingGroup)
            incident.rowsMissing += seen.missingRows;
        if (groupOf(finding.code) == kFlowGroup)
            incident.lagMaxMs = std::max(incident.lagMaxMs, seen.lagMs);
        incident.effect = effectOf(incident);
    }
    for (Incident& one : incidents_) {
        const WallMillis quietMs =
            std::min(std::abs(seen.nowMs - one.seenMs), seen.nowMs - observingSinceMs_);
        if (one.isOver || quietMs < kQuietMs) continue;
        one.isOver = true;
        ++one.revision;
    }
    trim();
}

void IncidentBook::trim()
{
    std::ranges::stable_sort(incidents_, {},
                             [](const Incident& one) { return std::pair(one.beganMs, one.id); });
    while (incidents_.size() > kIncidentsKept) {
        const auto over = std::ranges::find_if(incidents_, &Incident::isOver);
        const bool isOld =
            over != incidents_.end() && incidents_.back().seenMs - over->seenMs > kRecentIncidentMs;
        if (!isOld && incidents_.size() <= kIncidentsMax) return;
        incidents_.erase(over == incidents_.end() ? incidents_.begin() : over);
    }
}

bool IncidentBook::merge(std::span<const Incident> others)
{
    const std::vector<Incident> before = incidents_;
    for (const Incident& other : others) {
        if (!isSound(other)) continue;
        const auto own = std::ranges::find(incidents_, other.id, &Incident::id);
        if (own == incidents_.end()) {
            incidents_.push_back(other);
            continue;
        }
        const std::uint32_t notified = std::max(own->notified, other.notified);
        if (std::pair(other.revision, other.seenMs) > std::pair(own->revision, own->seenMs))
            *own = other;
        own->notified = notified;
    }
    trim();
    return incidents_ != before;
}

std::optional<Incident> IncidentBook::nextNotification(WallMillis nowMs) const
{
    for (const Incident& one : incidents_)
        if (one.notified < one.revision && nowMs - one.seenMs < kNotifiedWithinMs) return one;
    return std::nullopt;
}

void IncidentBook::noteNotified(std::uint64_t id, std::uint32_t revision)
{
    for (Incident& one : incidents_)
        if (one.id == id) one.notified = std::max(one.notified, revision);
}

Bytes IncidentBook::encode() const { return encodeFields(incidents_); }

Result<IncidentBook> IncidentBook::decode(BytesView stored)
{
    FS_TRY(const std::vector<Incident> incidents, decodeFields<std::vector<Incident>>(stored));
    IncidentBook book;
    book.merge(incidents);
    return book;
}

}  // namespace foreshard
