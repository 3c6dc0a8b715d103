#include "engine/job/edit/control_snapshot.h"

#include "engine/common/wire/codec.h"
#include "engine/job/migration/segment_writer.h"
#include "engine/storage/control_log/savepoints.h"
#include "engine/storage/control_log/single_control_log.h"

#include <set>

namespace foreshard {

Status writeControlSnapshot(Disk& disk, Random& random, const DataDirectory& data,
                            ControlContent content)
{
    content.head.parts =
        static_cast<std::uint32_t>(content.checkpoints.size() + content.letters.size());
    Bytes snapshot = encodeControlSnapshot(content.head);
    for (const CheckpointInfo& info : content.checkpoints)
        snapshot += encodeCheckpointInfo(info);
    for (const DeadLetter& letter : content.letters)
        snapshot += encodeDeadLetter(letter);
    SegmentWriter journal(disk, random, data.controlLog());
    FS_TRY_STATUS(journal.append(snapshot));
    return journal.finish();
}

Status unlistOlderCheckpoints(Disk& disk, Random& random, const DataDirectory& data)
{
    FS_TRY(const ControlState state, SingleControlLog::read(disk, data));
    std::set<CheckpointId> older;
    for (const auto& [id, shard] : state.assignment.shards) {
        // Whether a split or merge has ended depends on the checkpoints around it.
        if (shard.parent.there() || shard.slotsSince != Epoch{}) continue;
        for (const CheckpointInfo& info : state.checkpoints.of(id))
            older.insert(info.id);
        for (const CheckpointInfo& info : state.checkpoints.chain(id))
            older.erase(info.id);
    }
    for (const CheckpointInfo& info : pinnedCheckpoints(state))
        older.erase(info.id);
    if (older.empty()) return {};
    ControlContent content{headOf(state), state.checkpoints.all(), {}};
    std::erase_if(content.checkpoints,
                  [&older](const auto& one) { return older.contains(one.id); });
    FS_TRY(content.letters, SingleControlLog::readLetters(disk, data));
    FS_TRY(const std::vector<std::string> names, disk.list(data.controlLog()));
    for (const std::string& name : names)
        FS_TRY_STATUS(disk.remove(DataDirectory(data.controlLog()).at(name)));
    return writeControlSnapshot(disk, random, data, std::move(content));
}

}  // namespace foreshard
