// `foreshard rehearse`: what a plan would have done to the loads of the past.
#include "app/cli/commands.h"
#include "app/cli/past_moment.h"
#include "engine/server/report/report_json.h"
#include "engine/server/report/text_line.h"
#include "app/settings/add_option.h"
#include "engine/control/plans/plan_commands.h"
#include "engine/common/model/plain_text.h"
#include "engine/simulation/rehearsal.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <iomanip>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kLong = 300;  // seconds
constexpr std::int64_t kAll = 1LL << 50;

struct RehearseFlags {
    std::string data;
    std::string at;
    std::uint32_t seconds = 60;
    std::vector<std::string> steps;
    bool json = false;
};

std::optional<std::uint32_t> numberIn(const std::string& word)
{
    std::uint32_t number = 0;
    const char* const last = word.data() + word.size();
    const auto [end, error] = std::from_chars(word.data(), last, number);
    return error == std::errc{} && end == last ? std::optional(number) : std::nullopt;
}

// The words of a command as `ctl` takes them; a key with spaces in single quotes.
std::vector<std::string> wordsOf(const std::string& text)
{
    std::istringstream in(text);
    std::vector<std::string> words;
    for (std::string word; in >> std::quoted(word, '\'');)
        if (word != "--over") words.push_back(word);
    return words;
}

std::optional<PlanStep> stepOf(PlanStepKind kind, std::uint32_t shard, std::uint32_t other)
{
    PlanStep step{kind, ShardId{shard}};
    if (kind == PlanStepKind::kMerge)
        step.ends = ShardId{other};
    else
        step.to = NodeId{other};
    return step;
}

std::optional<CommandBody> parseCommand(const std::string& text)
{
    const std::vector<std::string> words = wordsOf(text);
    if (words.size() == 1 && words[0] == "rebalance") return RebalanceCommand{};
    if (words.size() == 3 && words[0] == "isolate") {
        const auto over = numberIn(words[2]);
        return over ? std::optional<CommandBody>(IsolateCommand{words[1], kAnyNode, *over})
                    : std::nullopt;
    }
    if (words.size() < 2) return std::nullopt;
    const auto first = numberIn(words[1]);
    if (!first) return std::nullopt;
    if (words.size() == 3) {
        const std::optional<PlanStepKind> kind = named<PlanStepKind>(words[0]);
        const auto second = numberIn(words[2]);
        if (!kind || !second) return std::nullopt;
        return PlanCommand{{*stepOf(*kind, *first, *second)}};
    }
    if (words.size() != 2) return std::nullopt;
    if (words[0] == "drain") return DrainCommand{NodeId{*first}};
    if (words[0] == "rescale") return RescaleCommand{*first};
    const std::optional<DrillKind> drill = named<DrillKind>(words[0]);
    return drill ? std::optional<CommandBody>(DrillCommand{*drill, NodeId{*first}}) : std::nullopt;
}

constexpr const char* kNotUnderstood =
    "': invalid step: use \"move SHARD NODE\", \"split SHARD NODE\", \"merge SHARD OTHER\", "
    "\"isolate KEY SHARDS\", \"drain NODE\", \"rescale SHARDS\", \"rebalance\", or a drill such as "
    "\"kill-node NODE\"";

Result<std::vector<CommandBody>> parseCommands(const std::vector<std::string>& texts)
{
    std::vector<CommandBody> commands;
    for (const std::string& text : texts) {
        std::optional<CommandBody> command = parseCommand(text);
        if (!command) return Error{Errc::kInvalid, "step '" + printable(text) + kNotUnderstood};
        // Steps that follow each other are one plan.
        auto* const steps = std::get_if<PlanCommand>(&*command);
        auto* const before =
            commands.empty() ? nullptr : std::get_if<PlanCommand>(&commands.back());
        if (steps != nullptr && before != nullptr)
            before->steps.push_back(steps->steps.front());
        else
            commands.push_back(*std::move(command));
    }
    return commands;
}

Result<RecordedLoads> recorded(HistoryReader& reader, std::optional<WallMillis> at,
                               std::uint32_t seconds)
{
    const std::int64_t span = std::int64_t{seconds} * 1000;
    FS_TRY(std::vector<ClusterSnapshot> samples,
           reader.samples(at ? *at - 1 : 0, at ? kAll : span));
    if (at)
        std::erase_if(samples, [&](const ClusterSnapshot& one) { return one.wallMs > *at + span; });
    if (samples.empty())
        return Error{Errc::kNotFound,
                     "no loads were recorded at that time: see `history --kind sample`"};
    return recordedLoads(samples);
}

Json jsonOf(const Rehearsed& result)
{
    Json nodes = Json::array();
    for (const auto& [id, node] : result.nodes)
        nodes.push_back({{"node", id.value}, {"mean", node.mean}, {"most", node.most}});
    Json plans = Json::array();
    for (const PlanSnapshot& plan : result.plans)
        plans.push_back({{"reason", plan.reason},
                         {"steps", plan.steps},
                         {"left", plan.left},
                         {"took_ms", plan.tookMs},
                         {"pause_ms", plan.pauseMs}});
    Json drills = Json::array();
    for (const DrillSnapshot& drill : result.drills)
        drills.push_back({{"drill", nameOf(drill.kind)},
                          {"target", drill.target},
                          {"promised_ms", drill.promisedMs},
                          {"forecast_ms", drill.forecastMs},
                          {"total_ms", drill.totalMs},
                          {"frames_lost", drill.framesLost}});
    return {{"nodes", nodes},
            {"wait_p50_s", result.waitP50},
            {"wait_p99_s", result.waitP99},
            {"wait_most_s", result.waitMost},
            {"overloaded_node_seconds", result.fullSeconds},
            {"plans", plans},
            {"drills", drills}};
}

double mostOf(const Rehearsed& result)
{
    double most = 0;
    for (const auto& [id, node] : result.nodes)
        most = std::max(most, node.mean);
    return most;
}

std::string verdictOf(const Rehearsed& was, const Rehearsed& with)
{
    constexpr double kLoadTells = 0.05;
    constexpr double kWaitTells = 0.2;    // of the longer one
    constexpr double kWaitCounts = 0.05;  // seconds: below that nobody waits
    const double load = mostOf(with) - mostOf(was);
    const double longer = std::max({was.waitP99, with.waitP99, kWaitCounts});
    const double wait = (with.waitP99 - was.waitP99) / longer;
    // Who waits less is helped, however the loads are spread.
    const double change = std::abs(wait) > kWaitTells   ? wait
                          : std::abs(load) > kLoadTells ? load
                                                        : 0;
    return line(
        "The busiest node would have averaged %.0f %% instead of %.0f %%, and p99 latency would "
        "have been %.0f ms instead of %.0f ms: %s.\n",
        100 * mostOf(with), 100 * mostOf(was), 1000 * with.waitP99, 1000 * was.waitP99,
        change < 0   ? "the plan would have helped"
        : change > 0 ? "the plan would have made it worse"
                     : "the plan would have changed little");
}

std::string textOf(const Rehearsed& was, const Rehearsed& with, std::size_t seconds)
{
    std::string text =
        line("%zu s of recorded loads\n%-34s %12s %12s\n", seconds, "", "without", "with the plan");
    for (const auto& [id, node] : was.nodes) {
        const auto other = with.nodes.find(id);
        const RehearsedNode then = other == with.nodes.end() ? RehearsedNode{} : other->second;
        text += line("%-34s %6.0f %4.0f %% %6.0f %4.0f %%\n",
                     ("node " + std::to_string(id.value) + ": mean and peak load").c_str(),
                     100 * node.mean, 100 * node.most, 100 * then.mean, 100 * then.most);
    }
    const auto row = [&text](const char* what, double a, double b, const char* unit) {
        text += line("%-34s %9.0f %-2s %9.0f %-2s\n", what, a, unit, b, unit);
    };
    row("latency, median", 1000 * was.waitP50, 1000 * with.waitP50, "ms");
    row("latency, p99", 1000 * was.waitP99, 1000 * with.waitP99, "ms");
    row("latency, maximum", 1000 * was.waitMost, 1000 * with.waitMost, "ms");
    row("node time overloaded", was.fullSeconds, with.fullSeconds, "s");
    for (const PlanSnapshot& plan : with.plans)
        text += line("%s: took %lld ms, no shard paused for more than %lld ms\n",
                     printable(plan.reason).c_str(), static_cast<long long>(plan.tookMs),
                     static_cast<long long>(plan.pauseMs));
    for (const DrillSnapshot& drill : with.drills)
        text += describe(drill) + "\n";
    if (!with.plans.empty()) text += verdictOf(was, with);
    return text + "Simulated on a virtual cluster with the same loads and almost no state.\n";
}

int rehearsePlan(const RehearseFlags& flags)
{
    const Result<std::vector<CommandBody>> commands = parseCommands(flags.steps);
    if (!commands.ok()) return reportError(commands.error());
    const Result<PastMoment> past = openPast(flags.data, flags.at);
    if (!past.ok()) return reportError(past.error());
    const Result<RecordedLoads> loads = recorded(*past->history, past->at, flags.seconds);
    if (!loads.ok()) return reportError(loads.error());
    ProgressLine progress("rehearse", "", errorScreen());
    if (loads->seconds.size() > kLong && !progress.watched())
        std::fprintf(stderr, "simulating %zu s of load twice: this takes a while\n",
                     loads->seconds.size());
    std::uint64_t before = 0;
    const auto tell = [&](std::uint64_t done, std::uint64_t total) {
        progress.at(before + done, 2 * total);
    };
    // What is refused is so at once.
    const Result<Rehearsed> with = rehearse(*loads, *commands, tell);
    progress.clear();
    if (!with.ok()) return reportError(with.error());
    before = loads->seconds.size();
    const Result<Rehearsed> was = rehearse(*loads, {}, tell);
    progress.clear();
    if (!was.ok()) return reportError(was.error());
    const std::size_t reached = with->plans.size() + with->drills.size();
    if (reached < commands->size())
        say("rehearse: " + std::to_string(commands->size() - reached)
            + " of the steps were not reached in that time: use a longer --for");
    if (!flags.json) return printOut(textOf(*was, *with, loads->seconds.size()));
    return printOut(Json{{"seconds", loads->seconds.size()},
                         {"as_it_was", jsonOf(*was)},
                         {"with_the_plan", jsonOf(*with)}}
                        .dump(2)
                    + "\n");
}

}  // namespace

void addRehearseCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<RehearseFlags>();
    CLI::App* command = app.add_subcommand("rehearse", "simulate a plan on recorded loads");
    command
        ->add_option(
            "steps", flags->steps,
            "each in double quotes, with single quotes around a key with spaces: \"move SHARD "
            "NODE\", \"split SHARD NODE\", \"merge SHARD OTHER\", \"isolate KEY SHARDS\", \"drain "
            "NODE\", \"rescale SHARDS\", \"rebalance\", or a drill such as \"kill-node NODE\"")
        ->required();
    addOption(*command, "--data DIR", flags->data, "data directory; an engine may be running on it")
        ->required();
    addOption(*command, "--at TIME", flags->at,
              "start time: 14:03, 5m (ago), or a UTC date and time (the latest loads)");
    addOption(*command, "--for SECONDS", flags->seconds, "seconds (default: 60)")
        ->check(CLI::Range(1U, 86'400U));
    command->add_flag("--json", flags->json, "print one JSON document");
    command->callback([flags, &exitCode] { exitCode = rehearsePlan(*flags); });
}

}  // namespace foreshard
