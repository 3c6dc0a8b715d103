#include "engine/connectors/sink/commit_plan.h"

#include <algorithm>
#include <set>

namespace foreshard {
namespace {

constexpr const char* kEnd = "plan.end";

std::string markOf(std::size_t frame, const char* what)
{
    return "plan." + std::to_string(frame) + '.' + what;
}

}  // namespace

std::string partMark(ShardId shard) { return "rows." + std::to_string(shard.value); }

void CommitPlan::note(StoreProgress& progress, std::span<const OutputBatch> batches,
                      std::uint64_t end)
{
    auto& marks = progress.marks;
    marks[kEnd] = end;
    std::set<ShardId> seen;
    for (std::size_t i = 0; i < batches.size(); ++i) {
        const OutputBatch& batch = batches[i];
        const auto part = marks.find(partMark(batch.shard));
        const bool begun = seen.insert(batch.shard).second && part != marks.end();
        marks[markOf(i, "shard")] = batch.shard.value;
        marks[markOf(i, "n")] = batch.n;
        marks[markOf(i, "rows")] = batch.rows - (begun ? part->second : 0);
    }
}

CommitPlan CommitPlan::takeFrom(StoreProgress& progress)
{
    const auto take = [&progress](const std::string& name) {
        const auto mark = progress.marks.extract(name);
        return mark ? mark.mapped() : 0;
    };
    CommitPlan plan;
    plan.end_ = take(kEnd);
    for (std::size_t i = 0; progress.marks.contains(markOf(i, "n")); ++i)
        plan.frames_.push_back({ShardId{static_cast<std::uint32_t>(take(markOf(i, "shard")))},
                                take(markOf(i, "n")), take(markOf(i, "rows"))});
    return plan;
}

std::uint64_t CommitPlan::rows() const
{
    std::uint64_t rows = 0;
    for (const Frame& frame : frames_)
        rows += frame.rows;
    return rows;
}

std::optional<std::uint64_t> CommitPlan::rowsBefore(ShardId shard, FrameNo n) const
{
    std::uint64_t rows = 0;
    for (const Frame& frame : frames_) {
        if (frame.shard == shard && frame.n == n) return rows;
        rows += frame.rows;
    }
    return std::nullopt;
}

void CommitPlan::advance(StoreProgress& progress, std::uint64_t rows) const
{
    for (const Frame& frame : frames_) {
        if (rows == 0) return;
        if (rows < frame.rows) {
            progress.marks[partMark(frame.shard)] += rows;
            return;
        }
        rows -= frame.rows;
        progress.marks.erase(partMark(frame.shard));
        progress.frames[frame.shard] = std::max(progress.frames[frame.shard], frame.n);
    }
}

}  // namespace foreshard
