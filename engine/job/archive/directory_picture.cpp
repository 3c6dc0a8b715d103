#include "engine/job/archive/directory_picture.h"

#include "engine/connectors/source/input_time.h"
#include "engine/dataflow/edge/stages/table_meter.h"
#include "engine/job/archive/archive.h"
#include "engine/job/archive/tracing/locate.h"
#include "engine/query/pipeline/table/describe_job.h"
#include "engine/query/pipeline/table/table_options.h"
#include "engine/storage/box/box_opening.h"
#include "engine/storage/control_log/leader_history.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/journal/clean_seal.h"
#include "engine/common/wire/codec.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kEntriesMax = 5000;  // changes of the shard map

RaftRole roleOfMember(EngineSight sight)
{
    return sight == EngineSight::kElsewhere ? RaftRole::kNotAsked : RaftRole::kNotRunning;
}

std::string gateText(EngineSight sight)
{
    return sight == EngineSight::kElsewhere ? "not queried: this view shows the stored files"
                                            : "no engine is running on this data directory";
}

// What the history tells beside the files; a data directory may have none.
void addHistory(HistoryPicture& told, ClusterSnapshot& snapshot)
{
    std::map<CheckpointId, CheckpointInfo> checkpoints;
    for (const CheckpointInfo& info : snapshot.checkpoints)
        checkpoints[info.id] = info;
    for (const CheckpointInfo& info : told.checkpoints)
        checkpoints[info.id] = info;
    snapshot.checkpoints.clear();
    for (const auto& [id, info] : checkpoints)
        snapshot.checkpoints.push_back(info);
    snapshot.recoveries = std::move(told.recoveries);
    for (const RecoverySnapshot& recovery : snapshot.recoveries)
        snapshot.recoveriesDone += recovery.cause == RestoreCause::kMove ? 0U : 1U;
    snapshot.moves = std::move(told.moves);
    for (const MoveSnapshot& move : snapshot.moves)
        snapshot.movesDone += move.phase == MovePhase::kDone ? 1U : 0U;
    snapshot.events = std::move(told.events);
    if (told.stages.size() != snapshot.stages.size()) return;
    for (std::size_t i = 0; i < told.stages.size(); ++i) {
        snapshot.stages[i].figures = told.stages[i].figures;
        snapshot.stages[i].watermarkMs = told.stages[i].watermarkMs;
    }
}

// Did the last run end because its source did, and not because somebody stopped it?
bool sourceEnded(const std::vector<EventSnapshot>& events)
{
    bool stopping = false;
    bool ended = false;
    for (const EventSnapshot& event : events) {
        if (event.code == EventCode::kEngineStopping) stopping = true;
        if (event.code != EventCode::kEngineFinished) continue;
        ended = !stopping;
        stopping = false;
    }
    return ended;
}

// The newest moment that is told of.
WallMillis lastTrace(const ClusterSnapshot& snapshot, WallMillis samplesUntilMs)
{
    WallMillis last = samplesUntilMs;
    for (const CheckpointInfo& info : snapshot.checkpoints)
        last = std::max(last, info.wallMs);
    for (const EventSnapshot& event : snapshot.events)
        last = std::max(last, event.wallMs);
    for (const AssignmentEntry& entry : snapshot.raft.recent)
        last = std::max(last, entry.wallMs);
    return last;
}

ShardSnapshot shardOf(const ShardId id, const ShardAssignment& owner, const CheckpointInfo* newest)
{
    ShardSnapshot shard;
    shard.id = id;
    shard.slots = owner.slots;
    shard.stage = owner.stage;
    shard.node = owner.node;
    shard.box = owner.box;
    shard.epoch = owner.epoch;
    shard.state = ShardState::kLive;
    shard.intervalMs = 0;
    shard.intervalReason = "unknown: no checkpoint yet";
    if (newest == nullptr) return shard;
    shard.hasCheckpoint = true;
    shard.lastCheckpoint = *newest;
    shard.recordsApplied = newest->recordsApplied;
    shard.applied = newest->n;
    shard.appliedOffset = newest->offset;
    shard.intervalMs = newest->intervalMs;
    shard.intervalReason = "as of its latest checkpoint";
    return shard;
}

Status addShards(const Archive& archive, const ManifestCore& manifest,
                 const AssignmentState& assignment, ClusterSnapshot& snapshot)
{
    std::map<ShardId, ShardSnapshot> shards;
    for (const auto& [id, owner] : assignment.shards)
        shards[id] = shardOf(id, owner, manifest.newest(id));
    for (const CatalogSegment& segment : archive.catalog().segments())
        for (const FrameRun& run : segment.summary.runs)
            if (shards.contains(run.shard)) shards[run.shard].recordsIn += run.records;
    FS_TRY(const auto buffered, archive.catalog().framesAfter([&shards](ShardId id) {
        return shards.contains(id) ? shards[id].applied : UINT64_MAX;
    }));
    for (const FrameEntry& frame : buffered) {
        shards[frame.shard].bufferedBytes += frame.place.size;
        shards[frame.shard].bufferedRecords += frame.records;
    }
    for (auto& [id, shard] : shards) {
        if (shard.stage == 0) snapshot.recordsApplied += shard.recordsApplied;
        if (shard.stage > 0 && shard.stage <= snapshot.stages.size()) {
            shard.recordsIn = shard.recordsApplied;  // the index does not count rows
            if (!shard.slots.empty()) ++snapshot.stages[shard.stage - 1].shards;
        }
        if (shard.node.value < assignment.nodes) ++snapshot.nodes[shard.node.value].shards;
        snapshot.shards.push_back(std::move(shard));
    }
    return {};
}

// The segments with records after the checkpoint, if its shard has any.
std::uint64_t boxBytesAfter(const BoxCatalog& catalog, const CheckpointInfo& checkpoint)
{
    std::uint64_t bytes = 0;
    bool needed = false;
    for (const CatalogSegment& segment : catalog.segments()) {
        if (segment.summary.endOffset > checkpoint.offset) bytes += segment.file.bytes;
        for (const FrameRun& run : segment.summary.runs)
            needed = needed || (run.shard == checkpoint.shard && run.last > checkpoint.n);
    }
    return needed ? bytes : 0;
}

void addRestorePoints(const BoxCatalog& catalog, const ControlState& known,
                      ClusterSnapshot& snapshot)
{
    std::map<ShardId, FrameNo> deleted = deletedFrames(catalog);
    for (ShardSnapshot& shard : snapshot.shards) {
        deleted.try_emplace(shard.id, shard.applied);  // none of its frames is stored
        shard.restorable =
            restorableCheckpoints(known, known.assignment.shards.at(shard.id), deleted[shard.id]);
    }
    for (const Savepoint& savepoint : known.savepoints) {
        SavepointSnapshot shown = snapshotOf(known, savepoint, deleted[savepoint.checkpoint.shard]);
        if (shown.state != SavepointState::kResharded)
            shown.boxBytes = boxBytesAfter(catalog, savepoint.checkpoint);
        snapshot.savepoints.push_back(std::move(shown));
    }
    snapshot.listsRestorable = true;
}

std::vector<TableSnapshot> storedTables(const Archive& archive, const StreamSchema& schema)
{
    const auto plan = planToFollow(archive.disk(), archive.directory());
    if (!plan.ok() || !*plan) return {};
    const Result<Frame> last = archive.lastFrame() ? archive.read(*archive.lastFrame()) : Frame();
    if (!last.ok()) return {};
    const auto stored =
        decodeProgress(last->header.sourceAfter.stageProgress, (*plan)->stages.size());
    if (!stored.ok()) return {};
    std::vector<TableSnapshot> tables = TableMeter(**plan, schema, {}).measure({}, stored->tables);
    for (std::size_t i = 0; i < tables.size(); ++i)
        if (const auto idleMs = sql::idleOfTable((*plan)->sources[i].options); idleMs.ok())
            tables[i].idleMs = *idleMs;
    return tables;
}

void addFromFiles(Disk& disk, const Archive& archive, const AssignmentState& assignment,
                  ClusterSnapshot& snapshot)
{
    snapshot.routing = assignment.routing;
    snapshot.policy = assignment.policy;
    snapshot.source.nextOffset = archive.end();
    if (const auto schema = disk.readWhole(DataDirectory(snapshot.dataDirectory).schema());
        schema.ok()) {
        if (const Result<StreamSchema> known = decodeSchema(*schema); known.ok()) {
            snapshot.source.uri = known->source;
            snapshot.source.tables = storedTables(archive, *known);
            if (const auto job = describeJob(*known); job.ok()) snapshot.stages = job->stages;
        }
    }
    for (const CatalogSegment& segment : archive.catalog().segments())
        snapshot.boxBytes += segment.summary.frameBytes;
    snapshot.nodes.resize(assignment.nodes);
    for (std::uint32_t i = 0; i < assignment.nodes; ++i)
        snapshot.nodes[i].id = NodeId{i};
}

}  // namespace

DirectorySight sightOf(Disk& disk, const DataDirectory& dataDirectory,
                       const std::optional<std::string>& holder)
{
    if (holder) return {EngineSight::kElsewhere, *holder, {}};
    return {isSealed(disk, dataDirectory) ? EngineSight::kEnded : EngineSight::kKilled, {}, {}};
}

Result<DirectoryPicture> readPicture(Disk& disk, const DataDirectory& dataDirectory,
                                     EngineSight sight, HistoryPicture told)
{
    FS_TRY(const Archive archive, Archive::open(disk, dataDirectory));
    std::deque<AssignmentEntry> entries;
    FS_TRY(const ControlState known,
           SingleControlLog::read(disk, dataDirectory, [&entries](const AssignmentEntry& one) {
               entries.push_back(one);
               if (entries.size() > kEntriesMax) entries.pop_front();
           }));
    const AssignmentState& assignment = known.assignment;
    const ManifestCore& manifest = known.checkpoints;
    DirectoryPicture picture;
    ClusterSnapshot& snapshot = picture.snapshot;
    snapshot.state = EngineState::kDone;
    snapshot.dataDirectory = dataDirectory.path();
    addFromFiles(disk, archive, assignment, snapshot);
    snapshot.predictor.model = "none";
    snapshot.predictor.gate = gateText(sight);
    snapshot.raft.term = entries.empty() ? 0 : entries.back().term;
    snapshot.raft.commit = snapshot.raft.applied = assignment.version;
    snapshot.raft.members = {{0, roleOfMember(sight), assignment.version, 0}};
    snapshot.raft.terms = leaderHistoryOf(known).terms;
    snapshot.raft.recent = {entries.begin(), entries.end()};
    snapshot.checkpoints = manifest.all();
    snapshot.checkpointCount = static_cast<std::uint64_t>(std::count_if(
        snapshot.checkpoints.begin(), snapshot.checkpoints.end(),
        [](const CheckpointInfo& info) { return info.state != CheckpointState::kInvalidated; }));
    addHistory(told, snapshot);
    snapshot.source.end = sight == EngineSight::kEnded && sourceEnded(snapshot.events);
    snapshot.wallMs = lastTrace(snapshot, told.samplesUntilMs);
    FS_TRY_STATUS(addShards(archive, manifest, assignment, snapshot));
    addRestorePoints(archive.catalog(), known, snapshot);
    return picture;
}

}  // namespace foreshard
