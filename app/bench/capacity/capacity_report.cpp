#include "app/bench/capacity/capacity_report.h"

#include <iomanip>
#include <nlohmann/json.hpp>
#include <sstream>

namespace foreshard {
namespace {

double daysOf(std::size_t steps, const ForecastRun& run)
{
    return static_cast<double>(steps) * run.stepMinutes / kMinutesPerDay;
}

int leadMinutesOf(const CapacityReport& report)
{
    return static_cast<int>(leadStepsOf(report.terms, report.run.stepMinutes))
           * report.run.stepMinutes;
}

const char* modelNameOf(const GateVerdict& verdict)
{
    return verdict.model == kNetworkModel ? "network" : "linear";
}

void printScore(std::ostream& out, const std::string& name, const PolicyScore& score,
                double baseline)
{
    out << std::left << std::setw(18) << name << std::right;
    if (!std::isfinite(score.nodeHours)) {
        out << "  cannot meet the target\n";
        return;
    }
    out << std::setprecision(0) << std::setw(12) << score.nodeHours << std::setprecision(3)
        << std::setw(10) << score.nodeHours / baseline << std::setprecision(0) << std::setw(19)
        << score.startsPerDay << std::setprecision(2) << std::setw(18);
    if (score.lateShareAtBaseline < 1)
        out << 100 * score.lateShareAtBaseline << " %\n";
    else
        out << "-" << '\n';
}

}  // namespace

std::string CapacityReport::text() const
{
    std::ostringstream out;
    out << "Trace:   " << trace << (fault == "none" ? "" : ", with the fault " + fault)
        << "\nTarget:  at most " << 100 * terms.lateShare << " % of records wait longer than "
        << static_cast<double>(terms.lateAfterMs) / 1000 << " s\n"
        << std::fixed << std::setprecision(1) << "Replay:  step " << run.stepMinutes
        << " min, lead " << leadMinutesOf(*this) << " min, tuned on " << daysOf(run.scoredFrom, run)
        << " days, scored on " << daysOf(run.loads.size() - run.scoredFrom, run)
        << " days\nLoad:    " << meanLoadOf(std::span(run.loads).first(run.scoredFrom))
        << " nodes on average while tuning (--mean-nodes)\nNetwork: " << network
        << "\n\npolicy              node-hours  relative  node starts a day  late at equal cost\n";
    for (const PolicyScore& score : study.policies)
        printScore(out, score.name, score, study.baseline.nodeHours);
    for (const PolicyScore& score : study.models)
        printScore(out, score.name + ", no gate", score, study.baseline.nodeHours);
    out << std::setprecision(0) << "\nFigures are relative to " << study.baseline.name
        << ", the best policy without a forecast.\nThe gate followed the forecast for "
        << 100 * study.openShare
        << " % of the scored time.\n\nUnattended, with headroom tuned on past load only:\n";
    for (const auto& [name, score] : {std::pair{"reactive", study.unattendedReactive},
                                      std::pair{"forecast", study.unattendedForecast}})
        out << "  " << name << ": " << std::setprecision(0) << score.nodeHours << " node-hours, "
            << std::setprecision(2) << 100 * score.lateShare << " % late\n";
    return out.str();
}

std::string CapacityReport::json() const
{
    using Json = nlohmann::ordered_json;
    Json root{{"bench", "capacity"},
              {"trace", trace},
              {"fault", fault},
              {"step_minutes", run.stepMinutes},
              {"lead_minutes", leadMinutesOf(*this)},
              {"max_wait_ms", terms.lateAfterMs},
              {"late_share", terms.lateShare},
              {"tuned_days", daysOf(run.scoredFrom, run)},
              {"scored_days", daysOf(run.loads.size() - run.scoredFrom, run)},
              {"network", network},
              {"baseline", study.baseline.name}};
    for (const PolicyScore& score : study.policies) {
        root["node_hours"][score.name] = score.nodeHours;  // infinity is written as null
        root["relative"][score.name] = score.nodeHours / study.baseline.nodeHours;
        root["starts_per_day"][score.name] = score.startsPerDay;
        root["late_share_at_equal_node_hours"][score.name] =
            score.lateShareAtBaseline < 1 ? Json(score.lateShareAtBaseline) : Json();
    }
    root["relative_without_gate"] = Json::object();
    for (const PolicyScore& score : study.models)
        root["relative_without_gate"][score.name] = score.nodeHours / study.baseline.nodeHours;
    root["gate"] = {{"open_share", study.openShare},
                    {"first_verdict", nameOf(study.verdict.gate)},
                    {"first_model", modelNameOf(study.verdict)},
                    {"first_saved_share", study.verdict.savedShare}};
    for (const auto& [name, score] : {std::pair{"reactive", study.unattendedReactive},
                                      std::pair{"forecast", study.unattendedForecast}})
        root["unattended"][name] = {{"node_hours", score.nodeHours},
                                    {"late_share", score.lateShare}};
    return root.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace foreshard
