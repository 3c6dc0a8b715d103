#include "engine/server/report/plan_report.h"

#include "engine/server/report/report_json.h"
#include "engine/server/report/text_line.h"
#include "engine/common/model/plan_score.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

double shareOf(Ppm load) { return static_cast<double>(load) / kOneNode; }
double percentOf(Ppm load) { return 100 * shareOf(load); }

// Of a plan with several steps: how far it is, or how it went beside what was expected.
std::string progressOf(const PlanSnapshot& plan)
{
    if (plan.left > 0) return line("; %u of %u steps done", plan.steps - plan.left, plan.steps);
    if (!plan.outcome.empty()) return "; " + plan.outcome;
    if (plan.expectedMs == 0) return {};
    const std::string took =
        line("; took %lld ms (expected %lld)", static_cast<long long>(plan.tookMs),
             static_cast<long long>(plan.expectedMs));
    if (plan.pauseMs == 0) return took;  // none, or control has changed since and nobody knows
    return took
           + line(", longest pause %lld ms (expected %lld)", static_cast<long long>(plan.pauseMs),
                  static_cast<long long>(plan.expectedPauseMs));
}

}  // namespace

Json plansJson(const ClusterSnapshot& s)
{
    Json plans = Json::array();
    for (const PlanSnapshot& plan : s.plans) {
        plans.push_back({{"index", plan.index},
                         {"actor", plan.actor},
                         {"reason", plan.reason},
                         {"wall_ms", plan.wallMs},
                         {"obstacle", plan.obstacle},
                         {"steps", plan.steps},
                         {"left", plan.left},
                         {"outcome", plan.outcome},
                         {"took_ms", plan.tookMs},
                         {"pause_ms", plan.pauseMs},
                         {"expected_ms", plan.expectedMs},
                         {"expected_pause_ms", plan.expectedPauseMs}});
    }
    return plans;
}

Json forecastJson(const PlanForecast& forecast)
{
    if (forecast.steps == 0) return nullptr;
    Json nodes = Json::array();
    for (const NodeForecast& node : forecast.nodes) {
        nodes.push_back({{"node", node.node.value},
                         {"before", shareOf(node.before)},
                         {"after", shareOf(node.after)},
                         {"after_p10", shareOf(node.afterP10)},
                         {"after_p90", shareOf(node.afterP90)}});
    }
    return {{"steps", forecast.steps},      {"nodes", nodes},
            {"bytes", forecast.bytes},      {"records", forecast.records},
            {"pause_ms", forecast.pauseMs}, {"duration_ms", forecast.durationMs}};
}

std::string stepText(const PlanStep& step)
{
    switch (step.kind) {
        case PlanStepKind::kMove:
            return line("move shard %u to node %u", step.shard.value, step.to.value);
        case PlanStepKind::kSplit:
            return line("split shard %u, with the new shard on node %u", step.shard.value,
                        step.to.value);
        case PlanStepKind::kMerge:
            return line("merge shard %u into shard %u", step.ends.value, step.shard.value);
    }
    return {};
}

Json stepsJson(const std::vector<PlanStep>& steps)
{
    Json all = Json::array();
    for (const PlanStep& step : steps)
        all.push_back(stepText(step));
    return all;
}

Json proposalsJson(const ClusterSnapshot& s)
{
    Json proposals = Json::array();
    for (const ProposalSnapshot& one : s.proposals) {
        Json verdict = nullptr;
        if (!one.verdict.empty())
            verdict = {{"text", one.verdict},
                       {"busiest", shareOf(one.has)},
                       {"busiest_without", shareOf(one.without)}};
        proposals.push_back({{"id", one.id},
                             {"wall_ms", one.wallMs},
                             {"state", nameOf(one.state)},
                             {"withdrawn", one.withdrawn},
                             {"need", one.need},
                             {"command", one.command},
                             {"busiest_if_nothing", shareOf(one.idle)},
                             {"busiest_after", shareOf(one.after)},
                             {"steps", stepsJson(one.steps)},
                             {"forecast", forecastJson(one.forecast)},
                             {"verdict", verdict}});
    }
    return proposals;
}

Json drillJson(const DrillSnapshot& drill)
{
    return {{"id", drill.id},
            {"wall_ms", drill.wallMs},
            {"kind", drill.worker ? "kill-worker" : nameOf(drill.kind)},
            {"target", drill.target},
            {"over", drill.over},
            {"shards", drill.shards},
            {"promised_ms", drill.promisedMs},
            {"forecast_ms", drill.forecastMs},
            {"detect_ms", drill.detectMs},
            {"load_ms", drill.loadMs},
            {"replay_ms", drill.replayMs},
            {"total_ms", drill.totalMs},
            {"records_replayed", drill.recordsReplayed},
            {"frames_lost", drill.framesLost},
            {"outcome", drill.outcome}};
}

Json drillsJson(const ClusterSnapshot& s)
{
    Json drills = Json::array();
    for (const DrillSnapshot& drill : s.drills)
        drills.push_back(drillJson(drill));
    return drills;
}

std::string planLines(const ClusterSnapshot& s)
{
    std::string text;
    for (const PlanSnapshot& plan : s.plans) {
        const bool done = plan.left == 0;
        text +=
            line("%6llu  %s, requested by %s%s%s%s\n", static_cast<unsigned long long>(plan.index),
                 plan.reason.c_str(), plan.actor.c_str(), progressOf(plan).c_str(),
                 plan.obstacle.empty() || !done ? "" : "; cannot be undone: ",
                 done ? plan.obstacle.c_str() : "");
    }
    for (const MoveSnapshot& move : s.moves) {
        if (isOver(move.phase) || move.committedAt != 0) continue;
        text += line("     -  shard %u moves from node %u to node %u: %s\n", move.shard.value,
                     move.from.value, move.to.value, nameOf(move.phase));
    }
    if (text.empty()) return "no shard has been moved, split or merged yet\n";
    return "  plan  what\n" + text;
}

std::string forecastLines(const PlanForecast& forecast)
{
    if (forecast.steps == 0) return {};
    std::string lines = line(
        "expected: %u step%s in about %u ms, each shard pauses about %u ms; %.1f MB of state to "
        "load, %llu records to replay\n",
        forecast.steps, forecast.steps == 1 ? "" : "s", forecast.durationMs, forecast.pauseMs,
        static_cast<double>(forecast.bytes) / 1e6,
        static_cast<unsigned long long>(forecast.records));
    for (const NodeForecast& node : forecast.nodes) {
        lines +=
            line("  node %u: load %.3g %% to %.3g %%, likely %.3g to %.3g%s\n", node.node.value,
                 percentOf(node.before), percentOf(node.after), percentOf(node.afterP10),
                 percentOf(node.afterP90), node.after >= kOneNode ? ": MORE THAN IT CAN DO" : "");
    }
    return lines;
}

std::string proposalLines(const ClusterSnapshot& s)
{
    const auto running = std::find_if(s.plans.begin(), s.plans.end(),
                                      [](const PlanSnapshot& plan) { return plan.left > 0; });
    std::string text;
    if (running != s.plans.end()) {
        const auto index = static_cast<unsigned long long>(running->index);
        text = line("the planner is waiting for plan %llu to finish; `cancel %llu` cancels it\n",
                    index, index);
    } else if (s.proposals.empty()) {
        text = std::string("the planner has no proposals")
               + (s.balance == BalanceMode::kOff ? ": it is off: see `balance`\n" : "\n");
    }
    for (const ProposalSnapshot& one : s.proposals) {
        text +=
            line("%4llu  %s  %-8s %s: `%s` would reduce it to %.0f %%\n",
                 static_cast<unsigned long long>(one.id), timeText(one.wallMs).c_str(),
                 nameOf(one.state), one.need.c_str(), one.command.c_str(), percentOf(one.after));
        if (one.state == ProposalState::kOpen) {
            for (const PlanStep& step : one.steps)
                text += "        " + stepText(step) + "\n";
            text += forecastLines(one.forecast);
        }
        if (!one.verdict.empty()) text += "      verdict: " + one.verdict + "\n";
    }
    if (const std::string score = describe(scoreOf(s.proposals)); !score.empty())
        text += score + "\n";
    return text;
}

std::string drillLines(const ClusterSnapshot& s)
{
    if (s.drills.empty()) return "no drill has run yet: see `drill --help`\n";
    std::string text;
    for (const DrillSnapshot& drill : s.drills)
        text += timeText(drill.wallMs) + "  " + describe(drill) + "\n";
    return text;
}

std::string openProposal(const ClusterSnapshot& s)
{
    if (s.proposals.empty() || s.proposals.back().state != ProposalState::kOpen) return {};
    return ", and it proposes `" + s.proposals.back().command + "`: `accept` or `reject` it";
}

}  // namespace foreshard
