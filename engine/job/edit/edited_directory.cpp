#include "engine/job/edit/edited_directory.h"

#include "engine/common/base/mutant.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/status/output_error.h"
#include "engine/common/wire/codec.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_kinds.h"
#include "engine/connectors/source/files/file_set_source.h"
#include "engine/dataflow/node/output_core.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/job/directory/data_format.h"
#include "engine/job/directory/job_meaning.h"
#include "engine/job/directory/job_switch.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/edit/backlog.h"
#include "engine/job/edit/control_snapshot.h"
#include "engine/job/edit/stage_rows.h"
#include "engine/job/edit/table_order.h"
#include "engine/job/generation/generation.h"
#include "engine/job/generation/state_division.h"
#include "engine/query/compiled/compiled_job.h"
#include "engine/query/pipeline/failure_paths.h"
#include "engine/query/pipeline/plan_layout.h"
#include "engine/query/pipeline/stage/stage_tags.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/assignment_core.h"
#include "engine/storage/control_log/edit_mark.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/control_log/slot_ranges.h"
#include "engine/storage/spill/spill_store.h"

#include <algorithm>
#include <charconv>

namespace foreshard {
namespace {

// A sink may still list a removed shard, so its number is not given to a new stage.
constexpr char kNextShardBlob[] = "next-shard";
// As after a division, a copied state stands for a frame that no buffer box has.
constexpr FrameNo kCopiedStateFrame = 1;

StateDivision::Stages soleStage(const sql::Plan& plan, std::size_t stage)
{
    return {{sql::StagePlacement{}}, {sql::slotsOfPlanStage(plan, stage + 1)}};
}

RoundProgress editedRounds(const JobEdit& edit, RoundProgress rounds)
{
    for (const auto& [stage, layout] : std::exchange(rounds.layouts, {}))
        if (const auto number = edit.numberOfStage(stage)) rounds.layouts[*number] = layout;
    for (OutputRound& boundary : rounds.boundaries)
        boundary.stage = edit.numberOfStage(boundary.stage).value_or(0);
    std::erase_if(rounds.boundaries, [](const OutputRound& one) { return one.stage == 0; });
    const SourceSet unloaded = std::exchange(rounds.loadingTables, {});
    for (std::size_t i = 0; i < edit.tables.size(); ++i)
        if ((!edit.tables[i] || unloaded[*edit.tables[i]]) && edit.mustLoadFirst(i)
            && !sourceText(edit.schema, i).starts_with(kDatabaseLogPrefix))
            rounds.awaitTables(SourceSet().set(i));
    return rounds;
}

bool addsDatabaseTable(const JobEdit& edit)
{
    for (std::size_t i = 0; i < edit.tables.size(); ++i)
        if (!edit.tables[i] && sourceText(edit.schema, i).starts_with(kDatabaseLogPrefix))
            return true;
    return false;
}

// The outputs after frame `delivered`, as the first ones of a shard.
Result<Bytes> outputsAfter(FrameNo delivered, BytesView packed)
{
    OutputCore before(SinkMode::kCommitted, 0, UINT64_MAX);
    FS_TRY_STATUS(before.load(packed));
    before.takenFromOther(delivered);
    before.checkpointed(before.last());
    OutputCore after(SinkMode::kCommitted, 0);
    while (const OutputCore::Pending* const one = before.next({})) {
        after.add(one->n, one->rows, one->packed);
        before.taken(one->n, {});
    }
    FS_CHECK(before.count() == 0);
    return after.pack();
}

class DirectoryEditor {
public:
    DirectoryEditor(const EditRequest& request, Random& random)
        : request_(request),
          edit_(request.edit),
          saved_(request.saved),
          disk_(saved_.disk()),
          random_(random)
    {
    }

    Result<std::map<std::string, Pieces>> run() &&
    {
        if (const Status complete = saved_.checkComplete(); !complete.ok())
            return complete.error().withAdvice("run the old job once more");
        FS_TRY(stored_,
               decodeProgress(saved_.position().stageProgress, edit_.storedPlan.stages.size()));
        FS_TRY_STATUS(writeFiles());
        keepShards();
        FS_TRY_STATUS(replaceHistories());
        addShards();
        FS_TRY_STATUS(writeBoxes());
        FS_TRY_STATUS(writeControlLog());
        return std::move(objects_);
    }

private:
    Status writeFiles()
    {
        const DataDirectory& to = request_.to;
        FS_TRY_STATUS(disk_.createDirectories(to.path()));
        FS_TRY_STATUS(stampDataFormat(disk_, to));
        FS_TRY_STATUS(bindSource(disk_, to.path(), edit_.schema, false));
        FS_TRY(const std::vector<SourceAid> aids, readSourceAids(disk_, saved_.data()));
        for (const SourceAid& aid : aids)
            if (const std::string name = TableOrder(edit_).nameOfAid(aid.name); !name.empty())
                FS_TRY_STATUS(disk_.writeWhole(to.at(name), aid.bytes));
        for (const char* folder : {kRowFolder, kStateFolder})
            FS_TRY_STATUS(linkTree(disk_, saved_.data().at(folder), to.at(folder)));
        return linkTree(disk_, saved_.data().checkpoints(), to.checkpoints());
    }

    void keepShards()
    {
        head_ = headOf(saved_.control());
        for (std::vector<ShardAssignment>* const shards : {&head_.shards, &head_.ended}) {
            std::erase_if(*shards, [this](auto& one) { return !edit_.numberOfStage(one.stage); });
            for (ShardAssignment& shard : *shards) {
                if (edit_.keepsHistoryOf(shard.stage)) withHistory_.insert(shard.shard);
                shard.stage = edit_.numberOfStage(shard.stage).value_or(0);
                kept_.insert(shard.shard);
            }
        }
        const auto isOutdated = [this](const CheckpointInfo& one) {
            return !withHistory_.contains(one.shard);
        };
        checkpoints_ = saved_.control().checkpoints.all();
        std::erase_if(checkpoints_, isOutdated);
        std::erase_if(head_.fences, [this](const auto& one) { return !kept_.contains(one.shard); });
        std::erase_if(head_.savepoints,
                      [&](const auto& one) { return isOutdated(one.checkpoint); });
        head_.plans.clear();
        head_.open.clear();
        if (!request_.isPartition) return;
        head_.nodes = 1;
        head_.cordoned.clear();
        head_.balance = BalanceMode::kOff;
        spreadOver(1, {}, head_.shards);
    }

    // The old job applies the last frames of a stage that loses them.
    Status replaceHistories()
    {
        std::unique_ptr<CompiledJob> job;
        for (ShardAssignment& shard : head_.shards) {
            if (withHistory_.contains(shard.shard)) continue;
            if (!job) {
                FS_TRY(job, compileJob(edit_.storedSchema));
            }
            KeyedState state(job->keyed());
            Bytes pending;
            FS_TRY(const SavedShard end, saved_.load(*job, shard.shard, state, &pending));
            const bool isUnused =
                end.lastN == 0 && saved_.control().checkpoints.newest(shard.shard) == nullptr;
            if (request_.renumbering != nullptr && !mutant(Mutant::kRestoreWithoutRewind)) {
                FS_TRY(pending, outputsAfter(frameOf(request_.renumbering->delivered, shard.shard),
                                             pending));
                renumber(shard);
            }
            if (isUnused) continue;
            state.beginPack(KeyedState::Pack::kFull);
            while (!state.packMore(KeyedState::kPartBytes)) {
            }
            const StateDivision::Shard packed{state.takePacked(), state.keys()};
            // With fewer, a shard that a split has created would wait for its first state.
            for (std::size_t i = 0; i < (shard.parent.there() ? kBirthCopies : 1); ++i)
                FS_TRY_STATUS(storeCheckpoint(shard, end.lastN, packed, pending));
        }
        return {};
    }

    void renumber(ShardAssignment& shard)
    {
        nextShard_ = std::max(nextShard_, request_.renumbering->first);
        const ShardId old = std::exchange(shard.shard, ShardId{nextShard_.value++});
        shard.parent = {};
        stored_.shards[shard.shard].lastN = stored_.shards[old].lastN;
        kept_.erase(old);
        kept_.insert(shard.shard);
        const auto isOfStage = [&shard](const auto& one) { return one.stage == shard.stage; };
        for (const ShardAssignment& ended : head_.ended)
            if (isOfStage(ended)) kept_.erase(ended.shard);
        std::erase_if(head_.ended, isOfStage);
        std::erase_if(head_.fences, [this](const auto& one) { return !kept_.contains(one.shard); });
        std::erase_if(stored_.rounds.boundaries, isOfStage);
        stored_.rounds.layouts.erase(shard.stage);
    }

    void addShards()
    {
        const ControlState& old = saved_.control();
        std::uint32_t& next = nextShard_.value;
        const std::uint32_t each = shardsPerStage(edit_.storedSchema, old.assignment.shards.size());
        std::vector<ShardAssignment> added;
        std::vector<SlotRange> used;
        for (std::uint32_t stage = 1; stage <= edit_.stages.size(); ++stage) {
            const SlotRange slots = used.emplace_back(sql::slotsOfPlanStage(edit_.plan, stage));
            const std::uint32_t width = slots.last - slots.first;
            const std::uint32_t count = edit_.stages[stage - 1].kept ? 0 : std::min(each, width);
            for (std::uint32_t i = 0; i < count; ++i) {
                ShardAssignment& shard = added.emplace_back();
                shard.shard.value = next++;
                shard.slots = {
                    {slots.first + i * width / count, slots.first + (i + 1) * width / count}};
                shard.node.value = shard.box.value = shard.shard.value % head_.nodes;
                shard.epoch = Epoch{1};
                shard.stage = stage;
            }
        }
        spreadOver(head_.nodes, {head_.cordoned.begin(), head_.cordoned.end()}, added);
        head_.shards.insert(head_.shards.end(), added.begin(), added.end());
        for (ShardAssignment& shard : head_.shards)
            if (shard.stage == 0) shard.slots = slotDifference({{0, kSlotCount}}, slotUnion(used));
        std::erase_if(head_.blobs, [](const auto& one) { return one.key == kNextShardBlob; });
        head_.blobs.push_back({kNextShardBlob, std::to_string(next)});
        std::erase_if(head_.blobs, [](const auto& one) { return one.key == kEditedVersionBlob; });
        head_.blobs.push_back({kEditedVersionBlob, std::to_string(old.assignment.version)});
    }

    StageProgress editedProgress() const
    {
        StageProgress progress = stored_;
        progress.stages.assign(edit_.stages.size(), {});
        progress.shuffles.clear();
        progress.tables.assign(stored_.tables.empty() ? 0 : edit_.tables.size(), {});
        for (std::size_t i = 0; i < progress.tables.size(); ++i)
            if (edit_.tables[i]) progress.tables[i] = stored_.tables.at(*edit_.tables[i]);
        progress.rounds = editedRounds(edit_, stored_.rounds);
        // The stored input and the new snapshot form one transaction, so no output sees only one.
        if (request_.readsDatabases && addsDatabaseTable(edit_)) progress.rounds.noteBlock(true);
        for (std::size_t i = 0; i < edit_.stages.size(); ++i) {
            const StageEdit& stage = edit_.stages[i];
            if (const auto old = stage.kept ? stage.kept : stage.copied)
                progress.stages[i] = stored_.stages[*old];
            if (!stage.kept || stage.hasNewSteps) progress.stages[i].steps = {};
            if (!edit_.plan.stages[i].shuffle) continue;
            if (stage.kept && stored_.shuffles.contains(*stage.kept))
                progress.shuffles[i] = stored_.shuffles.at(*stage.kept);
            progress.shuffles[i].senders.resize(edit_.partitions);
            // Rounds may no longer cross this shuffle.
            for (SenderProgress& sender : progress.shuffles[i].senders)
                sender.mark.round = {};
        }
        progress.planHash =
            progress.shuffles.empty() ? 0 : sql::hashOfPlan(edit_.plan, edit_.partitions);
        std::erase_if(progress.shards, [this](auto& one) { return !kept_.contains(one.first); });
        for (const ShardAssignment& shard : head_.shards)
            if (shard.stage > 0 && edit_.stages[shard.stage - 1].copied)
                progress.shards[shard.shard].lastN = kCopiedStateFrame;
        return progress;
    }

    Status writeBoxes()
    {
        const std::optional<Archive>& archive = saved_.archive();
        const bool catchesUp = std::ranges::any_of(edit_.stages, &StageEdit::catchesUp);
        const bool hasSameFrames = !catchesUp && !edit_.changesTables() && !request_.isPartition
                                   && request_.renumbering == nullptr
                                   && std::ranges::none_of(edit_.stages, &StageEdit::hasNewSteps)
                                   && edit_.stages.size() == edit_.storedPlan.stages.size();
        if (!archive || !archive->lastFrame() || hasSameFrames)
            return linkTree(disk_, saved_.data().boxes(), request_.to.boxes());
        BoxCopy box(disk_, random_, *archive, request_.to);
        if (mutant(Mutant::kContinueWithoutFrames))
            for (const ShardAssignment& shard : head_.shards)
                if (shard.stage > 0 && edit_.stages[shard.stage - 1].hasNewSteps)
                    withHistory_.erase(shard.shard);
        const StageProgress progress = editedProgress();
        FS_TRY(const SourcePosition position,
               box.copy(edit_, withHistory_, encodeProgress(progress)));
        FS_TRY_STATUS(box.sync());
        if (!catchesUp) return {};
        Backlog backlog(
            {edit_, request_.options, box, head_.shards, position, progress, request_.nowMs});
        FS_TRY_STATUS(backlog.open());
        std::set<std::size_t> read;
        for (std::size_t i = 0; i < edit_.stages.size(); ++i)
            for (const sql::StageInput& input : edit_.plan.stages[i].inputs)
                if (edit_.stages[i].catchesUp && !input.fromSource) read.insert(input.from);
        for (const std::size_t stage : read)
            if (!edit_.stages[stage].catchesUp) FS_TRY_STATUS(passOnState(stage, backlog));
        if (request_.history != nullptr)
            FS_TRY_STATUS(backlog.addSourceHistory(disk_, *request_.history, request_.counts));
        else if (edit_.readsStoredRows() && !mutant(Mutant::kEditWithoutBacklog))
            FS_TRY_STATUS(
                backlog.addRecords(disk_, request_.to, request_.counts, request_.onProgress));
        return backlog.finish();
    }

    // The new readers would get the rows that are still on their way a second time.
    Status loadAtRest(const CompiledJob& job, ShardId id, KeyedState& state)
    {
        FS_TRY(const SavedShard shard, saved_.load(job, id, state));
        const sql::Stage& stage = edit_.storedPlan.stages[shard.stage - 1];
        bool isBusy = !stage.output && shard.outputN > stored_.shards[id].outputN;
        state.forEach([&](BytesView key, const KeyStateView& value) {
            if (sql::tagOfKey(key) > sql::kViewTag && !state.keyed().isSpent(value)) isBusy = true;
        });
        if (!isBusy) return {};
        return Error{Errc::kBusy, "stage " + stage.name + " has rows that it has not passed on"}
            .withAdvice(request_.isPartition
                            ? "repeat the command"
                            : "run the old job once more, and stop it with SIGTERM");
    }

    // Gives the rows of a kept or copied stage to its new readers.
    Status passOnState(std::size_t index, Backlog& backlog)
    {
        const StageEdit& stage = edit_.stages[index];
        const std::size_t old = stage.kept.value_or(stage.copied.value_or(0));
        FS_TRY(const StageProgress logged,
               decodeProgress(saved_.position().stageProgress, edit_.storedPlan.stages.size()));
        if (logged.rounds.hasFailures && sql::mayReceiveFailures(edit_.storedPlan, old))
            return Error{Errc::kBusy, "a new output cannot start from the state of stage "
                                          + edit_.storedPlan.stages[old].name
                                          + ": an output of the job is in error"}
                .withAdvice(std::string(kOutputErrorAdvice) + ", or use --reprocess");
        std::vector<ShardAssignment> shards = head_.shards;
        std::erase_if(shards, [index](const auto& one) { return one.stage != index + 1; });
        sql::Plan alone;
        alone.stages = {edit_.plan.stages[index]};
        StateDivision copy(&alone, soleStage(edit_.storedPlan, old), soleStage(edit_.plan, index),
                           1, shards);
        FS_TRY(const std::unique_ptr<CompiledJob> job, compileJob(edit_.storedSchema));
        for (const auto& [id, owner] : saved_.control().assignment.shards) {
            if (owner.stage != old + 1) continue;
            KeyedState state(job->keyed());
            FS_TRY_STATUS(loadAtRest(*job, id, state));
            FS_TRY_STATUS(sql::readStageRows(
                edit_.storedPlan, edit_.storedPlan.stages[old], saved_, state,
                [&](const sql::RowBatch& rows) { return backlog.addOutputs(index, rows); }));
            if (stage.copied) FS_TRY_STATUS(copy.addOperatorState(0, state));
        }
        if (!stage.copied) return {};
        const auto states = std::move(copy).finish();
        for (std::size_t i = 0; i < shards.size(); ++i)
            FS_TRY_STATUS(storeCheckpoint(shards[i], kCopiedStateFrame, states.front()[i], {}));
        return {};
    }

    Status storeCheckpoint(const ShardAssignment& shard, FrameNo n,
                           const StateDivision::Shard& state, Bytes outputs)
    {
        const std::string folder = request_.to.checkpoints(NodeId{0});
        FS_TRY(const std::vector<SegmentFile> files, listSegments(disk_, folder));
        SegmentWriter journal(disk_, random_, folder, files.empty() ? 1 : files.back().number + 1);
        CheckpointInfo& info = checkpoints_.emplace_back();
        info.id.value = ++head_.lastCheckpoint.value;
        info.shard = shard.shard;
        info.epoch = shard.epoch;
        info.slotsSince = shard.slotsSince;
        info.n = n;
        info.offset = saved_.position().nextOffset;
        info.keys = state.keys;
        info.wallMs = request_.nowMs;
        info.reason = CheckpointReason::kReshard;
        Bytes sealed;
        for (const SharedBytes& piece : sealCheckpoint(info, state.state, std::move(outputs)))
            sealed += BytesView(piece);
        FS_TRY(const JournalPosition at, journal.append(sealed));
        info.file = segmentPath(DataDirectory::names().checkpoints(info.node), at.segment);
        info.position = at.position;
        objects_[objectName({storedAt(info), info.epoch})].emplace_back(std::move(sealed));
        return journal.finish();
    }

    Status writeControlLog()
    {
        FS_TRY(auto letters, SingleControlLog::readLetters(disk_, saved_.data()));
        std::erase_if(letters, [this](auto& one) { return !kept_.contains(one.place.shard); });
        head_.wallMs = request_.nowMs;
        return writeControlSnapshot(disk_, random_, request_.to, {head_, checkpoints_, letters});
    }

    const EditRequest& request_;
    const JobEdit& edit_;
    const SavedPartition& saved_;
    Disk& disk_;
    Random& random_;
    ShardId nextShard_ = firstUnusedShard(saved_.control());
    StageProgress stored_;
    ControlSnapshot head_;
    std::set<ShardId> kept_;
    std::set<ShardId> withHistory_;  // those that also keep their frames and checkpoints
    std::vector<CheckpointInfo> checkpoints_;
    std::map<std::string, Pieces> objects_;
};

}  // namespace

Result<std::map<std::string, Pieces>> writeEditedDirectory(const EditRequest& request,
                                                           Random& random)
{
    return DirectoryEditor(request, random).run();
}

ShardId firstUnusedShard(const ControlState& control)
{
    ShardId next;
    if (const auto blob = control.blobs.find(kNextShardBlob); blob != control.blobs.end())
        std::from_chars(blob->second.data(), blob->second.data() + blob->second.size(), next.value);
    return std::max(next, nextShard(control.assignment));
}

bool lacksStoredRows(const JobEdit& edit, const SavedPartition& saved)
{
    return edit.readsStoredRows() && saved.position().nextOffset > 0 && saved.archive()
           && saved.archive()->begin() > 0;
}

Status checkEditedTables(Disk& disk, const JobEdit& edit, const SourceDoors& doors,
                         const std::vector<std::string>& uris)
{
    constexpr std::size_t kTriedBytes = 64U << 10U;
    for (std::size_t i = 0; i < edit.tables.size(); ++i) {
        if (const std::optional<std::size_t> old = edit.tables[i]) {
            FS_TRY_STATUS(checkStoredRows(edit.storedSchema, *old, edit.schema, i));
            continue;
        }
        FS_TRY(const SourceUri uri, parseSourceUri(sourceText(edit.schema, i)));
        const std::string step = "read the new table " + edit.plan.sources[i].name;
        if (uri.kind == SourceKind::kServer || uri.isColumnar())
            FS_TRY_STATUS(testSource(uris.at(i)).during(step));
        if (uri.kind != SourceKind::kFile || uri.isColumnar() || uri.path == "-"
            || doors.files->kindOf(uri.path) == FileTree::Kind::kOther
            || isFileSet({edit.schema, {}, 0, false, {.doors = &doors}}, uri))
            continue;
        StoredStream stored;
        FS_TRY(const std::unique_ptr<Source> source,
               openSource(edit.schema, disk, {}, 0, &stored, false, {.only = i}).during(step));
        FS_TRY_STATUS(source->read(kTriedBytes, {}).during(step));
    }
    return {};
}

}  // namespace foreshard
