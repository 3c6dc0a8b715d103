#include "engine/job/migration/directory_conversion.h"

#include "engine/common/base/crash_point.h"
#include "engine/common/base/crc32c.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/envelope.h"
#include "engine/common/wire/little_endian.h"
#include "engine/connectors/source/files/source_file.h"
#include "engine/job/archive/archive.h"
#include "engine/job/archive/results.h"
#include "engine/job/archive/verify.h"
#include "engine/job/migration/box_conversion.h"
#include "engine/job/migration/format1_shard.h"
#include "engine/job/migration/segment_writer.h"
#include "engine/job/migration/sink_frames.h"
#include "engine/storage/control_log/control_state.h"
#include "engine/storage/journal/clean_seal.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::size_t kPartBytes = 8U << 20U;  // of state, and of outputs, in one envelope
// The engine trims a box only up to the second-newest verified checkpoint, and falls back to it.
constexpr int kCheckpointCopies = 2;

// What the checkpoint of one shard will hold.
struct ShardContent {
    std::vector<Bytes> stateParts;
    Bytes outputs;
    std::uint64_t keys = 0;
    std::uint64_t recordsApplied = 0;

    // The state of `aggregate` with count, sum, min and max in format 2 (node/FORMAT.md).
    void addKey(BytesView key, const Format1Totals& totals)
    {
        if (stateParts.empty() || stateParts.back().size() >= kPartBytes) stateParts.emplace_back();
        Bytes& out = stateParts.back();
        appendNumber(out, static_cast<std::uint32_t>(key.size()));
        appendNumber(out, std::uint32_t{0});  // no variable part
        out += key;
        appendNumber(out, totals.count);
        appendNumber(out, totals.count);  // values in the sum
        for (const double number : {totals.sum, 0.0, totals.min, totals.max})
            appendNumber(out, number);
        ++keys;
        recordsApplied += totals.count;
    }
};

// The envelopes of a checkpoint (checkpoint/FORMAT.md); sets the size and checksum of `info`.
Bytes encodeCheckpoint(const ShardContent& content, CheckpointInfo& info)
{
    Bytes envelopes;
    Bytes checksums;
    BytesView outputs = content.outputs;
    for (std::size_t i = 0; i == 0 || i < content.stateParts.size() || !outputs.empty(); ++i) {
        const Bytes outputPart(outputs.substr(0, kPartBytes));
        outputs.remove_prefix(outputPart.size());
        const SharedBytes state(i < content.stateParts.size() ? content.stateParts[i] : Bytes{});
        const Bytes envelope =
            encodeCheckpointData({info.shard, info.epoch, info.n, info.kind, state, outputPart});
        info.crc = peekEnvelope(envelope).value().crc;
        appendNumber(checksums, info.crc);
        envelopes += envelope;
    }
    if (checksums.size() > sizeof info.crc) info.crc = crc32c(checksums);
    info.bytes = envelopes.size();
    return envelopes;
}

class DirectoryConverter {
public:
    DirectoryConverter(Disk& disk, Random& random, const Format1Directory& old,
                       const DataDirectory& target)
        : disk_(disk), random_(random), old_(old), target_(target)
    {
    }

    Status write()
    {
        FS_TRY_STATUS(recoverShards());
        FS_TRY_STATUS(disk_.createDirectories(target_.deadLetters()));
        FS_TRY_STATUS(writeStreamFiles());
        if (old_.assignment.shards.empty()) return {};  // its first start ended before any record
        FS_TRY(boxes_, convertBoxes(disk_, random_, old_, oldLastFrames_, target_));
        FS_TRY_STATUS(checkNothingIsLost());
        FS_TRY(const std::vector<CheckpointInfo> checkpoints, writeCheckpoints());
        crashPoint("migration.checkpoints.written");
        FS_TRY_STATUS(writeControlLog(checkpoints));
        if (old_.sealed) FS_TRY_STATUS(writeSeal(disk_, target_));
        crashPoint("migration.written");
        return verify().during("verify the converted files");
    }

private:
    Status recoverShards()
    {
        std::map<ShardId, std::vector<Format1Frame>> frames;
        for (const Format1Frame& frame : old_.frames)
            frames[frame.shard].push_back(frame);
        const KeyOwners owners(old_.assignment);
        for (const auto& [id, owner] : old_.assignment.shards) {
            FS_TRY(Format1Shard shard, recoverFormat1Shard(disk_, old_, id, frames[id]));
            oldLastFrames_[id] = shard.lastFrame;
            contents_[id].outputs = std::move(shard.outputs);
            for (const auto& [key, totals] : shard.keys)
                contents_[owners.ownerOf(key, id)].addKey(key, totals);
        }
        return {};
    }

    Status writeStreamFiles()
    {
        FS_TRY_STATUS(disk_.writeWhole(target_.schema(), encodeSchema(old_.schema)));
        FS_TRY_STATUS(disk_.writeWhole(target_.at(kMigratedMarker), {}));
        const Result<Bytes> prefix = disk_.readWhole(old_.path.sourcePrefix());
        if (!prefix.ok()) return prefix.error().code == Errc::kNotFound ? Status{} : prefix.error();
        return disk_.writeWhole(target_.sourcePrefix(), sealSourceFile(kPrefixMagic, *prefix));
    }

    Status checkNothingIsLost() const
    {
        const auto afterEnd = [this](const CheckpointInfo& info) {
            return info.offset > boxes_.end;
        };
        const auto behind = [this](const auto& old) {
            return boxes_.shards.at(old.first).lastFrame < old.second;
        };
        if (std::ranges::none_of(old_.checkpoints.all(), afterEnd)
            && std::ranges::none_of(oldLastFrames_, behind))
            return {};
        return Error{Errc::kGap, old_.path.boxes()
                                     + " lacks frames that a checkpoint contains: restore the "
                                       "data directory from a backup"};
    }

    CheckpointInfo checkpointOf(const ShardAssignment& shard) const
    {
        CheckpointInfo info;
        info.shard = shard.shard;
        info.epoch = shard.epoch;
        info.node = shard.node;
        info.n = boxes_.shards.at(shard.shard).lastFrame;
        info.offset = boxes_.shards.at(shard.shard).offset;
        info.keys = contents_.at(shard.shard).keys;
        info.recordsApplied = contents_.at(shard.shard).recordsApplied;
        info.wallMs = lastWallMs();
        info.reason = CheckpointReason::kClose;
        info.state = CheckpointState::kVerified;
        info.keepMin = old_.checkpoints.keepMin();
        return info;
    }

    WallMillis lastWallMs() const
    {
        return std::max(old_.changes.back().wallMs, boxes_.lastWallMs);
    }

    Result<std::vector<CheckpointInfo>> writeCheckpoints()
    {
        std::vector<CheckpointInfo> written;
        std::map<NodeId, SegmentWriter> writers;
        for (int copy = 0; copy < kCheckpointCopies; ++copy) {
            for (const auto& [id, shard] : old_.assignment.shards) {
                CheckpointInfo info = checkpointOf(shard);
                if (info.n == 0) continue;
                info.id = CheckpointId{old_.checkpoints.lastId().value + written.size() + 1};
                const auto writer =
                    writers.try_emplace(shard.node, disk_, random_, target_.checkpoints(shard.node))
                        .first;
                FS_TRY(const JournalPosition at,
                       writer->second.append(encodeCheckpoint(contents_.at(id), info)));
                info.file = segmentPath(DataDirectory::names().checkpoints(shard.node), at.segment);
                info.position = at.position;
                written.push_back(std::move(info));
            }
        }
        FS_TRY_STATUS(disk_.createDirectories(target_.checkpoints()));
        for (auto& [node, writer] : writers)
            FS_TRY_STATUS(writer.finish());
        return written;
    }

    // One snapshot (control/log/FORMAT.md).
    Status writeControlLog(const std::vector<CheckpointInfo>& checkpoints)
    {
        ControlState state;
        state.index = old_.assignment.version;
        state.assignment = old_.assignment;
        ControlSnapshot head = headOf(state);
        head.wallMs = lastWallMs();
        head.lastCheckpoint =
            checkpoints.empty() ? old_.checkpoints.lastId() : checkpoints.back().id;
        head.keepMin = old_.checkpoints.keepMin();
        head.parts = static_cast<std::uint32_t>(old_.changes.size() + checkpoints.size()
                                                + boxes_.deadLetters.size());
        Bytes snapshot = encodeControlSnapshot(head);
        for (const AssignmentEntry& entry : old_.changes)
            snapshot += encodeEntry(entry);
        for (const CheckpointInfo& info : checkpoints)
            snapshot += encodeCheckpointInfo(info);
        for (const auto& [offset, letter] : boxes_.deadLetters)
            snapshot += encodeDeadLetter(letter);
        SegmentWriter writer(disk_, random_, target_.controlLog());
        FS_TRY_STATUS(writer.append(snapshot));
        return writer.finish();
    }

    Status verify() const
    {
        const std::string keepOld =
            ": keep using the program that wrote the directory, and report this";
        FS_TRY(const VerifyReport report, verifyDataDirectory(disk_, target_));
        if (!report.problems.empty())
            return Error{Errc::kCorrupt,
                         report.problems.front().file + ": " + report.problems.front().text};
        FS_TRY(const Archive archive, Archive::open(disk_, target_));
        std::uint32_t crc = 0;
        FS_TRY_STATUS(archive.rebuild(boxes_.begin, boxes_.end, [&crc](const RecordView& record) {
            crc = crc32c(record.raw, crc);
            return Status{};
        }));
        if (crc != boxes_.crc || archive.end() != boxes_.end)
            return Error{Errc::kCorrupt, "the rebuilt stream differs from the original" + keepOld};
        std::uint64_t expected = 0;
        for (const auto& [id, content] : contents_)
            expected += content.recordsApplied;
        FS_TRY(const std::uint64_t counted, countInResults());
        if (counted == expected) return {};
        return Error{Errc::kCorrupt, "the results count " + std::to_string(counted)
                                         + " records instead of " + std::to_string(expected)
                                         + keepOld};
    }

    Result<std::uint64_t> countInResults() const
    {
        FS_TRY(const std::unique_ptr<CompiledJob> job, storedJobOf(disk_, target_));
        FS_TRY(const ResultTable table, readResults(disk_, target_, *job));
        std::uint64_t records = 0;
        std::vector<Cell> cells;
        for (std::size_t row = 0; row < table.size(); ++row) {
            table.cells(row, cells);
            if (const auto* count = std::get_if<std::uint64_t>(&cells.front())) records += *count;
        }
        return records;
    }

    Disk& disk_;
    Random& random_;
    const Format1Directory& old_;
    const DataDirectory& target_;
    std::map<ShardId, FrameNo> oldLastFrames_;
    std::map<ShardId, ShardContent> contents_;
    ConvertedBoxes boxes_;
};

}  // namespace

Status convertFormat1(Disk& disk, Random& random, const DataDirectory& source,
                      const DataDirectory& target)
{
    FS_TRY(const Format1Directory old, readFormat1Directory(disk, source));
    return DirectoryConverter(disk, random, old, target).write();
}

}  // namespace foreshard
