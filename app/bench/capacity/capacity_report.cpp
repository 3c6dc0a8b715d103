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

std::string unattendedTable(const CapacityStudy& study)
{
    std::ostringstream out;
    out << "Unattended, as a job would run:\n"
           "policy              node-hours     score  node starts a day      late records\n"
        << std::fixed;
    for (const UnattendedScore& one : study.unattended) {
        out << std::left << std::setw(18) << one.name << std::right << std::setprecision(0)
            << std::setw(12) << one.nodeHours << std::setprecision(3) << ' ' << std::setw(9)
            << one.score << std::setprecision(0) << std::setw(19) << one.startsPerDay
            << std::setprecision(2) << std::setw(16) << 100 * one.lateShare << " %\n";
    }
    out << "The score is node-hours per hour of work, plus a penalty for missing the target. Lower "
           "is better.\nThe gate followed the forecast for "
        << std::setprecision(0) << 100 * study.openShare << " % of the scored time.\n";
    return out.str();
}

nlohmann::ordered_json unattendedJson(const CapacityStudy& study)
{
    nlohmann::ordered_json json;
    for (const UnattendedScore& one : study.unattended)
        json[one.name] = {{"node_hours", one.nodeHours},
                          {"late_share", one.lateShare},
                          {"score", one.score},
                          {"starts_per_day", one.startsPerDay}};
    return json;
}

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
        << " nodes on average while tuning (--mean-nodes)";
    const auto missing =
        std::ranges::count_if(run.loads, [](double load) { return std::isnan(load); });
    if (missing > 0) out << "; steps without a value are skipped: " << missing;
    out << "\nNetwork: " << network << "\n\n"
        << unattendedTable(study)
        << "\nWith hindsight: each policy's headroom is tuned on the scored part, which a job "
           "cannot do."
           "\npolicy              node-hours  relative  node starts a day  late at equal cost\n";
    for (const PolicyScore& score : study.policies)
        printScore(out, score.name, score, study.baseline.nodeHours);
    for (const PolicyScore& score : study.models)
        printScore(out, score.name + ", no gate", score, study.baseline.nodeHours);
    out << "These figures are relative to " << study.baseline.name
        << ", the best policy without a forecast.\n";
    return out.str();
}

std::string CapacityReport::json() const
{
    using Json = nlohmann::ordered_json;
    Json root{{"bench", "capacity"},
              {"unattended", unattendedJson(study)},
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
    return root.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace foreshard
