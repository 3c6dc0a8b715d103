#include "engine/server/seeding/log_seeding.h"

#include "engine/cluster/partition/log/log_seed.h"
#include "engine/common/base/mutant.h"
#include "engine/common/env/repository.h"
#include "engine/common/wire/codec.h"
#include "engine/dataflow/edge/shuffle/shuffle_cursor.h"
#include "engine/storage/box/stored_frame.h"
#include "engine/storage/checkpoint/checkpoint_object.h"
#include "engine/storage/checkpoint/checkpoint_store.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"
#include "engine/storage/spill/spill_store.h"

namespace foreshard {
namespace {

// The entries of the copy's only segment, and one that ends the savepoint.
Result<Bytes> controlJournalOf(const SavedPartition& saved, WallMillis wallMs)
{
    const ControlState& state = saved.control();
    Bytes journal;
    const auto add = [&journal](JournalPosition /*at*/, BytesView envelope) {
        journal += envelope;
        return Status{};
    };
    FS_TRY_STATUS(scanSegment(saved.disk(), segmentPath(saved.data().controlLog(), 1), 1, add));
    return journal
           + encodeControlEntry({state.index + 1, 1, wallMs, BlobWritten{kJobSavepointKey, {}}});
}

Result<partition_log::LogStart> logStartOf(const SavedPartition& saved, WallMillis wallMs)
{
    partition_log::LogStart start;
    start.wallMs = wallMs;
    FS_TRY(start.control, controlJournalOf(saved, wallMs));
    FS_TRY(start.files, readSourceAids(saved.disk(), saved.data()));
    for (const auto& [shard, owner] : saved.control().assignment.shards)
        if (const CheckpointInfo* newest = saved.control().checkpoints.newest(shard))
            start.frames[shard] = newest->n;
    if (!saved.archive() || !saved.archive()->lastFrame()) return start;
    const BoxCatalog& catalog = saved.archive()->catalog();
    start.lastBatch = catalog.firstBatch() - 1;
    FS_TRY_STATUS(catalog.forEachFrame({}, [&start](const FrameEntry& frame) {
        if (const auto known = start.frames.find(frame.shard); known != start.frames.end())
            known->second = std::min(known->second, frame.n - 1);
    }));
    return start;
}

// The shuffles were empty at the savepoint, and start again with new topics.
void restartShuffle(ShuffleProgress& shuffle)
{
    if (mutant(Mutant::kSeedOldShuffles)) return;
    shuffle = {std::move(shuffle.senders)};
    for (SenderProgress& sender : shuffle.senders)
        sender = {sender.mark, std::move(sender.received)};
}

Status addSavedBatches(const SavedPartition& saved, std::uint32_t partitions,
                       partition_log::LogSeed& seed)
{
    if (!saved.archive() || !saved.archive()->lastFrame()) return {};
    const Archive& archive = *saved.archive();
    OpenSegment segment;
    const auto sealed = [&](const FrameEntry& entry) -> Result<Bytes> {
        if (entry.place != archive.lastFrame()->place) {
            FS_TRY(const File* file, segment.open(saved.disk(), archive.pathOf(entry.place)));
            FS_TRY(Bytes bytes, readStoredFrame(*file, entry.place));
            FS_TRY_STATUS(decodeFrame(bytes).during("read " + archive.pathOf(entry.place)));
            return bytes;
        }
        FS_TRY(Frame frame, archive.read(entry));
        FS_TRY(frame.header.sourceAfter,
               changeShuffles(saved.position(), saved.control().assignment.stages, partitions,
                              restartShuffle));
        return encodeFrame(frame);
    };
    return archive.catalog().forEachBatch(
        {}, [&](std::span<const FrameEntry> batch) -> Result<bool> {
            Pieces frames(batch.front().parts);
            if (frames.size() != batch.size())
                return Error{Errc::kGap, "a batch is incomplete: use another copy of the backup"};
            for (const FrameEntry& entry : batch) {
                FS_TRY(frames.at(entry.part), sealed(entry));
            }
            FS_TRY_STATUS(seed.add(std::move(frames)));
            return true;
        });
}

}  // namespace

Result<std::vector<std::string>> objectsToSeed(Repository& from, const ControlState& state)
{
    std::set<StoredAt> wanted;
    for (const auto& checkpoints : {state.checkpoints.all(), pinnedCheckpoints(state)})
        for (const CheckpointInfo& info : checkpoints)
            wanted.insert(storedAt(info));
    FS_TRY(std::vector<std::string> names, from.list());
    std::erase_if(names, [&wanted](const std::string& name) {
        if (const auto checkpoint = objectNamed(name)) return !wanted.contains(checkpoint->at);
        return !name.starts_with(kRowFolder) && !name.starts_with(kStateFolder);
    });
    return names;
}

Status seedLog(const SeededLog& log, const SavedPartition& saved)
{
    FS_TRY(const partition_log::LogStart start, logStartOf(saved, log.wallMs));
    partition_log::LogSeed seed(log.logs, log.partition.index);
    FS_TRY_STATUS(seed.begin(start, log.random.next()));
    FS_TRY_STATUS(addSavedBatches(saved, log.partition.count, seed));
    return seed.flush();
}

Status seedLog(const SeededLog& log, const NewPartition& made)
{
    partition_log::LogSeed seed(log.logs, log.partition.index);
    FS_TRY_STATUS(
        seed.begin({made.control, made.files, 1, made.frames, log.wallMs}, log.random.next()));
    FS_TRY_STATUS(seed.addPlaceholders(made.position));
    return seed.flush();
}

}  // namespace foreshard
