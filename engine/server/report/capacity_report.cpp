#include "engine/server/report/capacity_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/autoscale_text.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/text_line.h"

#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using nlohmann::ordered_json;

double inNodes(Ppm load) { return static_cast<double>(load) / kOneNode; }

ordered_json timeOrNull(std::int64_t ms) { return ms == 0 ? ordered_json() : ordered_json(ms); }

ordered_json capacityActionsJson(const std::vector<CapacityAction>& actions)
{
    ordered_json list = ordered_json::array();
    for (const CapacityAction& action : actions) {
        list.push_back({{"id", action.id},
                        {"kind", nameOf(action.kind)},
                        {"cause", nameOf(action.cause)},
                        {"text", describe(action)},
                        {"load", inNodes(action.load)},
                        {"expected_load", inNodes(action.expectedLoad)},
                        {"forecast_ms", timeOrNull(action.forecastMs)},
                        {"taken_ms", action.takenMs},
                        {"ready_ms", timeOrNull(action.readyMs)},
                        {"load_came_ms", timeOrNull(action.loadCameMs)},
                        {"reactive_ms", timeOrNull(action.reactiveMs)},
                        {"evaluated", action.evaluated}});
        if (action.kind == CapacityActionKind::kPrepareShard) {
            list.back()["shard"] = action.shard.value;
        } else {
            list.back()["from_nodes"] = action.fromNodes;
            list.back()["to_nodes"] = action.toNodes;
            list.back()["reactive_nodes"] = action.reactiveNodes;
        }
    }
    return list;
}

ordered_json capacityAdviceJson(const CapacityAdvice& advice)
{
    ordered_json curve = ordered_json::array();
    for (const ForecastPoint& point : advice.curve) {
        curve.push_back({{"time_ms", point.minute * 60'000},
                         {"p10", inNodes(point.p10)},
                         {"p50", inNodes(point.p50)},
                         {"p90", inNodes(point.p90)}});
    }
    return {{"gate", nameOf(advice.gate)},
            {"model", advice.model},
            {"problem", advice.problem},
            {"saved_share", advice.savedShare},
            {"replayed_minutes", advice.replayedMinutes},
            {"peak", inNodes(advice.peak)},
            {"capacity", inNodes(advice.capacity)},
            {"curve", curve}};
}

void addCapacityTotals(ordered_json& json, const CapacityTotals& totals)
{
    json["node_seconds"] = totals.nodeSeconds;
    json["records"] = totals.records;
    json["late_records"] = totals.lateRecords;
    json["node_hours_saved"] = totals.nodeHoursSaved;
    json["late_records_saved"] = totals.lateRecordsSaved;
}

std::string capacityTotalLines(const CapacityTotals& totals)
{
    return line(
        "\n  used: %.2f node-hours; %llu of %llu records were late"
        "\n  saved against the reactive rule (estimate): %.2f node-hours, %.0f late records",
        totals.nodeSeconds / 3600, static_cast<unsigned long long>(totals.lateRecords),
        static_cast<unsigned long long>(totals.records), totals.nodeHoursSaved,
        totals.lateRecordsSaved);
}

std::string capacityForecastLine(const CapacitySnapshot& capacity)
{
    const CapacityAdvice& advice = capacity.advice;
    std::string out = "\n  forecast: " + describe(advice);
    if (!advice.model.empty()) out += "; model: " + printable(advice.model);
    if (capacity.historyMinutes > 0)
        out += "; history: " + capacitySpanText(capacity.historyMinutes * 60'000);
    const auto peak = std::ranges::max_element(advice.curve, {}, &ForecastPoint::p50);
    if (peak == advice.curve.end()) return out;
    return out
           + line("\n  highest forecast load (p50): %.2f at %s UTC", inNodes(peak->p50),
                  capacityTimeText(peak->minute * 60'000).c_str());
}

ordered_json incidentOutcomeJson(const IncidentOutcome& outcome)
{
    return {{"late_share", outcome.work > 0 ? outcome.lateWork / outcome.work : 0},
            {"longest_wait_ms", outcome.longestWaitMs},
            {"node_hours", outcome.nodeHours}};
}

ordered_json capacityIncidentJson(const CapacityIncident& one)
{
    return {{"id", one.id},
            {"cause", nameOf(one.cause)},
            {"forecast_ms", timeOrNull(one.forecastMs)},
            {"taken_ms", one.actedMs},
            {"ready_ms", timeOrNull(one.readyMs)},
            {"load_came_ms", timeOrNull(one.loadCameMs)},
            {"reactive_ms", timeOrNull(one.reactiveMs)},
            {"ended_ms", timeOrNull(one.endedMs)},
            {"from_nodes", one.fromNodes},
            {"to_nodes", one.toNodes},
            {"peak_load", inNodes(one.peakLoad)},
            {"records", one.records},
            {"late_records", one.lateRecords},
            {"with_prediction", incidentOutcomeJson(one.chosen)},
            {"without_prediction", incidentOutcomeJson(one.reactive)},
            {"recovered_shards", one.recoveredShards},
            {"recovery_ms", one.recoveryMs},
            {"recovery_target_ms", one.recoveryTargetMs}};
}

bool isCapacityEvent(EventCode code)
{
    return (code >= EventCode::kAutoscaleChanged && code <= EventCode::kShardPrepared)
           || (code >= EventCode::kCapacityGateChanged && code <= EventCode::kLoadHistorySeeded);
}

}  // namespace

ordered_json capacityJson(const CapacitySnapshot& capacity)
{
    ordered_json json = {{"mode", nameOf(capacity.mode)},
                         {"min_nodes", capacity.terms.minNodes},
                         {"max_nodes", capacity.terms.maxNodes},
                         {"max_wait_ms", capacity.terms.lateAfterMs},
                         {"late_share", capacity.terms.lateShare},
                         {"now_ms", capacity.nowMs},
                         {"clock_speed", capacity.clockSpeed},
                         {"wanted", capacity.wanted},
                         {"reactive_wanted", capacity.reactiveWanted},
                         {"cause", nameOf(capacity.cause)},
                         {"live", capacity.live},
                         {"starting", capacity.starting},
                         {"draining", capacity.draining},
                         {"offered_load", inNodes(capacity.offeredLoad)},
                         {"known_work_seconds", capacity.knownWork},
                         {"lateness_correction", capacity.correction},
                         {"lead_ms", capacity.terms.leadMs},
                         {"lead_measured", capacity.leadMeasured},
                         {"provisioner", capacity.provisioner},
                         {"problem", capacity.problem},
                         {"history_minutes", capacity.historyMinutes}};
    addCapacityTotals(json, capacity.totals);
    json["forecast"] = capacityAdviceJson(capacity.advice);
    json["expectations"] = ordered_json::array();
    for (const LoadExpectation& one : capacity.expectations) {
        json["expectations"].push_back({{"id", one.id},
                                        {"factor", one.factor},
                                        {"from_ms", one.fromMs},
                                        {"until_ms", one.untilMs},
                                        {"base_load", inNodes(one.baseLoad)},
                                        {"due", one.baseFixed}});
    }
    json["actions"] = capacityActionsJson(capacity.actions);
    json["planned"] = ordered_json::array();
    for (const PlannedAction& one : capacity.planned) {
        json["planned"].push_back({{"kind", nameOf(one.kind)},
                                   {"at_ms", one.atMs},
                                   {"ready_ms", one.readyMs},
                                   {"from_nodes", one.fromNodes},
                                   {"to_nodes", one.toNodes}});
    }
    json["incidents"] = ordered_json::array();
    for (const CapacityIncident& one : capacity.incidents)
        json["incidents"].push_back(capacityIncidentJson(one));
    return json;
}

std::string capacitySummary(const CapacitySnapshot& capacity)
{
    const CapacityTerms& terms = capacity.terms;
    const bool enabled = capacity.mode != AutoscaleMode::kOff;
    std::string out = "\nautoscaling: "
                      + describe(AutoscaleSettings{capacity.mode, terms.minNodes, terms.maxNodes,
                                                   terms.lateAfterMs, terms.lateShare});
    if (!capacity.problem.empty()) out += "\n  PROBLEM: " + printable(capacity.problem);
    if (enabled) {
        out += line("\n  nodes: %u live, %u starting, %u draining", capacity.live,
                    capacity.starting, capacity.draining);
        if (capacity.wanted > 0)
            out +=
                line("; %u wanted (reactive rule: %u)", capacity.wanted, capacity.reactiveWanted);
        out += line("\n  load: %.2f nodes; known work: %.1f node-seconds; lead: %s (%s)",
                    inNodes(capacity.offeredLoad), capacity.knownWork,
                    capacitySpanText(terms.leadMs).c_str(),
                    capacity.leadMeasured ? "measured" : "assumed");
        if (capacity.correction >= 0.005)
            out +=
                line("\n  measured lateness adds %.0f %% of capacity", 100 * capacity.correction);
        out += capacityTotalLines(capacity.totals);
    }
    if (enabled || !capacity.advice.curve.empty()) out += capacityForecastLine(capacity);
    for (const LoadExpectation& one : capacity.expectations)
        out += "\n  " + describe(one);
    return out;
}

std::string capacityLines(const CapacitySnapshot& capacity)
{
    std::string out = capacitySummary(capacity).substr(1) + "\n";
    out += "  provisioner: " + printable(capacity.provisioner) + "\n";
    const CapacityAdvice& advice = capacity.advice;
    if (!advice.problem.empty()) out += "  model problem: " + printable(advice.problem) + "\n";
    if (!advice.curve.empty())
        out += line("\n%-19s %8s %8s %8s\n", "forecast (UTC)", "p10", "p50", "p90");
    for (const ForecastPoint& point : advice.curve) {
        out += line("%-19s %8.2f %8.2f %8.2f\n", capacityTimeText(point.minute * 60'000).c_str(),
                    inNodes(point.p10), inNodes(point.p50), inNodes(point.p90));
    }
    if (!capacity.actions.empty()) out += "\n";
    for (const CapacityAction& action : capacity.actions)
        out += printable(describe(action)) + "\n  " + timelineOf(action) + "\n";
    return out;
}

Result<std::vector<HistoryEvent>> capacityEvents(HistoryReader& history,
                                                 std::optional<WallMillis> at)
{
    constexpr std::size_t kRowsSearched = 20'000;
    constexpr std::ptrdiff_t kEventsShown = 40;
    std::vector<HistoryEvent> events;
    for (const EventKind kind : {EventKind::kPredictor, EventKind::kMove}) {
        HistoryQuery query{.kind = nameOf(kind), .limit = kRowsSearched};
        if (at) query.until = *at;
        FS_TRY(const std::vector<HistoryRow> rows, history.read(query));
        for (const HistoryRow& row : rows)
            if (isCapacityEvent(row.event.code)) events.push_back(row.event);
    }
    std::ranges::stable_sort(events, {}, &HistoryEvent::wallMs);
    if (std::ssize(events) > kEventsShown)
        events.erase(events.begin(), events.end() - kEventsShown);
    return events;
}

std::string textOf(const CapacityPast& past)
{
    std::string out;
    for (const HistoryEvent& event : past.events)
        out += timeText(event.wallMs) + " " + printable(event.text) + "\n";
    if (out.empty()) out = "no autoscaling events up to that time\n";
    if (!past.state) return out;
    return out + "\nlatest stored autoscaling settings and totals: "
           + describe(past.state->settings) + capacityTotalLines(past.state->totals) + "\n";
}

std::string jsonOf(const CapacityPast& past)
{
    ordered_json json = {{"events", ordered_json::array()}};
    for (const HistoryEvent& event : past.events) {
        json["events"].push_back(
            {{"wall_ms", event.wallMs}, {"code", nameOf(event.code)}, {"text", event.text}});
    }
    if (past.state) {
        addCapacityTotals(json, past.state->totals);
        json["actions"] = capacityActionsJson(past.state->actions);
    }
    return json.dump(2, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace foreshard
