#include "app/backtest/backtest.h"

#include "app/backtest/input_arrivals.h"
#include "app/backtest/warning_report.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/scaling/autoscale_text.h"
#include "engine/server/report/text_line.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

namespace foreshard {
namespace {

// Rates are in records per second.
struct BacktestStep {
    std::int64_t timeMs = 0;
    double rate = 0;
    double forecastPeak = 0;  // made one lead earlier; NaN: none
    int nodes = 0;
    int reactiveNodes = 0;
};

struct BacktestReport {
    InputArrivals input;
    CapacityReport capacity;
    WarningScores warnings;
    double nodeRate = 0;
    bool isNodeRateAssumed = false;
    std::uint64_t omitted = 0;        // records outside the trace
    std::vector<BacktestStep> steps;  // the scored ones

    const UnattendedScore& forecast() const { return capacity.study.unattended[0]; }
    const UnattendedScore& reactive() const { return capacity.study.unattended[1]; }
    double savedShare() const { return 1 - forecast().nodeHours / reactive().nodeHours; }
    std::int64_t stepMs() const { return capacity.run.stepMinutes * kCapacityMinuteMs; }
    std::size_t leadSteps() const { return leadStepsOf(capacity.terms, capacity.run.stepMinutes); }
};

void addBacktestSteps(const LoadTrace& rates, BacktestReport& report)
{
    const ForecastRun& run = report.capacity.run;
    const double ratePerDemand = meanLoadOf(rates.values) / meanLoadOf(run.loads);
    report.nodeRate = ratePerDemand / kUsableNodeShare;
    const std::vector<double>& peaks = run.peaks[report.capacity.study.verdict.model];
    for (std::size_t step = run.scoredFrom; step < run.loads.size(); ++step) {
        report.steps.push_back(
            {rates.first * kCapacityMinuteMs + static_cast<std::int64_t>(step) * report.stepMs(),
             rates.values[step], ratePerDemand * peaks[step - std::min(step, report.leadSteps())],
             report.forecast().nodes[step], report.reactive().nodes[step]});
    }
}

// Three significant digits, without an exponent.
std::string backtestRateText(double rate)
{
    if (std::isnan(rate)) return "-";
    const int digits = rate > 0 ? 2 - static_cast<int>(std::floor(std::log10(rate))) : 0;
    return line("%.*f", std::clamp(digits, 0, 6), rate);
}

std::string lastDayTable(const BacktestReport& report)
{
    std::string out =
        "The last day, with the highest values of each hour:\n"
        "hour (UTC)           records/s  forecast peak  nodes with forecast  without\n";
    const int stepMinutes = report.capacity.run.stepMinutes;
    const std::size_t count = std::min(report.steps.size(), stepsIn(kMinutesPerDay, stepMinutes));
    std::map<std::int64_t, BacktestStep> hours;
    constexpr std::int64_t kHourMs = 60 * kCapacityMinuteMs;
    for (const BacktestStep& step : std::span(report.steps).last(count)) {
        BacktestStep& hour = hours.try_emplace(step.timeMs / kHourMs * kHourMs, step).first->second;
        hour = {0, std::max(hour.rate, step.rate), std::fmax(hour.forecastPeak, step.forecastPeak),
                std::max(hour.nodes, step.nodes), std::max(hour.reactiveNodes, step.reactiveNodes)};
    }
    for (const auto& [timeMs, hour] : hours) {
        out += line("%-16s %13s %14s %20d %8d\n", capacityTimeText(timeMs).substr(0, 16).c_str(),
                    backtestRateText(hour.rate).c_str(),
                    backtestRateText(hour.forecastPeak).c_str(), hour.nodes, hour.reactiveNodes);
    }
    return out;
}

// What makes the result less meaningful.
std::string backtestNotes(const BacktestReport& report)
{
    std::string out;
    const std::vector<double>& loads = report.capacity.run.loads;
    if (static_cast<std::int64_t>(report.leadSteps()) * report.stepMs()
        > report.capacity.terms.leadMs)
        out += "Note:    the lead of " + capacitySpanText(report.capacity.terms.leadMs)
               + " is rounded up to whole steps, which changes the result: see --step\n";
    if (report.omitted > report.input.records / 10)
        out +=
            "Note:    " + std::to_string(report.omitted)
            + " records are older than the last 90 days, or far from the others, and are not "
              "used\n";
    std::int64_t idle = 0;
    std::int64_t longestIdle = 0;
    for (const double load : loads) {
        idle = load > 0 ? 0 : idle + report.stepMs();
        longestIdle = std::max(longestIdle, idle);
    }
    if (longestIdle > 3 * kDayMs)
        out += "Note:    the input has no records for " + capacitySpanText(longestIdle)
               + ", which counts as no load\n";
    if (std::ranges::max(loads) <= 1)
        out +=
            "Note:    one node is always enough for this input, so autoscaling cannot save "
            "anything\n";
    return out;
}

std::string backtestText(const BacktestReport& report)
{
    const CapacityTerms& terms = report.capacity.terms;
    std::string out = "Input:   " + report.input.source + ": "
                      + std::to_string(report.input.records) + " records";
    if (report.input.untimed > 0)
        out += ", and " + std::to_string(report.input.untimed) + " rejected or without a time ("
               + report.input.firstUntimed + ")";
    out += "\nScored:  " + capacityTimeText(report.steps.front().timeMs) + " to "
           + capacityTimeText(report.steps.back().timeMs + report.stepMs()) + " UTC, in steps of "
           + capacitySpanText(report.stepMs()) + ", after "
           + capacitySpanText(static_cast<std::int64_t>(report.capacity.run.scoredFrom)
                              * report.stepMs())
           + " of history\nNodes:   each processes " + backtestRateText(report.nodeRate)
           + " records/s" + (report.isNodeRateAssumed ? " (assumed; see --node-rate)" : "")
           + " and starts in "
           + capacitySpanText(static_cast<std::int64_t>(report.leadSteps()) * report.stepMs())
           + line("\nTarget:  at most %g %% of records wait longer than ", 100 * terms.lateShare)
           + capacitySpanText(terms.lateAfterMs) + "\n" + backtestNotes(report) + "\n"
           + warningScoresText(report.warnings) + "\n";
    if (report.isNodeRateAssumed)
        return out
               + "Any saving depends on how many nodes the job needs: pass --node-rate to see it. "
                 "The node counts below are only an example.\n\n"
               + lastDayTable(report);
    out += line(
        "The forecast would have used %.1f %% %s node-hours than reactive autoscaling, with "
        "%.2f %% of the records late instead of %.2f %%.\n\n",
        100 * std::abs(report.savedShare()), report.savedShare() < 0 ? "more" : "fewer",
        100 * report.forecast().lateShare, 100 * report.reactive().lateShare);
    return out + unattendedTable(report.capacity.study) + "\n" + lastDayTable(report);
}

std::string backtestJson(const BacktestReport& report)
{
    using Json = nlohmann::ordered_json;
    Json root{{"source", report.input.source},
              {"records", report.input.records},
              {"records_without_time", report.input.untimed},
              {"step_ms", report.stepMs()},
              {"lead_ms", static_cast<std::int64_t>(report.leadSteps()) * report.stepMs()},
              {"node_records_per_second", report.nodeRate},
              {"node_rate_assumed", report.isNodeRateAssumed},
              {"network", report.capacity.network},
              {"saved_share", report.savedShare()},
              {"gate_open_share", report.capacity.study.openShare},
              {"unattended", unattendedJson(report.capacity.study)},
              {"warnings", warningScoresJson(report.warnings)}};
    for (const BacktestStep& step : report.steps) {
        root["steps"].push_back({{"time_ms", step.timeMs},
                                 {"records_per_second", step.rate},
                                 {"forecast_peak_records_per_second", step.forecastPeak},
                                 {"nodes", step.nodes},
                                 {"reactive_nodes", step.reactiveNodes}});
    }
    return root.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

Result<int> backtestStepMinutes(const std::string& text)
{
    FS_TRY(const double minutes, traceStepMinutes(text));
    const int whole = static_cast<int>(minutes);
    if (minutes > 0 && (whole < minutes || 60 % whole != 0))
        return Error{Errc::kInvalid, "--step '" + text
                                         + "' is invalid: use whole minutes that divide an hour, "
                                           "such as 5m"};
    return whole;
}

Result<std::string> backtestOfTrace(const BacktestOptions& options, int stepMinutes)
{
    FS_TRY(const Bytes text, PosixDisk().readWhole(options.trace));
    const TraceOptions format{options.capacity.column, static_cast<double>(stepMinutes)};
    FS_TRY(const LoadTrace trace, parseLoadTrace(options.trace, text, format));
    const WarningScores scores = warningScoresOf(trace);
    if (scores.scoredMinutes == 0)
        return Error{Errc::kInvalid, "score the warnings on " + options.trace
                                         + ": the trace is too short: use two weeks or more"};
    if (!options.capacity.json) return warningScoresText(scores);
    return nlohmann::ordered_json{{"warnings", warningScoresJson(scores)}}.dump(2) + "\n";
}

}  // namespace

Result<std::string> runBacktest(const BacktestOptions& options)
{
    FS_TRY_STATUS(capacityTermsOf(options.capacity));
    if (std::isnan(options.nodeRate))
        return Error{Errc::kInvalid, "--node-rate is not a number: give records per second"};
    FS_TRY(const int stepMinutes, backtestStepMinutes(options.capacity.step));
    if (!options.trace.empty()) return backtestOfTrace(options, stepMinutes);
    BacktestReport report;
    FS_TRY(report.input, countArrivals(options.job, options.capacity.watch));
    FS_TRY(const LoadTrace rates, rateTraceOf(report.input.counts, stepMinutes));
    report.omitted = recordsOutside(report.input.counts, rates);
    CapacityBenchOptions capacity = options.capacity;
    capacity.watch = {};
    LoadTrace loads = rates;
    report.isNodeRateAssumed = options.nodeRate == 0;
    if (!report.isNodeRateAssumed) {
        if (meanLoadOf(rates.values) > 500 * options.nodeRate)
            return Error{Errc::kInvalid,
                         "--node-rate is too low: the input would need more than 500 nodes: give "
                         "the records per second that one busy node processes"};
        capacity.meanNodes = 0;
        for (double& load : loads.values)
            load /= options.nodeRate;
    }
    FS_TRY(report.capacity, studyTrace(report.input.source, loads, capacity));
    addBacktestSteps(rates, report);
    report.warnings = warningScoresOf(rates);
    return capacity.json ? backtestJson(report) : backtestText(report);
}

}  // namespace foreshard
