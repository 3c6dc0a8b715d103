#include "engine/cluster/partition/log/partition_restore.h"

#include "engine/cluster/partition/log/tail_records.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/storage/box/box_segments.h"
#include "engine/storage/checkpoint/checkpoint_object.h"

#include <algorithm>

namespace foreshard::partition_log {
namespace {

constexpr std::uint32_t kClaimMagic = 0x4F505346;  // "FSPO"
constexpr const char* kClaimFile = "partition.owner";

Status removeFiles(Disk& disk, const DataDirectory& folder)
{
    FS_TRY(const auto names, disk.list(folder.path()));
    for (const std::string& name : names)
        FS_TRY_STATUS(disk.remove(folder.at(name)));
    return names.empty() ? Status{} : disk.syncDirectory(folder.path());
}

Error missingCheckpoints(const std::string& whyNoReplay)
{
    return Error{Errc::kCorrupt,
                 "checkpoints are missing, and " + whyNoReplay
                     + ": the repository has lost acknowledged objects",
                 ErrorReason::kBrokerLoss}
        .withAdvice(
            "start every machine that ran the partition recently, so that its local copy "
            "repairs the repository, or restore the repository's data; if neither exists, see "
            "docs/appendix/data-loss.md");
}

// Its state from a split or merge is in no valid checkpoint, and frames cannot rebuild it.
std::optional<ShardId> shardWithoutState(const ControlState& state)
{
    for (const auto& [shard, owner] : state.assignment.shards)
        if (hasLostState(state, owner)) return shard;
    return std::nullopt;
}

Error trimmedRecords(bool lacksStart)
{
    const std::string cause =
        lacksStart ? "the broker has lost the start of the log" : "checkpoints are damaged";
    return Error{Errc::kCorrupt,
                 "recovery needs records that were trimmed: " + cause
                     + ", or another program trimmed the log",
                 lacksStart ? ErrorReason::kBrokerLoss : ErrorReason::kUnspecified}
        .withAdvice(
            "move the partition to the machine that ran it last, or restore the broker's data");
}

}  // namespace

LocalClaim readClaim(Disk& disk, const DataDirectory& data)
{
    const Result<Bytes> bytes = disk.readWhole(data.at(kClaimFile));
    if (!bytes.ok()) return {};
    const Result<BytesView> body = openSourceFile(kClaimMagic, *bytes, kClaimFile);
    NumberReader in(body.ok() ? *body : BytesView{});
    return {takeCursor(in), in.rest().empty() ? 0 : takeVarint(in)};
}

Status noteClaim(Disk& disk, const DataDirectory& data, const Cursor& claim, std::uint64_t startMs)
{
    Bytes body;
    appendCursor(body, claim);
    appendVarint(body, startMs);
    return disk.writeWhole(data.at(kClaimFile), sealSourceFile(kClaimMagic, body));
}

Status PartitionRestore::writeLocalClaim(const Cursor& claim) const
{
    return noteClaim(context_.disk, context_.data, claim, startMs_);
}

// The boxes now agree with the log up to the current owner's last batch. The rest of the file is
// evidence of this directory's own last claim, and stays.
Status PartitionRestore::noteFollowedOwner()
{
    LocalClaim local = localClaim();
    if (std::exchange(local.cursor.owner, cursor().owner) == cursor().owner) return {};
    startMs_ = local.startMs;
    return writeLocalClaim(local.cursor);
}

Status PartitionRestore::findEnd()
{
    if (!context_.copy) {
        FS_TRY(copiedEnd_, syncTail(context_.disk, context_.data));
    }
    const Result<LogExtent> found = context_.log.extent();
    if (!found.ok() && found.error().code != Errc::kNotFound) return found.error();
    const LogExtent extent = found.ok() ? *found : LogExtent{};
    if (extent.end == 0) {
        if (context_.options.mustExist || knownEnd_ > 0 || localClaim().cursor.entry > 0)
            return lostMessages("the partition has run before, but its log is missing or empty");
        if (context_.copy)
            return Error{Errc::kNotFound,
                         "the partition has not started yet: see `foreshard cluster status`"};
        FS_TRY_STATUS(context_.log.create());
    }
    FS_TRY(const Cursor anchor, FencedLog::findAnchor(context_.log, extent));
    reader_ = FencedLog(anchor);
    summary_ = {};
    entryStart_ = anchor;
    uncopied_.clear();
    extent_ = extent;
    return {};
}

Status PartitionRestore::readToEnd()
{
    FS_CHECK(extent_.has_value());
    return reader_.readUntil(context_.log, extent_->end, [this](BytesView bytes) -> Status {
        FS_TRY(const Entry entry, bytes.empty() ? Result<Entry>(Entry{}) : decodeLogEntry(bytes));
        const Cursor before = std::exchange(entryStart_, cursor());
        if (!context_.copy && logEndOf(cursor().epoch, cursor().entry) > copiedEnd_) {
            if (!entry.snapshot.empty() && sizeOf(uncopied_) > context_.options.copySegmentBytes)
                uncopied_.clear();
            std::ranges::move(recordsOfEntry(before, cursor(), bytes, !entry.snapshot.empty()),
                              std::back_inserter(uncopied_));
        }
        if (!bytes.empty()) return summary_.apply(entry, bytes.size());
        summary_.claimed(cursor().owner);
        return {};
    });
}

// The directory has only claims and control entries that the broker has acknowledged.
Status PartitionRestore::checkNothingIsLost() const
{
    if (!mutant(Mutant::kIgnoreLogEnd))
        FS_TRY_STATUS(reader_.checkReaches(std::max(knownEnd_, copiedEnd_)));
    if (cursor().entry > 0 && summary_.owners.empty())
        return lostMessages("the newest snapshot is missing");
    if (context_.copy) return {};
    FS_TRY(const ControlState logged, controlStateOf(summary_.control));
    const Result<ControlState> local = SingleControlLog::read(context_.disk, context_.data);
    const Cursor claimed = localClaim().cursor;
    // A successor may have continued without this directory's newest entries. A control log with a
    // roster is that of a machine, from before the conversion of its cluster.
    if (claimed.entry > 0 && claimed.epoch < cursor().epoch) return {};
    if (claimed.entry > cursor().entry || claimed.epoch > cursor().epoch
        || (local.ok() && local->roster.empty() && local->index > logged.index))
        return lostMessages(context_.data.path() + " is ahead of the log");
    return {};
}

Status PartitionRestore::claim()
{
    FS_CHECK(extent_ && !context_.copy);
    const std::uint64_t epoch = context_.options.epoch;
    if (owner_ == 0) owner_ = context_.random.next() | 1U;
    // Repeats only if another claim arrived first.
    while (cursor().owner != owner_) {
        if (cursor().epoch > epoch
            || std::ranges::count(summary_.owners, owner_, &Ownership::owner) > 0)
            return fenced(cursor().epoch);
        FS_TRY(extent_->end,
               reader_.claim(context_.log, owner_, epoch, summary_.marks.back().cursor));
        FS_TRY_STATUS(readToEnd());
        FS_TRY_STATUS(reader_.checkReaches(0));
    }
    return copyEntries();
}

// The previous owner may have died before it copied its last entry, which now takes effect.
Status PartitionRestore::copyEntries()
{
    if (uncopied_.empty()) return {};
    const std::string folder = tailJournal(context_.data);
    FS_TRY(const auto segments, listSegments(context_.disk, folder));
    return writeSegment(context_, folder, segments.empty() ? 1 : segments.back().number + 1,
                        std::exchange(uncopied_, {}));
}

// Marks that seem to be trimmed are valid if a repair has appended their entries again.
Status PartitionRestore::followRestart()
{
    if (!extent_ || summary_.marks.front().cursor.position >= extent_->first) return {};
    FS_TRY(const Cursor restart, FencedLog::findRestart(context_.log, *extent_));
    for (Mark& mark : summary_.marks)
        if (mark.cursor.entry >= restart.entry)
            mark.cursor.position = std::max(mark.cursor.position, restart.position);
    return {};
}

// Replaces the summary by that before the first entry with a later batch.
Status PartitionRestore::rewindTo(std::uint64_t batch)
{
    FS_CHECK(extent_ && context_.copy);
    summary_.forgetBefore(extent_->first);
    const auto isBefore = [batch](const Mark& mark) { return mark.batch <= batch; };
    const auto start = std::find_if(summary_.marks.rbegin(), summary_.marks.rend(), isBefore);
    const Error lost{Errc::kStale,
                     "the log lacks the savepoint: the broker is full or has lost messages: take "
                     "another backup"};
    if (start == summary_.marks.rend()) return lost;
    FencedLog reader(start->cursor);
    Summary earlier;
    bool passed = false;
    const auto take = [&](BytesView bytes) -> Status {
        if (bytes.empty()) {
            earlier.claimed(reader.cursor().owner);
            return {};
        }
        FS_TRY(Entry entry, decodeLogEntry(bytes));
        passed = !entry.batches.empty() && entry.batches.back().number() > batch;
        if (passed) entry = {std::move(entry.snapshot), {}, {}};
        return earlier.apply(entry, bytes.size());
    };
    while (!passed && reader.cursor().position < extent_->end)
        FS_TRY_STATUS(reader.step(context_.log, take));
    if (earlier.end.batch != batch) return lost;
    summary_ = std::move(earlier);
    return followRestart();
}

// The control entries for the invalidated checkpoints that the repository has again. Empty unless
// recovery is possible with these, and impossible without them.
Result<Bytes> PartitionRestore::reinstatements()
{
    FS_TRY(ControlState state, controlStateOf(summary_.control));
    summary_.forgetBefore(extent_->first);
    Repository* const repository = context_.disk.repository();
    const bool hasRecords = summary_.startFor(Floors(state).required) != nullptr;
    if (repository == nullptr || (hasRecords && !shardWithoutState(state))) return Bytes();
    FS_TRY(const auto names, repository->list());
    std::set<StoredAt> stored;
    for (const std::string& name : names)
        if (const auto object = objectNamed(name)) stored.insert(object->at);
    const auto isStored = [&](const CheckpointInfo& one) { return stored.contains(storedAt(one)); };
    std::vector<CheckpointsReinstated> changes;
    for (const auto& [shard, owner] : state.assignment.shards) {
        const std::vector<CheckpointInfo>& listed = state.checkpoints.of(shard);
        for (auto info = listed.rbegin();
             info != listed.rend() && info->state == CheckpointState::kInvalidated; ++info) {
            const std::vector<CheckpointInfo> chain = state.checkpoints.chain(shard, info->id);
            if (chain.front().kind == CheckpointKind::kFull
                && std::ranges::all_of(chain, isStored)) {
                changes.push_back({shard, {}});
                std::ranges::transform(chain, std::back_inserter(changes.back().chain),
                                       &CheckpointInfo::id);
                break;
            }
            lacksCheckpoints_ = true;
        }
    }
    // The checkpoints may be damaged instead. Control reads them before it reinstates them.
    if (hasRecords && !lacksCheckpoints_) return Bytes();
    Bytes control;
    for (CheckpointsReinstated& change : changes) {
        const ControlEntry entry{.index = state.index + 1,
                                 .wallMs = summary_.marks.back().wallMs,
                                 .change = std::move(change)};
        apply(state, entry);
        control += encodeControlEntry(entry);
    }
    const bool recovers =
        summary_.startFor(Floors(state).required) != nullptr && !shardWithoutState(state);
    return recovers ? control : Bytes();
}

// Control invalidates a checkpoint whose repair comes late. Control would also reinstate it, but
// only after the edge has numbered the next frames from the older checkpoint.
Status PartitionRestore::reinstateRepaired()
{
    // A failed append may still arrive, so the next attempt repeats the same entry.
    if (reinstatedAt_ != cursor().entry) {
        FS_TRY(Bytes control, reinstatements());
        if (control.empty()) return {};
        FS_TRY(reinstatement_, encodeLogEntry({{}, std::move(control), {}}));
        reinstatedAt_ = cursor().entry;
    }
    FS_TRY_STATUS(appendEntry(reinstatement_));
    FS_TRY_STATUS(readToEnd());
    return copyEntries();
}

Status PartitionRestore::appendEntry(BytesView entry)
{
    FencedLog writer(cursor());
    FS_TRY_STATUS(writer.append(context_.log, entry, summary_.marks.back().cursor));
    extent_->end = writer.cursor().position;
    return {};
}

// Only this machine runs workers of this epoch, so their entries are all in the local copy. Those
// of earlier epochs are accounted for once a worker has checked the sinks and committed a batch.
void PartitionRestore::compareWith(const LocalClaim& local)
{
    const Cursor& claimed = local.cursor;
    const bool isSameEpoch = claimed.epoch == context_.options.epoch;
    startMs_ = std::max(static_cast<std::uint64_t>(context_.options.startMs),
                        isSameEpoch ? local.startMs : 0);
    const std::vector<Ownership>& owners = summary_.owners;
    const std::size_t count = owners.size();
    hasAllBatches_ = isSameEpoch && copiedEnd_ >= logEndOf(claimed.epoch, claimed.entry)
                     && count >= 2 && owners[count - 2].owner == claimed.owner
                     && owners[count - 2].lastBatch > (count > 2 ? owners[count - 3].lastBatch : 0);
}

Status PartitionRestore::prepareBoxes()
{
    FS_CHECK(extent_ && !summary_.marks.empty());
    Disk& disk = context_.disk;
    const DataDirectory& data = context_.data;
    // An operator or the broker may have deleted history.
    summary_.forgetBefore(extent_->first);
    FS_TRY(const ControlState state, controlStateOf(summary_.control));
    if (const auto shard = shardWithoutState(state); shard && lacksCheckpoints_)
        return missingCheckpoints("only they have the state of " + nameOf(*shard)
                                  + " from a split or merge");
    FS_TRY_STATUS(disk.createDirectories(data.path()));
    if (disk.open(data.seal(), OpenMode::kRead).ok()) {
        FS_TRY_STATUS(disk.remove(data.seal()));
        FS_TRY_STATUS(disk.syncDirectory(data.path()));
    }
    auto boxes = std::make_unique<BoxRestore>(context_, summary_, state);
    const LocalClaim stored = localClaim();
    compareWith(stored);
    Cursor local = stored.cursor;
    if (context_.copy == RestoreDepth::kBoxes && local.owner != 0 && mutant(Mutant::kFollowOwnTail))
        local.owner = cursor().owner;
    const auto known = std::ranges::find(summary_.owners, local.owner, &Ownership::owner);
    FS_TRY(const bool reused, boxes->reuse(known == summary_.owners.end() ? 0 : known->lastBatch));
    if (!reused) {
        if (summary_.startFor(Floors(state).required) == nullptr) {
            if (lacksCheckpoints_)
                return missingCheckpoints("the records that they cover are trimmed");
            lacksStart_ = std::ranges::count(state.checkpoints.all(), CheckpointState::kInvalidated,
                                             &CheckpointInfo::state)
                          == 0;
            return trimmedRecords(lacksStart_);
        }
        if (std::exchange(local.owner, 0) != 0) FS_TRY_STATUS(writeLocalClaim(local));
        FS_TRY(const std::uint32_t count, BoxSegments(disk, data).count());
        for (BoxId box; box.value < count; ++box.value)
            FS_TRY_STATUS(removeFiles(disk, data.box(box)));
    }
    boxes_ = std::move(boxes);
    return {};
}

Status PartitionRestore::writeControlLog() const
{
    const std::string directory = context_.data.controlLog();
    FS_TRY_STATUS(removeFiles(context_.disk, directory));
    if (summary_.control.empty()) return {};
    return writeSegment(context_, directory, 1, Pieces{summary_.control});
}

Status PartitionRestore::writeSourceFiles() const
{
    Disk& disk = context_.disk;
    FS_TRY(const auto names, disk.list(context_.data.path()));
    for (const std::string& name : names) {
        if (SourceAid::isOne(name)
            && std::ranges::count(summary_.files, name, &SourceAid::name) == 0)
            FS_TRY_STATUS(disk.remove(context_.data.at(name)));
    }
    for (const SourceAid& file : summary_.files) {
        const std::string path = context_.data.at(file.name);
        const Result<Bytes> local = disk.readWhole(path);
        if (!local.ok() || *local != BytesView(file.bytes))
            FS_TRY_STATUS(disk.writeWhole(path, file.bytes));
    }
    return {};
}

Status PartitionRestore::advance()
{
    if (!extent_) FS_TRY_STATUS(findEnd());
    FS_TRY_STATUS(readToEnd());
    if (!boxes_) FS_TRY_STATUS(checkNothingIsLost());
    if (!boxes_) FS_TRY_STATUS(followRestart());
    if (const auto last = context_.options.lastBatch; last && !boxes_)
        FS_TRY_STATUS(rewindTo(*last));
    if (!context_.copy) FS_TRY_STATUS(claim());
    if (!boxes_ && !context_.copy) FS_TRY_STATUS(reinstateRepaired());
    if (!boxes_) FS_TRY_STATUS(prepareBoxes());
    FS_TRY_STATUS(boxes_->run());
    if (context_.copy == RestoreDepth::kBoxes) return noteFollowedOwner();
    FS_TRY_STATUS(writeControlLog());
    FS_TRY_STATUS(writeSourceFiles());
    if (context_.copy) return {};
    if (const PartitionLogOptions& options = context_.options; options.log) {
        options.log(LogLevel::kInfo, "partition=" + std::to_string(options.partition)
                                         + " epoch=" + std::to_string(options.epoch)
                                         + " restored batch=" + std::to_string(summary_.end.batch)
                                         + " offset=" + std::to_string(summary_.end.nextOffset)
                                         + " local_batch=" + std::to_string(boxes_->reusedBatch()));
    }
    return writeLocalClaim(cursor());
}

Status PartitionRestore::run(std::uint64_t knownEnd)
{
    // What a resumed attempt has read may be older than this number.
    if (!extent_) knownEnd_ = knownEnd;
    lacksCheckpoints_ = lacksStart_ = false;
    Status status = advance();
    if (!status.ok() && status.error().code == Errc::kUnavailable) return status;
    boxes_.reset();
    extent_.reset();
    if (!status.ok() && status.error().code == Errc::kNotFound && !context_.copy
        && !context_.log.extent().ok())
        return lostMessages("the log does not exist");
    if (status.ok() || status.error().code != Errc::kGap) return status;
    return Error{Errc::kUnavailable, "the log was trimmed while it was being read: try again"};
}

}  // namespace foreshard::partition_log
