// `foreshard simulate --seed A..B`: the whole cluster on a virtual clock, with seeded faults.
#include "engine/simulation/simulate_command.h"

#include "app/cli/commands.h"
#include "app/settings/add_option.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/simulation/scale_run.h"

#include <charconv>
#include <ctime>
#include <iostream>
#include <memory>

namespace foreshard {
namespace {

bool parseNumber(std::string_view text, std::uint64_t& number)
{
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && end == text.data() + text.size();
}

// "7" or "1..200".
bool parseSeeds(std::string_view text, sim::SimulateCommand& command)
{
    const std::size_t dots = text.find("..");
    if (!parseNumber(text.substr(0, dots), command.first)) return false;
    command.last = command.first;
    if (dots == std::string_view::npos) return true;
    return parseNumber(text.substr(dots + 2), command.last) && command.last >= command.first;
}

// The time that this thread has had of a processor, so that other work on the machine does not
// count. Asking for it takes longer than most tasks do: for short spans `wall` stands in.
class ProcessorClock {
public:
    explicit ProcessorClock(std::function<Instant()> wall) : wall_(std::move(wall)) {}

    Instant operator()()
    {
        constexpr Nanos kShort = 200us;
        const Instant now = wall_();
        timespec used{};
        if (now - askedAt_ >= kShort && clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used) == 0) {
            askedAt_ = now;
            used_ = std::chrono::seconds{used.tv_sec} + Nanos{used.tv_nsec};
        }
        return Instant{} + used_ + (now - askedAt_);
    }

private:
    std::function<Instant()> wall_;
    Instant askedAt_;
    Nanos used_{0};
};

int simulateLarge(const sim::SimulateCommand& command, sim::ScaleOptions scale)
{
    scale.realNow = ProcessorClock(command.realNow);
    for (scale.seed = command.first;; ++scale.seed) {
        const Result<sim::ScaleReport> report = sim::simulateAtScale(scale);
        if (!report.ok()) {
            const Errc code = report.error().code;
            const int usual =
                reportError(report.error().during("seed " + std::to_string(scale.seed)));
            return code == Errc::kInvalid   ? usual
                   : code == Errc::kTimeout ? sim::kExitNoProgress
                                            : sim::kExitInvariant;
        }
        const int code = printOut(command.json ? sim::scaleJson(scale, *report)
                                               : sim::scaleText(scale, *report));
        if (code != 0 || scale.seed == command.last) return code;
    }
}

// `scale`: null for small clusters, as the seeds draw them.
int simulate(const std::string& seeds, sim::SimulateCommand& command,
             const sim::ScaleOptions* scale)
{
    if (seeds.empty() && scale == nullptr) {
        return reportError(Error{Errc::kInvalid,
                                 "simulate: --seed is required: specify one seed or first..last, "
                                 "or --nodes for one large cluster"});
    }
    if (!seeds.empty() && !parseSeeds(seeds, command)) {
        return reportError(Error{
            Errc::kInvalid, "--seed " + seeds + " is invalid: specify one seed, or first..last"});
    }
    if (const Status status = sim::checkSimulateCommand(command); !status.ok())
        return reportError(status.error());
    const StrandThread clock("fs-clock");
    command.realNow = [&clock] { return clock.now(); };
    if (scale != nullptr) return simulateLarge(command, *scale);
    return sim::runSimulateCommand(command, std::cout);
}

}  // namespace

void addSimulateCommand(CLI::App& app, int& exitCode)
{
    struct Flags {
        std::string seeds;
        sim::SimulateCommand command;
        sim::ScaleOptions scale;
    };
    const auto flags = std::make_shared<Flags>();
    CLI::App* command =
        app.add_subcommand("simulate", "simulate a cluster on a virtual clock, with seeded faults");
    addOption(*command, "--seed N|A..B", flags->seeds,
              "one seed, or first..last; optional only with --nodes (default: 1)");
    command->add_option("--minutes", flags->command.minutes, "virtual minutes per seed");
    addOption(*command, "--faults all|none|raft|partitions|LIST", flags->command.faults,
              "all, none, or a comma-separated list; raft simulates only the replicated log, and "
              "partitions a partitioned cluster");
    command->add_flag("--explain", flags->command.explain,
                      "print the full trace of the single seed, or of each failing seed");
    addOption(*command, "--mutant NAME", flags->command.mutant,
              "enable a planted bug, or `all` in turn (build preset `mutants`)");
    command->add_flag("--json", flags->command.json, "JSON");
    sim::ScaleOptions& scale = flags->scale;
    CLI::Option* const nodes =
        command->add_option("--nodes", scale.nodes,
                            "simulate one large cluster instead, and report the cost of a rack "
                            "failure, slow nodes, a leader failure, a rolling restart and plans");
    for (const char* other : {"--minutes", "--faults", "--explain", "--mutant"})
        nodes->excludes(other);
    nodes->needs(
        command->add_option("--shards", scale.shards, "shards in that cluster")->needs(nodes));
    command
        ->add_option("--edges", scale.edges,
                     "members of its control log (default: 1); one reads the source, the others "
                     "are on standby")
        ->needs(nodes);
    command->add_option("--racks", scale.racks, "racks for its nodes and edges (default: 10)")
        ->needs(nodes);
    command->add_option("--plans", scale.plans, "moves, splits and merges (default: 2000)")
        ->needs(nodes);
    command
        ->add_option("--partitions", scale.partitions,
                     "divide its nodes and shards among this many reading edges")
        ->needs(nodes)
        ->excludes("--edges")
        ->excludes("--racks");
    command->callback([flags, nodes, &exitCode] {
        exitCode =
            simulate(flags->seeds, flags->command, nodes->count() > 0 ? &flags->scale : nullptr);
    });
}

}  // namespace foreshard
