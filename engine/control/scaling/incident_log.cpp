#include "engine/control/scaling/incident_log.h"

#include "engine/common/model/job/event_time.h"
#include "engine/forecast/capacity/capacity_rule.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Minute kIncidentCalmMinutes = 5;
constexpr Minute kIncidentStoreMinutes = 10;
constexpr Minute kIncidentGapMinutes = 60;
constexpr std::int64_t kRiseAwaitedMs = 180 * kCapacityMinuteMs;

bool isClearRise(const CapacityIncident& incident, Ppm load)
{
    return nodesOfLoad(load) >= 1.25 * nodesOfLoad(incident.baseLoad) + 0.1;
}

// A false alarm counts too, because its nodes were paid for.
bool isPeak(const CapacityIncident& incident)
{
    return isClearRise(incident, std::max(incident.peakLoad, incident.expectedLoad));
}

bool isPredicted(CapacityCause cause)
{
    return cause == CapacityCause::kForecast || cause == CapacityCause::kExpectation;
}

void addOutcome(const IncidentOutcome& minute, IncidentOutcome& sum)
{
    sum.work += minute.work;
    sum.lateWork += minute.lateWork;
    sum.nodeHours += minute.nodeHours;
    sum.longestWaitMs = std::max(sum.longestWaitMs, minute.longestWaitMs);
}

// The busiest minute represents each period, so that thinning never hides the peak.
void placeSample(const CapacitySample& sample, CapacityIncident& incident)
{
    std::vector<CapacitySample>& samples = incident.samples;
    const Minute period = std::max(incident.sampleMinutes, 1U);
    if (samples.empty() || sample.minute / period > samples.back().minute / period)
        samples.push_back(sample);
    else if (sample.load > samples.back().load)
        samples.back() = sample;
}

void addIncidentSample(const CapacitySample& sample, CapacityIncident& incident)
{
    placeSample(sample, incident);
    if (incident.samples.size() <= IncidentLog::kSamplesMax) return;
    incident.sampleMinutes *= 2;
    for (const CapacitySample& one : std::exchange(incident.samples, {}))
        placeSample(one, incident);
}

}  // namespace

CapacityIncident* IncidentLog::open()
{
    return incidents_.empty() || incidents_.back().endedMs != 0 ? nullptr : &incidents_.back();
}

void IncidentLog::ordered(const CapacityAction& action)
{
    if (action.kind != CapacityActionKind::kOrder || action.cause == CapacityCause::kLimits) return;
    const bool predicted = isPredicted(action.cause);
    // An earlier order that no rise followed is not the start of this peak.
    if (const CapacityIncident* last = open(); last != nullptr && !isPeak(*last)) {
        if (action.fromNodes <= last->fromNodes || (predicted && !isPredicted(last->cause)))
            close(action.takenMs);
    }
    if (open() == nullptr) {
        // A reactive order follows a rise that has already happened.
        const Ppm carried = loadOfNodes(kUsableNodeShare * action.fromNodes);
        incidents_.push_back({.id = incidents_.empty() ? 1 : incidents_.back().id + 1,
                              .cause = action.cause,
                              .actedMs = action.takenMs,
                              .fromNodes = action.fromNodes,
                              .baseLoad = std::min(action.load, carried)});
    }
    CapacityIncident& incident = incidents_.back();
    incident.toNodes = std::max(incident.toNodes, action.toNodes);
    calmMinutes_ = 0;
    if (!predicted) return;
    incident.expectedLoad = std::max(incident.expectedLoad, action.expectedLoad);
    if (incident.forecastMs == 0) incident.forecastMs = action.forecastMs;
}

void IncidentLog::observe(const CapacityInputs& inputs, std::uint32_t reactiveNodes)
{
    CapacityIncident* incident = open();
    if (incident == nullptr) return;
    const std::int64_t seenMs = incident->samples.empty()
                                    ? incident->actedMs
                                    : incident->samples.back().minute * kCapacityMinuteMs;
    // The engine was stopped.
    if (inputs.nowMs - seenMs > (kIncidentGapMinutes + incident->sampleMinutes) * kCapacityMinuteMs)
        return close(seenMs);
    const auto stamp = [&](std::int64_t& ms, bool reached) {
        if (ms == 0 && reached) ms = inputs.nowMs;
    };
    stamp(incident->readyMs, inputs.live > incident->fromNodes);
    stamp(incident->reactiveMs, reactiveNodes > incident->fromNodes);
    stamp(incident->loadCameMs, inputs.load > kUsableNodeShare * incident->fromNodes);
    incident->records += inputs.records;
    incident->lateRecords += inputs.lateRecords;
}

bool IncidentLog::served(const CapacitySample& sample, const SavingsEstimate::Step& step,
                         std::uint32_t requested)
{
    CapacityIncident* incident = open();
    if (incident == nullptr || sample.load == MinuteLoad::kMissing) return false;
    const std::int64_t atMs = sample.minute * kCapacityMinuteMs;
    addOutcome(step.chosen, incident->chosen);
    addOutcome(step.reactive, incident->reactive);
    addIncidentSample(sample, *incident);
    if (sample.load > incident->peakLoad) {
        incident->peakLoad = sample.load;
        incident->peakMs = atMs;
    }
    const bool fallen =
        isClearRise(*incident, incident->peakLoad) && requested < incident->toNodes
        && sample.load <= incident->baseLoad + (incident->peakLoad - incident->baseLoad) / 4;
    const bool drained = step.chosen.lateWork + step.reactive.lateWork <= 0;
    const bool calm = drained && (fallen || requested <= incident->fromNodes);
    calmMinutes_ = calm ? calmMinutes_ + 1 : 0;
    const bool expired = atMs - incident->actedMs >= (isPeak(*incident) ? kDayMs : kRiseAwaitedMs);
    if (calmMinutes_ < kIncidentCalmMinutes && !expired)
        return sample.minute % kIncidentStoreMinutes == 0;
    close(atMs + kCapacityMinuteMs);
    return true;
}

bool IncidentLog::recovered(std::int64_t failedMs, std::int64_t recoveryMs, std::int64_t targetMs)
{
    CapacityIncident* incident = open();
    if (incident == nullptr) return false;
    ++incident->recoveredShards;
    if (recoveryMs < incident->recoveryMs) return true;
    incident->failedMs = failedMs;
    incident->recoveryMs = recoveryMs;
    incident->recoveryTargetMs = targetMs;
    return true;
}

void IncidentLog::close(std::int64_t nowMs)
{
    CapacityIncident* incident = open();
    if (incident == nullptr) return;
    incident->endedMs = std::max(nowMs, incident->actedMs + 1);
    incidents_ = shown();
}

std::vector<CapacityIncident> IncidentLog::shown() const
{
    std::vector<CapacityIncident> peaks = incidents_;
    if (!peaks.empty() && !isPeak(peaks.back())) peaks.pop_back();
    if (peaks.size() > kIncidentsKept) peaks.erase(peaks.begin());
    return peaks;
}

}  // namespace foreshard
