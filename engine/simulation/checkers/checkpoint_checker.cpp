#include "engine/simulation/checkers/checkpoint_checker.h"

#include "engine/job/archive/table_builder.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"

#include <algorithm>
#include <set>

namespace foreshard::sim {

void CheckpointChecker::report(ShardId shard, const std::string& text)
{
    violations_.report("checkpoint", nameOf(shard) + " " + text, shard);
}

void CheckpointChecker::onSubscribed(const Subscribed& subscribed)
{
    const FrameNo promised = ledger_.newest(subscribed.shard);
    if (subscribed.lastN >= promised) return;
    report(subscribed.shard, "ends at frame " + std::to_string(subscribed.lastN)
                                 + " in the box, but frame " + std::to_string(promised)
                                 + " was delivered before: durable frames are lost");
}

void CheckpointChecker::onDone(const CheckpointDone& done)
{
    const CheckpointInfo& info = done.info;
    listed_.announced(info);
    if (info.n == 0) ledger_.passSeamOfParent(info.shard);
    ledger_.passSeam(info.shard, info.slotsSince);
    const FrameNo promised = ledger_.newest(info.shard);
    if (info.n > promised) {
        return report(info.shard, "has a checkpoint at frame " + std::to_string(info.n)
                                      + ", but the edge has delivered " + std::to_string(promised)
                                      + " only");
    }
    if (checked_[info.shard].emplace(info.epoch, info.file, info.position).second)
        checkContent(info);
}

void CheckpointChecker::checkContent(const CheckpointInfo& info)
{
    FrameNo since = 0;
    if (info.kind == CheckpointKind::kDelta) {
        const auto base = listed_.find(info.shard, info.base);
        if (!base)
            return report(info.shard, "has a delta on a checkpoint that was never committed");
        since = *base;
    }
    KeyedState state(operator_);
    const Status loaded = CheckpointStore::read(
        disk_, dataDirectory_, info,
        [&state](const CheckpointData& data) { return state.load(data.state); });
    if (!loaded.ok())
        return report(info.shard, "announced an unreadable checkpoint: " + loaded.error().message);
    if (ledger_.hasStages()) {
        if (info.kind == CheckpointKind::kFull) noteStageState(info, state);
        return;
    }
    const std::string wrong = ledger_.differs(info.shard, info.n, since, info.slotsSince, state);
    if (!wrong.empty())
        report(info.shard, "checkpoint at frame " + std::to_string(info.n) + " " + wrong);
}

void CheckpointChecker::noteStageState(const CheckpointInfo& info, KeyedState& state)
{
    const SpilledList files = state.finalRows().spilled();
    for (const SpilledRows& rows : files) {
        const Status loaded = loadSpilledRows(disk_, dataDirectory_, rows, state);
        if (!loaded.ok())
            return report(info.shard, "has unreadable rows: " + loaded.error().message);
    }
    ledger_.stages().onCheckpoint(info, state);
}

void CheckpointChecker::onRoutes(const RouteTable& routes)
{
    shards_.emplace();
    for (const ShardAssignment& shard : routes.shards)
        shards_->insert(shard.shard);
}

void CheckpointChecker::onAssign(const Assign& assign)
{
    listed_.told(assign.chain);
    noteSetBack(assign.chain);
}

void CheckpointChecker::onTruncate(const Truncate& truncate)
{
    if (shards_ && !shards_->contains(truncate.shard)) return;  // merged, and gone
    FrameNo allowed = listed_.secondNewest(truncate.shard);
    if (truncate.n > allowed) allowed = std::max(allowed, secondThatHolds(truncate.shard));
    FrameNo& cut = cut_[truncate.shard];
    cut = std::max(cut, std::min(truncate.n, allowed));
    if (truncate.n <= allowed) return;
    report(truncate.shard, "is truncated up to frame " + std::to_string(truncate.n)
                               + ", but its second-newest checkpoint is at frame "
                               + std::to_string(allowed));
}

// Messages do not tell which checkpoint was invalidated, so the control log is read: a checkpoint
// from before a restore that was reinstated may stand before a newer one with fewer frames.
FrameNo CheckpointChecker::secondThatHolds(ShardId shard) const
{
    const auto known = SingleControlLog::read(disk_, dataDirectory_);
    if (!known.ok()) return 0;
    int seen = 0;
    const std::vector<CheckpointInfo>& list = known->checkpoints.of(shard);
    for (auto info = list.rbegin(); info != list.rend(); ++info) {
        if (info->state != CheckpointState::kInvalidated && ++seen == 2) return info->n;
    }
    return 0;
}

void CheckpointChecker::checkDisk(const Archive& archive)
{
    const auto known = SingleControlLog::read(disk_, dataDirectory_);
    if (!known.ok())
        return violations_.report("checkpoint", "no control log: " + known.error().message);
    const ManifestCore& manifest = known->checkpoints;
    std::map<ShardId, std::set<FrameNo>> retained;
    const std::vector<FrameEntry> frames = archive.allFrames().value();
    for (const FrameEntry& frame : frames)
        retained[frame.shard].insert(frame.n);
    for (const Savepoint& savepoint : known->savepoints) {
        if (stateOf(*known, savepoint) != SavepointState::kRestorable) continue;
        checkRestorable(savepoint.chain());
        const ShardId shard = savepoint.checkpoint.shard;
        for (FrameNo n = savepoint.checkpoint.n + 1; n <= ledger_.newest(shard); ++n) {
            if (retained[shard].contains(n)) continue;
            return report(shard, "has lost frame " + std::to_string(n) + " of a savepoint");
        }
    }
    std::set<ShardId> seen;
    for (const CheckpointInfo& info : manifest.all()) {
        if (!seen.insert(info.shard).second) continue;
        // When all are invalidated the box must have every frame.
        const std::vector<CheckpointInfo> chain = manifest.chain(info.shard);
        if (!chain.empty()) checkRestorable(chain);
        const FrameNo last = ledger_.newest(info.shard);
        for (FrameNo n = cutBehind(manifest, info.shard) + 1; n <= last; ++n) {
            if (retained[info.shard].contains(n)) continue;
            return report(info.shard, "has lost frame " + std::to_string(n)
                                          + ", which comes after its second-newest checkpoint");
        }
    }
}

FrameNo CheckpointChecker::cutBehind(const ManifestCore& manifest, ShardId shard)
{
    noteSetBack(manifest.of(shard));
    // A checkpoint that was verified when the box was truncated behind it may be invalidated by
    // now; and a starting edge truncates as the control log says.
    FrameNo& cut = cut_[shard];
    cut = std::max(cut, manifest.truncatable(shard));
    return cut;
}

void CheckpointChecker::noteSetBack(const std::vector<CheckpointInfo>& list)
{
    for (const CheckpointInfo& info : list) {
        if (!info.setsBack || info.id <= setBack_[info.shard]) continue;
        // A restore is listed only once the edge retains every frame behind it again.
        setBack_[info.shard] = info.id;
        cut_[info.shard] = std::min(cut_[info.shard], info.n);
    }
}

void CheckpointChecker::checkRestorable(const std::vector<CheckpointInfo>& chain)
{
    const CheckpointInfo& newest = chain.back();
    const auto states = CheckpointStore::load(disk_, dataDirectory_, chain);
    if (!states.ok()) return report(newest.shard, "cannot be restored: " + states.error().message);
    KeyedState state(operator_);
    for (const CheckpointStore::Part& part : *states) {
        if (const Status status = state.load(part.state); !status.ok())
            return report(newest.shard, "cannot be restored: " + status.error().message);
    }
    if (ledger_.hasStages()) return noteStageState(newest, state);
    const std::string wrong = ledger_.differs(newest.shard, newest.n, 0, newest.slotsSince, state);
    if (!wrong.empty())
        report(newest.shard, "restored at frame " + std::to_string(newest.n) + " " + wrong);
}

}  // namespace foreshard::sim
