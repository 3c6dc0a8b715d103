#include "engine/job/generation/generation.h"

#include "engine/common/base/mutant.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/cursor_core.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/shares/partitioning.h"
#include "engine/connectors/source/shares/share.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"
#include "engine/dataflow/edge/stages/stage_progress.h"
#include "engine/dataflow/shuffle/partitioned_job.h"
#include "engine/job/generation/source_division.h"
#include "engine/job/generation/state_division.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/pushed_sources.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/assignment_core.h"

#include <atomic>

namespace foreshard {
namespace {

// The new checkpoints stand for a frame that no log has, so nothing replays a shard from nothing.
constexpr FrameNo kFirstStateFrame = 1;

using PlanPointer = std::shared_ptr<const sql::Plan>;

// The job as a number of partitions runs it.
struct DividedJob {
    StreamSchema schema;
    PlanPointer plan;  // null: the job is made of flags
    StateDivision::Stages stages;

    static Result<DividedJob> of(const StreamSchema& whole, std::size_t partitions)
    {
        FS_TRY(PartitionedJob job, partitionJob(whole, static_cast<std::uint32_t>(partitions)));
        FS_TRY(PlanPointer plan, sql::planOf(job.schema));
        DividedJob made{std::move(job.schema), std::move(plan), {}};
        if (!made.plan) return made;
        FS_TRY(const PlanPointer original, sql::planOf(whole));
        made.stages = {sql::placementsOf(*original), sql::slotsOfStages(*made.plan)};
        for (std::size_t i = 0; partitions == 1 && i < made.stages.count(); ++i)
            made.stages.placements[i].stage = i;
        return made;
    }
};

Error cannotDivide(const std::string& cause) { return {Errc::kUnsupported, cause}; }

Status checkSources(const GenerationOptions& options, bool isDivided)
{
    const StreamSchema& schema = options.schema;
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        const std::string& uri = sourceText(schema, i);
        FS_TRY(const SourceUri source, parseSourceUri(uri));
        if (source.kind != SourceKind::kServer && source.kind != SourceKind::kFile)
            return cannotDivide("only the positions in brokers and files can be taken over");
        FS_TRY(const Partitioning declared, partitioningOf(uri));
        if (isDivided && !declared.field.empty())
            return cannotDivide(
                "a source declares partitioned-by, so its producers place the keys");
        if (isDivided && !isBrokerUri(uri) && isDivisible(uri, options.files))
            return cannotDivide("the positions in a folder of files cannot be divided");
    }
    return {};
}

Status checkPlan(const sql::Plan& plan)
{
    for (const sql::Stage& stage : plan.stages) {
        const auto* const upsert = std::get_if<sql::UpsertOperator>(&stage.operation);
        if (upsert != nullptr && upsert->changes)
            return cannotDivide("the state of a changelog table depends on its input partitions");
    }
    return {};
}

Status checkShards(const SavedPartition& saved)
{
    FS_TRY_STATUS(saved.checkComplete());
    const AssignmentState& assignment = saved.control().assignment;
    if (assignment.routing != RoutingMode::kKeyed)
        return cannotDivide("with `routing = class`, a key has state in several shards");
    std::uint32_t slots = 0;
    for (const auto& [id, shard] : assignment.shards)
        slots += countOf(shard.slots);
    if (slots <= kSlotCount) return {};
    return cannotDivide("several shards share an isolated key, and must be merged first");
}

// They are older than the rows in the state.
Status addRowFiles(const SavedPartition& saved, const KeyedState& state, std::size_t partition,
                   std::uint32_t stage, StateDivision& division)
{
    for (const SpilledRows& rows : state.finalRows().spilled()) {
        FS_TRY(const Bytes file, readRowFile(saved.disk(), saved.data(), rows.file));
        KeyedState part(state.keyed());
        FS_TRY_STATUS(part.load(file, inSlots(rows.slots)));
        FS_TRY_STATUS(division.add(partition, stage, part));
    }
    return {};
}

class JobDivider {
public:
    JobDivider(const std::vector<SavedPartition>& old, const GenerationOptions& options,
               DividedJob before, DividedJob after)
        : old_(old), options_(options), before_(std::move(before)), after_(std::move(after))
    {
    }

    Result<Generation> run()
    {
        for (const SavedPartition& saved : old_) {
            FS_TRY(progress_.emplace_back(),
                   decodeProgress(saved.position().stageProgress, before_.stages.count()));
        }
        const AssignmentEntry bootstrap = firstShards();
        Generation made;
        FS_TRY(auto states, divideShards(bootstrap, made));
        FS_TRY(const std::vector<SourcePosition> positions, newPositions(bootstrap));
        made.partitions.resize(states.size());
        FS_TRY_STATUS(options_.runThreads(states.size(), [&](std::size_t i) {
            made.partitions[i] = newPartition(bootstrap, positions[i], std::move(states[i]));
            return Status{};
        }));
        FS_TRY(made.partitions.front().files,
               readSourceAids(old_.front().disk(), old_.front().data()));
        return made;
    }

private:
    // A sink knows the old shards' frames, so the shards that may write get unused numbers.
    AssignmentEntry firstShards() const
    {
        AssignmentEntry entry = makeBootstrap(1, options_.shards, RoutingMode::kKeyed,
                                              options_.policy, after_.stages.count());
        std::uint32_t unused = 0;
        for (const SavedPartition& saved : old_)
            unused = std::max(unused, nextShard(saved.control().assignment).value);
        for (ShardAssignment& shard : entry.shards)
            if (!after_.plan || shard.stage > 0) shard.shard.value = unused++;
        entry.index = 1;
        entry.wallMs = options_.wallMs;
        entry.balance = BalanceMode::kOff;
        entry.reason = "first start with the state of a savepoint";
        return entry;
    }

    // Fills `made.oldShards`.
    Result<std::vector<std::vector<StateDivision::Shard>>> divideShards(
        const AssignmentEntry& bootstrap, Generation& made) const
    {
        std::vector<std::pair<std::size_t, ShardId>> shards;
        made.oldShards.resize(old_.size());
        for (std::size_t i = 0; i < old_.size(); ++i) {
            const AssignmentState& assignment = old_[i].control().assignment;
            for (const auto& [id, owner] : assignment.shards) {
                if (assignment.logsSource(owner)) continue;
                shards.emplace_back(i, id);
                made.oldShards[i][id] = {};
            }
        }
        FS_TRY(const PlanPointer whole, sql::planOf(options_.schema));
        std::vector divisions(options_.threads,
                              StateDivision(whole.get(), before_.stages, after_.stages,
                                            options_.partitions, bootstrap.shards));
        std::atomic<std::size_t> next{0};
        FS_TRY_STATUS(options_.runThreads(divisions.size(), [&](std::size_t thread) -> Status {
            FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(before_.schema));
            for (std::size_t i = next++; i < shards.size(); i = next++) {
                const auto [partition, id] = shards[i];
                FS_TRY(made.oldShards[partition].at(id),
                       addShard(*job, partition, id, divisions[thread]));
            }
            return {};
        }));
        for (; divisions.size() > 1; divisions.pop_back())
            divisions.front().merge(std::move(divisions.back()));
        return std::move(divisions.front()).finish();
    }

    Result<SavedShard> addShard(const CompiledJob& job, std::size_t partition, ShardId id,
                                StateDivision& division) const
    {
        const SavedPartition& saved = old_[partition];
        KeyedState state(job.keyed());
        FS_TRY(const SavedShard shard, saved.load(job, id, state));
        const ProgressByShard& progress = progress_[partition].shards;
        const FrameNo passed = progress.contains(id) ? progress.at(id).outputN : 0;
        if (job.routeOf(shard.stage).to == OutputRoute::To::kEdge && shard.outputN > passed)
            return Error{Errc::kBusy, "rows are between two stages: the run did not stop cleanly"}
                .withAdvice("start it once more, and stop it with SIGTERM");
        FS_TRY_STATUS(addRowFiles(saved, state, partition, shard.stage, division));
        FS_TRY_STATUS(division.add(partition, shard.stage, state));
        return shard;
    }

    // A stage resumes at its lowest old watermark, so that no pending row is late. Its shuffles
    // start at the highest, which every sender had passed, so that no window closes twice.
    StageProgress newProgress(const AssignmentEntry& bootstrap) const
    {
        const sql::Plan& plan = *after_.plan;
        StageProgress next{std::vector<EdgeStageReport>(plan.stages.size())};
        std::vector<std::int64_t> highest(plan.stages.size(), kNoTime);
        std::vector<bool> isAdded(plan.stages.size(), true);
        for (std::size_t i = 0; i < after_.stages.placements.size(); ++i) {
            const std::size_t stage = after_.stages.placements[i].stage;
            std::int64_t& lowest = next.stages[stage].watermarkMs = kNeverMs;
            for (const StageProgress& one : progress_) {
                const std::int64_t ms = one.stages[before_.stages.placements[i].stage].watermarkMs;
                lowest = std::min(lowest, ms);
                highest[stage] = std::max(highest[stage], ms);
                next.arrivalMs = std::max(next.arrivalMs, one.arrivalMs);
            }
            isAdded[stage] = false;
        }
        for (std::size_t stage = 0; stage < plan.stages.size(); ++stage) {
            for (const sql::StageInput& input : plan.stages[stage].inputs) {
                if (input.fromSource || !plan.stages[input.from].shuffle) continue;
                if (isAdded[input.from]) next.stages[input.from].watermarkMs = highest[stage];
                next.shuffles[input.from].senders.assign(options_.partitions,
                                                         SenderProgress{{highest[stage]}, {}});
            }
        }
        for (const StageProgress& one : progress_)
            next.rounds.awaitTables(one.rounds.loadingTables);
        for (const ShardAssignment& shard : bootstrap.shards)
            if (shard.stage > 0) next.shards[shard.shard].lastN = kFirstStateFrame;
        if (sql::hasShuffle(plan)) next.planHash = sql::hashOfPlan(plan, options_.partitions);
        return next;
    }

    // By these, a session knows whether the job has its writes. Partition 0 reads those tables.
    std::vector<TableCounts> countsOfPushedTables() const
    {
        const std::vector<sql::SourceTable>& sources = after_.plan->sources;
        if (std::ranges::none_of(sources, sql::isPushed)) return {};
        std::vector<TableCounts> counts = progress_.front().tables;
        for (std::size_t i = 0; i < counts.size(); ++i)
            if (!sql::isPushed(sources.at(i))) counts[i] = {};
        return counts;
    }

    Result<std::vector<SourcePosition>> newPositions(const AssignmentEntry& bootstrap) const
    {
        std::vector<SourceCursor> shares;
        SourcePosition last;
        for (const SavedPartition& saved : old_) {
            const SourcePosition& position = saved.position();
            last.nextOffset = std::max(last.nextOffset, position.nextOffset);
            last.streamTimeMs = std::max(last.streamTimeMs, position.streamTimeMs);
            FS_TRY(shares.emplace_back(), positionInShare(position, old_.size()));
        }
        FS_TRY(shares, divideSources(options_.schema, shares, options_.partitions));
        std::vector<SourcePosition> positions;
        for (SourceCursor& share : shares) {
            // All partitions of a job made of flags were at or below the time of every share.
            if (!after_.plan) share.position.streamTimeMs = last.streamTimeMs;
            SourcePosition& position = positions.emplace_back(share.position);
            if (mutant(Mutant::kDivideWithoutPosition)) position.cursor = encodeCursor({});
            if (after_.plan) {
                StageProgress progress = newProgress(bootstrap);
                if (positions.size() == 1) progress.tables = countsOfPushedTables();
                position.stageProgress = encodeProgress(progress);
            }
            if (shufflesRecords(options_.schema, options_.partitions)) {
                const SenderProgress sender{{last.streamTimeMs}, {}};
                position = last;
                position.cursor = ShuffleCursor{
                    {std::vector(options_.partitions, sender)},
                    {0, {}, share}}.encode();
            }
            // Sinks let the row with the higher offset win.
            position.nextOffset = last.nextOffset;
        }
        return positions;
    }

    NewPartition newPartition(const AssignmentEntry& bootstrap, const SourcePosition& position,
                              std::vector<StateDivision::Shard> states) const
    {
        NewPartition made{{}, {}, {}, position, {}};
        made.control = encodeControlEntry({1, 1, options_.wallMs, bootstrap});
        for (std::size_t i = 0; i < states.size(); ++i) {
            CheckpointInfo info;
            info.id = CheckpointId{i + 1};
            info.shard = bootstrap.shards[i].shard;
            info.epoch = bootstrap.shards[i].epoch;
            info.n = made.frames[info.shard] = kFirstStateFrame;
            info.offset = position.nextOffset;
            info.file = segmentPath(DataDirectory::names().checkpoints(info.node), 1);
            info.keys = states[i].keys;
            info.wallMs = options_.wallMs;
            info.reason = CheckpointReason::kReshard;
            Pieces sealed = sealCheckpoint(info, std::exchange(states[i].state, {}));
            made.checkpoints[objectName({storedAt(info), info.epoch})] = std::move(sealed);
            made.control += encodeControlEntry({i + 2, 1, options_.wallMs, CheckpointListed{info}});
        }
        return made;
    }

    const std::vector<SavedPartition>& old_;
    const GenerationOptions& options_;
    DividedJob before_;
    DividedJob after_;
    std::vector<StageProgress> progress_;  // of old_
};

}  // namespace

Result<std::vector<SourceAid>> readSourceAids(Disk& disk, const DataDirectory& data)
{
    FS_TRY(const std::vector<std::string> names, disk.list(data.path()));
    std::vector<SourceAid> files;
    for (const std::string& name : names) {
        if (!SourceAid::isOne(name)) continue;
        FS_TRY(Bytes bytes, disk.readWhole(data.at(name)));
        files.push_back({name, std::move(bytes)});
    }
    return files;
}

Result<Generation> divideJob(const std::vector<SavedPartition>& old,
                             const GenerationOptions& options)
{
    const auto hasRead = [](const SavedPartition& one) { return one.position().nextOffset > 0; };
    if (std::ranges::none_of(old, hasRead)) return Generation{};
    const bool isDivided = old.size() > 1 || options.partitions > 1;
    FS_TRY_STATUS(checkSources(options, isDivided));
    for (const SavedPartition& saved : old)
        FS_TRY_STATUS(checkShards(saved));
    FS_TRY(DividedJob before, DividedJob::of(options.schema, old.size()));
    if (!options.savedSlots.empty()) before.stages.slots = options.savedSlots;
    FS_TRY(DividedJob after, DividedJob::of(options.schema, options.partitions));
    if (before.plan && isDivided) FS_TRY_STATUS(checkPlan(*before.plan));
    return JobDivider(old, options, std::move(before), std::move(after)).run();
}

}  // namespace foreshard
