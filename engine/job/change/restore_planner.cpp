#include "engine/job/change/restore_planner.h"

#include "engine/common/base/partition_share.h"
#include "engine/common/model/cluster.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/job/edit/edited_directory.h"
#include "engine/job/generation/saved_partition.h"

#include <algorithm>

namespace foreshard {
namespace {

// The end of a file may have rows of shards that its progress does not list yet.
constexpr std::uint32_t kUnlistedShardsMax = 1024;

constexpr const char* kRewriting =
    "the backup's rows replace the table's, and the job writes the newer changes again";

struct SinkStanding {
    bool isAhead = false;
    bool isCertain = true;
    bool hasEarlierRows = false;
    const char* obstacle = nullptr;  // to continuing the sink at all
};

SinkStanding standingOf(const RestoreFacts& facts, const RestoreFacts::Sink& sink)
{
    SinkStanding standing;
    for (std::uint32_t i = 0; i < sink.parts.size(); ++i) {
        const SinkContent& part = sink.parts[i];
        const SavedOutputs saved = facts.outputsOf(i);
        if (!part.frames.empty() && part.stream != partitionStream(sinkClusterOf(facts.stream), i))
            return {.obstacle = "has the outputs of another job or version"};
        standing.isCertain = standing.isCertain && part.isCertain;
        for (const auto& [shard, n] : part.frames) {
            standing.isAhead = standing.isAhead || saved.isAfterBackup(shard, n);
            standing.hasEarlierRows = standing.hasEarlierRows || shard < saved.firstUnused;
        }
        for (const auto& [id, shard] : saved.shards)
            if (shard.stage == sink.stage && frameOf(part.frames, id) < shard.confirmedN)
                standing.obstacle = "lacks outputs from before the backup";
    }
    return standing;
}

std::string repetitionIn(const RestoreFacts::Sink& sink)
{
    if (!sink.retracts) return "its rows since the backup may repeat";
    return std::string(
               "its changes since the backup may repeat, and rows that they inserted may stay")
           + (sink.isRewritable ? " (--resink makes the table exact)" : "");
}

std::string convergenceOf(const RestoreFacts::Sink& sink)
{
    const std::string rewind =
        sink.retracts ? "the restore rewinds its values, so the old job must have stopped; " : "";
    return rewind
           + (sink.isRewritable ? "without --resink, " : "")
           + "no row is deleted, even if a later version of the job wrote it, and the job writes "
             "the newer rows again by their keys";
}

void planRenumbering(const RestoreFacts& facts, RestorePlan& plan)
{
    ShardId first;
    for (const RestoreFacts::Sink& sink : facts.sinks) {
        for (const SinkContent& part : sink.parts) {
            const std::uint32_t last = part.frames.empty() ? 0 : part.frames.rbegin()->first.value;
            first = std::max(first, ShardId{last + (part.isCertain ? 1 : kUnlistedShardsMax)});
        }
    }
    for (std::size_t i = 0; i < facts.partitions.size(); ++i) {
        ShardFrames& delivered = plan.renumberings.emplace_back(ShardRenumbering{first}).delivered;
        for (const auto& [id, shard] : facts.partitions[i].shards) {
            FrameNo& n = delivered[id] = shard.lastN;
            for (const RestoreFacts::Sink& sink : facts.sinks)
                if (sink.stage == shard.stage) n = std::min(n, frameOf(sink.parts[i].frames, id));
        }
    }
}

}  // namespace

Result<SavedOutputs> SavedOutputs::of(const SavedPartition& saved, const sql::Plan& plan)
{
    SavedOutputs outputs{{}, firstUnusedShard(saved.control())};
    FS_TRY(StageProgress logged,
           decodeProgress(saved.position().stageProgress, plan.stages.size()));
    for (const auto& [id, shard] : saved.control().assignment.shards) {
        if (shard.stage == 0 || !plan.stages.at(shard.stage - 1).output) continue;
        FS_TRY(const FrameNo confirmedN, saved.confirmedN(id));
        outputs.shards[id] = {shard.stage, confirmedN, logged.shards[id].lastN};
    }
    return outputs;
}

// Unknown lower numbers are those of merged shards, or of an earlier generation.
bool SavedOutputs::isAfterBackup(ShardId shard, FrameNo n) const
{
    const auto saved = shards.find(shard);
    return saved != shards.end() ? n > saved->second.lastN : shard >= firstUnused;
}

SavedOutputs RestoreFacts::outputsOf(std::size_t partition) const
{
    if (partition < partitions.size()) return partitions[partition];
    return {{}, std::ranges::max_element(partitions, {}, &SavedOutputs::firstUnused)->firstUnused};
}

RestorePlan planRestore(const RestoreFacts& facts, RestoreConsent consent)
{
    RestorePlan plan{{JobMethod::kSavepoint}};
    std::optional<std::string> lostInput;
    std::set<std::uint32_t> blockedStages;
    for (const RestoreFacts::Sink& sink : facts.sinks)
        if (standingOf(facts, sink).obstacle != nullptr) blockedStages.insert(sink.stage);
    for (const RestoreFacts::Sink& sink : facts.sinks) {
        const SinkStanding standing = standingOf(facts, sink);
        const auto decide = [&](std::vector<SinkUri>& fate, const std::string& text) {
            fate.push_back(sink.uri);
            (&fate == &plan.sinks.repeating ? plan.losses : plan.notes)
                .push_back("sink " + sink.uri.uri + ' ' + text);
        };
        const std::string rewrite =
            "rewrite it with `foreshard resink --sink '" + sink.uri.uri + "'`";
        if (standing.obstacle != nullptr) {
            decide(plan.sinks.blocking, standing.obstacle + (": " + rewrite));
            continue;
        }
        if (!standing.isAhead && standing.isCertain) {
            decide(plan.sinks.continued, "continues exactly");
            continue;
        }
        const std::string ahead =
            standing.isAhead ? "is ahead of the backup: " : "may be ahead of the backup: ";
        if (!lostInput) lostInput = facts.findLostInput();
        if (!lostInput->empty()) {
            decide(plan.sinks.blocking, ahead + "it cannot be continued, because " + *lostInput
                                            + "; copy its newer rows before `resink` deletes them");
        } else if (sink.isRewritable && consent.resinks) {
            decide(plan.sinks.filled, ahead + kRewriting);
            plan.discards = true;
        } else if (sink.converges && standing.hasEarlierRows && standing.isCertain) {
            decide(plan.sinks.converging, ahead + convergenceOf(sink));
        } else if (blockedStages.contains(sink.stage)) {
            // New numbers would hide what another sink of this output lacks.
            decide(plan.sinks.blocking, ahead + rewrite);
        } else if (consent.acceptsRepeats) {
            decide(plan.sinks.repeating, ahead + repetitionIn(sink));
            plan.renumberedStages.insert(sink.stage);
        } else if (sink.isRewritable) {
            decide(plan.sinks.blocking,
                   ahead + "restore into an empty directory with --resink, so that " + kRewriting);
        } else {
            decide(plan.sinks.blocking,
                   ahead + rewrite + ", or restore with --accept-repeats if " + repetitionIn(sink));
        }
    }
    if (!plan.renumberedStages.empty()) planRenumbering(facts, plan);
    return plan;
}

}  // namespace foreshard
