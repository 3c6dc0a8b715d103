#include "app/bench/growth_bench.h"

#include "app/bench/child_command.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/server/report/text_line.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>

namespace foreshard {
namespace {

constexpr double kTimeGrowthMax = 12;
constexpr double kMemoryGrowthMax = 1.5;

struct GrowthCase {
    const char* name;
    std::uint64_t rows;         // at the usual size
    std::uint64_t keys;         // 0: one per row, so the state grows, not only the history
    std::uint64_t rowsPerFile;  // 0: one file
    const char* options;
};
constexpr GrowthCase kGrowthCases[] = {
    {"rows", 1'000'000, 10'000, 0, ""},
    {"keys", 200'000, 0, 0, ""},
    {"files", 10'000, 100, 10, ""},
    // A paced stream on many shards gives short frames, as a live source does.
    {"frames", 240'000, 5'000, 0, "--shards 256 --rate 25000"},
    {"closed windows", 500'000, 1'000, 0, "--time at --operator window:tumbling?size=1s"}};

struct GrowthCommand {
    const char* words;
    bool hasFlatMemory;
};
// "start" is a second run, which finds no new input.
constexpr GrowthCommand kGrowthCommands[] = {{"run", false},
                                             {"start", true},
                                             {"results", false},
                                             {"results --key k7", true},
                                             {"results --limit 10", true},
                                             {"results --order-by sum --limit 10", true},
                                             {"rebuild", false},
                                             {"rebuild --to 10", true},
                                             {"locate --offset 7", false},
                                             {"rejects", false},
                                             {"verify", false}};

struct GrowthCosts {
    std::vector<CommandCost> ofCommand;
    std::uint64_t frames = 0;
};

Status writeGrowthInput(const std::string& folder, const GrowthCase& shape, std::uint64_t rows)
{
    constexpr std::uint64_t kFirstSecond = 1'700'000'000;
    const std::uint64_t keys = shape.keys == 0 ? rows : shape.keys;
    const std::uint64_t perFile = shape.rowsPerFile == 0 ? rows : shape.rowsPerFile;
    for (std::uint64_t first = 0; first < rows; first += perFile) {
        std::ofstream file(folder + "/in" + std::to_string(first) + ".csv");
        file << "at,key,value\n";
        for (std::uint64_t row = first; row < std::min(rows, first + perFile); ++row)
            file << kFirstSecond + row / keys << ",k" << row % keys << ',' << row << '\n';
        if (!file.flush())
            return Error{Errc::kIo, "cannot write to " + folder + ": free some space"};
    }
    return {};
}

std::vector<std::string> growthArguments(const std::string& words, const GrowthCase& shape,
                                         const std::string& folder)
{
    const bool runs = words == "run" || words == "start";
    const std::string run =
        "run --key key --value value --until-end --predictor off --balance off ";
    std::istringstream text(runs ? run + shape.options : words);
    std::vector<std::string> arguments(std::istream_iterator<std::string>{text}, {});
    arguments.push_back("--data=" + folder + "/data");
    if (runs)
        arguments.push_back("--source=csv:" + folder
                            + (shape.rowsPerFile == 0 ? "/in0.csv" : "/in*.csv"));
    return arguments;
}

CommandCost medianCost(std::vector<CommandCost> rounds)
{
    std::ranges::sort(rounds, {}, &CommandCost::seconds);
    const double seconds = rounds[rounds.size() / 2].seconds;
    std::ranges::sort(rounds, {}, &CommandCost::peakMegabytes);
    return {seconds, rounds[rounds.size() / 2].peakMegabytes};
}

Result<GrowthCosts> measureGrowthCase(Bench& bench, const GrowthCase& shape, std::uint64_t rows)
{
    const std::string folder = bench.path("growth");
    const std::string output = folder + "/output";
    PosixDisk disk;
    FS_TRY_STATUS(disk.createDirectories(folder));
    FS_TRY_STATUS(writeGrowthInput(folder, shape, rows));
    GrowthCosts costs;
    for (const GrowthCommand& command : kGrowthCommands) {
        std::vector<CommandCost> rounds(costs.ofCommand.empty() ? 1 : bench.options.rounds);
        for (CommandCost& cost : rounds) {
            FS_TRY(cost, measureCommand(growthArguments(command.words, shape, folder), output));
        }
        costs.ofCommand.push_back(medianCost(std::move(rounds)));
        if (bench.options.watch) bench.options.watch(++bench.parts, 0);
    }
    FS_TRY_STATUS(measureCommand(growthArguments("verify --json", shape, folder), output));
    FS_TRY(const Bytes report, disk.readWhole(output));
    const auto parsed = nlohmann::json::parse(report, nullptr, false);
    if (parsed.is_object()) costs.frames = parsed.value("frames", costs.frames);
    bench.folder.drop(folder);
    return costs;
}

}  // namespace

Status runGrowth(Bench& bench)
{
    const double scale = bench.options.seconds / BenchOptions{}.seconds;
    double worstTime = 0;
    double worstMemory = 0;
    for (const GrowthCase& shape : kGrowthCases) {
        const auto rows =
            static_cast<std::uint64_t>(std::max(20.0, static_cast<double>(shape.rows) * scale));
        FS_TRY(const GrowthCosts usual, measureGrowthCase(bench, shape, rows));
        FS_TRY(const GrowthCosts large, measureGrowthCase(bench, shape, 10 * rows));
        bench.report.note(line("%s: from %lu rows in %lu frames to %lu rows in %lu frames",
                               shape.name, rows, usual.frames, 10 * rows, large.frames));
        for (std::size_t i = 0; i < std::size(kGrowthCommands); ++i) {
            const CommandCost& from = usual.ofCommand[i];
            const CommandCost& to = large.ofCommand[i];
            const double time = to.seconds / from.seconds;
            const double memory = to.peakMegabytes / from.peakMegabytes;
            worstTime = std::max(worstTime, time);
            if (kGrowthCommands[i].hasFlatMemory && shape.keys != 0)
                worstMemory = std::max(worstMemory, memory);
            bench.report.note(line("%s, %-33s %5.2f to %5.2f s (%4.1f), %3.0f to %4.0f MB (%.2f)",
                                   shape.name, kGrowthCommands[i].words, from.seconds, to.seconds,
                                   time, from.peakMegabytes, to.peakMegabytes, memory));
        }
    }
    const auto conclude = [&bench](const char* what, double worst, double goal) {
        bench.report.note(line("goal: %s grows up to %.2f times (at most %g), %s", what, worst,
                               goal, worst <= goal ? "reached" : "NOT reached"));
    };
    conclude("time", worstTime, kTimeGrowthMax);
    conclude("with the history, memory of a start or a narrow query", worstMemory,
             kMemoryGrowthMax);
    return {};
}

}  // namespace foreshard
