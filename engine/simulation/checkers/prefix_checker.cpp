#include "engine/simulation/checkers/prefix_checker.h"

#include "engine/job/archive/archive.h"
#include "engine/job/archive/results.h"
#include "engine/simulation/pipeline_stream.h"

namespace foreshard::sim {
namespace {

// Otherwise timing decides which windows are closed after a prefix.
bool dependsOnlyOnPrefix(const sql::Plan& plan, const RandomStream& stream)
{
    for (const sql::Stage& stage : plan.stages)
        for (const sql::StageInput& input : stage.inputs)
            if (input.clock == sql::Clock::kArrival) return false;
    return stream.idleMs == 0 && (plan.sources.size() == 1 || plan.reachMs == 0);
}

std::uint64_t digestUpTo(const OutputChanges& changes, const std::map<ShardId, FrameNo>& ends)
{
    std::uint64_t sum = 0;
    for (const auto& [shard, last] : ends) {
        const std::map<FrameNo, std::uint64_t>& frames = changes.digests.at(shard);
        for (auto one = frames.begin(); one != frames.end() && one->first <= last; ++one)
            sum += one->second;
    }
    return sum;
}

}  // namespace

void noteView(StageLedger& ledger, const CompiledJob& job, Disk& disk, const DataDirectory& data)
{
    const Result<ResultTable> table = readResults(disk, data, job);
    const Result<Archive> archive = Archive::open(disk, data);
    if (!table.ok() || !archive.ok()) return;
    if (table->health().isInError()) return void(ledger.viewErrors.insert(archive->end()));
    std::uint64_t digest = 0;
    std::vector<Cell> cells;
    for (std::size_t row = 0; row < table->size(); ++row) {
        table->cells(row, cells);
        digest += digestOfRow(cells);
    }
    ledger.views[digest] = archive->end();
}

void checkPrefixes(const StageEvidence& run, const sql::Plan& plan, const OutputChanges& changes,
                   Violations& violations)
{
    const StageLedger& ledger = run.ledger;
    if (!plan.outputs.front().isConsistent) return;
    if (isAlwaysEmpty(run.stream.pipeline->query) && !changes.digests.empty())
        return violations.report("prefixes", "the output has had a row that was never true");
    if (!dependsOnlyOnPrefix(plan, run.stream)) return;
    std::set<Offset> ends;
    for (const Frame& frame : ledger.frames)
        ends.insert(frame.header.lastOffset + 1);
    for (const auto& [digest, end] : ledger.views)
        ends.insert(end);
    const auto isFailing = [&](Offset end) { return failsBefore(plan, *run.stream.pipeline, end); };
    if (!ledger.viewErrors.empty()
        && std::none_of(ends.begin(), ends.upper_bound(*ledger.viewErrors.begin()), isFailing))
        violations.report("failures", "the view was in error before any row had failed");
    const std::set<std::uint64_t> valid = prefixDigests(plan, *run.stream.pipeline, ends);
    for (const auto& [digest, end] : ledger.views)
        if (!valid.contains(digest))
            violations.report("prefixes", "the view at offset " + std::to_string(end)
                                              + " is the result of no prefix of the input");
    for (const std::map<ShardId, FrameNo>& commit : ledger.commits) {
        if (ledger.tornFiles.contains(commit) || valid.contains(digestUpTo(changes, commit)))
            continue;
        std::string text = "the sink has committed the result of no prefix of the input: up to";
        for (const auto& [shard, n] : commit)
            text += " frame " + std::to_string(n) + " of " + nameOf(shard);
        return violations.report("prefixes", text);
    }
}

}  // namespace foreshard::sim
