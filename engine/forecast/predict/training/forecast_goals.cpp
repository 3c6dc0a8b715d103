#include "engine/forecast/predict/training/forecast_goals.h"

#include "engine/forecast/predict/torch_forecaster.h"
#include "engine/forecast/predict/training/keyed_eval.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <vector>

namespace foreshard {
namespace {

using nlohmann::ordered_json;

constexpr std::uint64_t kSeed = 9'000'000'107;  // no training stream has it
constexpr std::uint64_t kStreams = 3;

struct Goal {
    const char* name;
    double measured;
    bool atMost;
    double wanted;
};

std::string row(const Goal& goal)
{
    char text[160];
    const bool reached = goal.atMost ? goal.measured <= goal.wanted : goal.measured >= goal.wanted;
    std::snprintf(text, sizeof text, "  %-62s %7.3f  %s %-6.3g %s\n", goal.name, goal.measured,
                  goal.atMost ? "at most " : "at least", goal.wanted, reached ? "yes" : "NO");
    return text;
}

std::string table(const std::string& title, const std::vector<Goal>& goals)
{
    std::string text = title + "\n";
    for (const Goal& goal : goals)
        text += row(goal);
    return text;
}

// Over all traces, at one horizon.
struct Together {
    double mean = 0;  // geometric
    double worst = 0;
};
Together together(const ordered_json& traces, std::size_t horizon, const char* forecaster)
{
    Together all;
    for (const ordered_json& trace : traces) {
        const double error = trace["horizons"][horizon]["relative_mae"][forecaster];
        all.mean += std::log(std::max(error, 1e-9)) / static_cast<double>(traces.size());
        all.worst = std::max(all.worst, error);
    }
    all.mean = std::exp(all.mean);
    return all;
}

std::string ofTraces(const ordered_json& traces)
{
    const char* const online = traces[0]["horizons"][0]["relative_mae"].contains("gated_online")
                                   ? "gated_online"
                                   : "gated";
    double covered = 0;
    double worst = 0;
    double worstOnline = 0;
    for (std::size_t h = 0; h < 3; ++h) {
        for (const ordered_json& trace : traces)
            covered += trace["horizons"][h]["coverage_p90"]["gated"].get<double>()
                       / static_cast<double>(3 * traces.size());
        worst = std::max(worst, together(traces, h, "gated").worst);
        worstOnline = std::max(worstOnline, together(traces, h, online).worst);
    }
    const auto mean = [&](std::size_t h, const char* of) { return together(traces, h, of).mean; };
    return table("P1  recorded loads, bundled model: error relative to the last value's",
                 {{"1 step ahead, geometric mean", mean(0, "gated"), true, 0.82},
                  {"5 steps", mean(1, "gated"), true, 0.78},
                  {"10 steps", mean(2, "gated"), true, 0.80},
                  {"the worst series", worst, true, 1.02}})
           + table("P2  the same, with online learning",
                   {{"1 step ahead, geometric mean", mean(0, online), true, 0.76},
                    {"5 steps", mean(1, online), true, 0.72},
                    {"10 steps", mean(2, online), true, 0.72},
                    {"the worst series", worstOnline, true, 1.02}})
           + table("P5  p90 coverage", {{"of all values", covered, false, 0.89},
                                        {"and no more than", covered, true, 0.91}});
}

std::string ablations(const ordered_json& traces)
{
    std::string text = "With one component removed, geometric means 1, 5 and 10 steps ahead\n";
    for (const auto& item : traces[0]["horizons"][0]["relative_mae"].items()) {
        const std::string& name = item.key();
        const bool everywhere = std::all_of(traces.begin(), traces.end(), [&](const auto& trace) {
            return trace["horizons"][0]["relative_mae"].contains(name);
        });
        if (!everywhere) continue;
        char line[120];
        std::snprintf(line, sizeof line, "  %-62s %7.3f %7.3f %7.3f\n", name.c_str(),
                      together(traces, 0, name.c_str()).mean,
                      together(traces, 1, name.c_str()).mean,
                      together(traces, 2, name.c_str()).mean);
        text += line;
    }
    return text;
}

// The mean of some streams.
Result<KeyedScore> keyed(const AskModel& ask, bool data)
{
    KeyedScore mean;
    mean.worstP90 = 1;
    for (std::uint64_t i = 0; i < kStreams; ++i) {
        FS_TRY(const KeyedScore one, evaluateKeyed({.seed = kSeed + i, .ask = ask, .data = data}));
        constexpr double kPart = 1.0 / kStreams;
        mean.versusLast += kPart * one.versusLast;
        mean.versusMean5 += kPart * one.versusMean5;
        mean.classF1 += kPart * one.classF1;
        mean.coverageP90 += kPart * one.coverageP90;
        mean.worstP90 = std::min(mean.worstP90, one.worstP90);
        mean.alarmRecall += kPart * one.alarmRecall;
        mean.alarmLeadSeconds += kPart * one.alarmLeadSeconds;
        mean.falseAlarms += kPart * one.falseAlarms;
    }
    return mean;
}

Result<std::string> ofStreams(const AskModel& ask)
{
    FS_TRY(const KeyedScore full, keyed(ask, true));
    FS_TRY(const KeyedScore history, keyed(ask, false));
    FS_TRY(const KeyedScore simple, keyed({}, true));
    return table("P3  a keyed stream, the next second of each shard",
                 {{"error relative to the latest tick's", full.versusLast, true, 0.40},
                  {"relative to the mean of five ticks", full.versusMean5, true, 0.55},
                  {"F1 of high, medium and low", full.classF1, false, 0.94},
                  {"saved by counts, types, keys and nodes, versus loads alone",
                   1 - full.versusLast / history.versusLast, false, 0.30},
                  {"saved by the model, versus the simple experts alone",
                   1 - full.versusLast / simple.versusLast, false, 0}})
           + table("P5  p90 coverage on that stream",
                   {{"of all values", full.coverageP90, false, 0.89},
                    {"in the worst twentieth of the time", full.worstP90, false, 0.85}})
           + table("P6  alarms by p90, before a shard becomes high",
                   {{"of all onsets", full.alarmRecall, false, 0.90},
                    {"seconds ahead, median", full.alarmLeadSeconds, false, 1.5},
                    {"false alarms per hour and shard", full.falseAlarms, true, 20}});
}

std::string ofCosts(const CostScore& costs)
{
    return table("P4  the work of a window whose records are in the buffer box",
                 {{"error relative to the previous window's, all records costed", costs.ahead, true,
                   0.20},
                  {"R2 of one record's cost", costs.r2, false, 0.80}})
           + row({"without their types and sizes: by their number alone", costs.byCount, true, 1});
}

}  // namespace

Result<std::string> goalsCommand(Disk& disk, const EvalOptions& options,
                                 const std::optional<CostScore>& costs)
{
    EvalOptions json = options;
    json.json = true;
    json.horizons = {1, 5, 10};
    FS_TRY(const std::string report, evalCommand(disk, json));
    const ordered_json parsed = ordered_json::parse(report);
    const ordered_json traces =
        parsed.contains("traces") ? parsed["traces"] : ordered_json::array({parsed});
    FS_TRY(VerifiedModel files, readModel(disk, options.modelPath));
    FS_TRY(const AskModel ask,
           startModel({options.modelPath, options.modulePaths, nullptr, options.cage},
                      std::move(files)));
    FS_TRY(const std::string streams, ofStreams(ask));
    return ofTraces(traces) + streams
           + (costs ? ofCosts(*costs) : std::string("P4  not scored: specify --costs\n"))
           + ablations(traces);
}

}  // namespace foreshard
