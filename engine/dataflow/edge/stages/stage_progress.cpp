#include "engine/dataflow/edge/stages/stage_progress.h"

#include "engine/common/wire/varint.h"

namespace foreshard {
namespace {

constexpr std::uint64_t kProgressVersion = 1;
constexpr std::uint64_t kVersionWithRounds = 2;
constexpr std::uint64_t kVersionWithCounts = 3;
constexpr std::uint64_t kVersionWithFailures = 4;  // the same bytes, and RoundProgress::hasFailures

void appendCounts(Bytes& out, const StageProgress& progress)
{
    for (const EdgeStageReport& stage : progress.stages)
        for (const auto count : {stage.steps.offered, stage.steps.added, stage.steps.dropped})
            appendVarint(out, count);
    appendVarint(out, progress.tables.size());
    for (const TableCounts& table : progress.tables)
        for (const auto count : {table.accepted, table.filtered, table.rejected})
            appendVarint(out, count);
}

void takeCounts(NumberReader& in, StageProgress& progress)
{
    for (EdgeStageReport& stage : progress.stages)
        stage.steps = {takeVarint(in), takeVarint(in), takeVarint(in)};
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left)
        progress.tables.push_back({takeVarint(in), takeVarint(in), takeVarint(in)});
}

// Each varint has two flags, the bits of 30 tables, and a bit that announces another varint.
constexpr std::size_t kTablesPerWord = 30;
constexpr std::uint64_t kMoreTables = std::uint64_t{1} << 32U;

void appendFlags(Bytes& out, const RoundProgress& rounds)
{
    const SourceSet mask((1U << kTablesPerWord) - 1);
    SourceSet rest = rounds.loadingTables;
    do {
        const std::uint64_t tables = (rest & mask).to_ullong();
        rest >>= kTablesPerWord;
        appendVarint(out, (rounds.isInTransaction ? 1U : 0U) | (rounds.hasTransactions ? 2U : 0U)
                              | tables << 2U | (rest.any() ? kMoreTables : 0));
    } while (rest.any());
}

RoundProgress takeFlags(NumberReader& in)
{
    RoundProgress rounds;
    std::uint64_t flags = kMoreTables;
    for (std::size_t first = 0; (flags & kMoreTables) != 0 && in.ok(); first += kTablesPerWord) {
        flags = takeVarint(in);
        rounds.loadingTables |= SourceSet(flags % kMoreTables >> 2U) << first;
    }
    rounds.isInTransaction = (flags & 1U) != 0;
    rounds.hasTransactions = (flags & 2U) != 0;
    return rounds;
}

void appendRounds(Bytes& out, const RoundProgress& rounds)
{
    appendFlags(out, rounds);
    appendVarint(out, rounds.reserved);
    appendVarint(out, rounds.layouts.size());
    for (const auto& [stage, layout] : rounds.layouts) {
        appendVarint(out, stage);
        appendNumber(out, layout);
    }
    appendVarint(out, rounds.boundaries.size());
    for (const OutputRound& boundary : rounds.boundaries) {
        appendVarint(out, boundary.stage);
        appendVarint(out, boundary.ends.size());
        for (const RoundEnd& end : boundary.ends) {
            appendVarint(out, end.shard.value);
            appendVarint(out, end.n);
        }
    }
}

RoundProgress takeRounds(NumberReader& in)
{
    const auto takeSmall = [&in] { return static_cast<std::uint32_t>(takeVarint(in)); };
    RoundProgress rounds = takeFlags(in);
    rounds.reserved = takeVarint(in);
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left) {
        const std::uint32_t stage = takeSmall();
        rounds.layouts[stage] = in.take<std::uint64_t>();
    }
    for (std::uint64_t left = takeVarint(in); left > 0 && in.ok(); --left) {
        OutputRound& boundary = rounds.boundaries.emplace_back(OutputRound{takeSmall()});
        for (std::uint64_t ends = takeVarint(in); ends > 0 && in.ok(); --ends)
            boundary.ends.push_back({ShardId{takeSmall()}, takeVarint(in)});
    }
    return rounds;
}

}  // namespace

void RoundProgress::awaitTables(const SourceSet& tables)
{
    loadingTables |= tables;
    hasTransactions = hasTransactions || tables.any();
}

void RoundProgress::noteRead(std::span<const InputTime> times)
{
    for (std::size_t i = 0; i < times.size(); ++i)
        if (times[i].isLoaded) loadingTables.reset(i);
}

Bytes encodeProgress(const StageProgress& progress)
{
    Bytes out;
    const bool hasRounds = !progress.rounds.layouts.empty() || progress.rounds.hasTransactions;
    const bool hasCounts = !progress.tables.empty() || progress.rounds.hasFailures;
    appendVarint(out, progress.rounds.hasFailures ? kVersionWithFailures
                      : hasCounts                 ? kVersionWithCounts
                      : hasRounds                 ? kVersionWithRounds
                                                  : kProgressVersion);
    if (hasRounds || hasCounts) appendRounds(out, progress.rounds);
    appendNumber(out, progress.arrivalMs);
    appendVarint(out, progress.stages.size());
    for (const EdgeStageReport& stage : progress.stages) {
        appendNumber(out, stage.watermarkMs);
        appendVarint(out, stage.valueErrors);
        appendVarint(out, stage.firstError.size());
        out += stage.firstError;
    }
    if (hasCounts) appendCounts(out, progress);
    appendVarint(out, progress.shards.size());
    for (const auto& [id, shard] : progress.shards) {
        appendVarint(out, id.value);
        appendVarint(out, shard.lastN);
        appendVarint(out, shard.outputN);
    }
    if (progress.shuffles.empty()) return out;
    appendNumber(out, progress.planHash);
    appendVarint(out, progress.shuffles.size());
    for (const auto& [stage, shuffle] : progress.shuffles) {
        appendVarint(out, stage);
        shuffle.write(out);
    }
    return out;
}

Result<StageProgress> decodeProgress(BytesView bytes, std::size_t stages)
{
    StageProgress progress{std::vector<EdgeStageReport>(stages)};
    if (bytes.empty()) return progress;
    NumberReader reader(bytes);
    const std::uint64_t version = takeVarint(reader);
    if (version < kProgressVersion || version > kVersionWithFailures) {
        return Error{
            Errc::kUnsupported,
            "read the progress of the stages: a newer version wrote it: upgrade foreshard"};
    }
    if (version >= kVersionWithRounds) progress.rounds = takeRounds(reader);
    progress.rounds.hasFailures = version == kVersionWithFailures;
    progress.arrivalMs = reader.take<std::int64_t>();
    const bool matches = takeVarint(reader) == stages;
    for (EdgeStageReport& stage : progress.stages) {
        stage.watermarkMs = reader.take<std::int64_t>();
        stage.valueErrors = takeVarint(reader);
        stage.firstError = reader.takeBytes(takeVarint(reader));
    }
    if (version >= kVersionWithCounts) takeCounts(reader, progress);
    for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
        const ShardId id{static_cast<std::uint32_t>(takeVarint(reader))};
        progress.shards[id] = {takeVarint(reader), takeVarint(reader)};
    }
    if (!reader.rest().empty()) {
        progress.planHash = reader.take<std::uint64_t>();
        for (std::uint64_t left = takeVarint(reader); left > 0 && reader.ok(); --left) {
            const std::size_t stage = takeVarint(reader);
            progress.shuffles[stage] = ShuffleProgress::read(reader);
        }
    }
    if (matches && reader.ok() && reader.rest().empty()) return progress;
    return Error{Errc::kCorrupt,
                 "the buffer boxes do not match the job's stages: files from different jobs are "
                 "mixed: restore the data directory from a backup"};
}

}  // namespace foreshard
