#include "app/bench/bench_context.h"

#include <algorithm>
#include <cmath>

namespace foreshard {
namespace {

constexpr double kQuietCores = 0.3;  // above it, a round is no more than a hint
constexpr std::uint64_t kCsvBytesMax = 4ULL << 30U;

// How often the engine must take the stream so that a round lasts long enough; the round that
// tells also warms the page cache up.
Result<std::uint64_t> passesFor(const Bench& bench, const EngineWork& work, const EngineBody& body)
{
    FS_TRY(const EngineRound warm, engineRound(bench, work, body));
    const double streamSeconds =
        static_cast<double>(work.stream->records()) / std::max(1.0, warm.round.itemsPerSecond());
    const std::uint64_t bytes = work.stream->records() * BenchStream::kRecordBytes;
    const double most = static_cast<double>(std::max<std::uint64_t>(1, kCsvBytesMax / bytes));
    return static_cast<std::uint64_t>(
        std::clamp(std::ceil(bench.options.seconds / streamSeconds), 1.0, most));
}

}  // namespace

void Bench::add(const std::string& name, const std::string& unit, const Round& round)
{
    report.add(name, unit, round);
    if (options.watch) options.watch(++parts, 0);
    if (round.foreignCores > kQuietCores)
        report.note(
            "other programs used more than 0.3 of a processor in some rounds: the ratios and the "
            "CPU time per item are reliable, the rates are not");
}

Result<EngineRound> engineRound(const Bench& bench, EngineWork work, const EngineBody& body)
{
    work.dataDirectory = bench.path("data");
    Result<EngineRound> round = body(work);
    bench.folder.drop(work.dataDirectory);
    return round;
}

Result<EngineWork> prepare(const Bench& bench, BenchStream& stream, const EngineBody& body)
{
    stream.plainLoop(0);
    EngineWork work{&stream, bench.path("stream.csv"), 1, {}};
    const std::uint64_t streamBytes = stream.records() * BenchStream::kRecordBytes;
    const std::uint64_t diskBytes = bench.options.diskBytes;
    // The csv file, the boxes with their heads and indexes, and checkpoints; D after them.
    FS_TRY_STATUS(bench.folder.mustHold(3 * streamBytes + diskBytes));
    FS_TRY_STATUS(stream.writeCsv(work.csvPath, 1));
    FS_TRY(work.passes, passesFor(bench, work, body));
    FS_TRY_STATUS(bench.folder.mustHold(3 * streamBytes * work.passes + diskBytes));
    FS_TRY_STATUS(stream.writeCsv(work.csvPath, work.passes));
    return work;
}

}  // namespace foreshard
