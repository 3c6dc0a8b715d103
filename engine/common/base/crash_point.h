#pragma once
// Named places in the path of the data where a test makes the process end itself, so that every
// step of a write, a sync or an answer is once the last thing a process ever did. Off: one load and
// one branch that is never taken. On (FORESHARD_CRASH_AT=point:n, see armCrashPoint): the n-th
// passing of that point kills the process as `kill -9` would, or stops it.
//
// The one mutable global of the engine, because a point has no object to belong to; it is written
// once, by main(), before any thread exists.
#include "engine/common/base/result.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace foreshard {

struct CrashPointName {
    std::string_view name;
    std::string_view where;  // what has been done, and what has not, when it is passed
};

// Every point there is. tests/e2e/tst_crash_points kills a process at each of them, and
// tests/compatibility/tst_migration at those of the migration. tests/operators/tst_reprocess covers
// those of a job change.
inline constexpr auto kCrashPoints = std::to_array<CrashPointName>({
    {"write.before", "a file is about to be appended to"},
    {"write.half", "half of the bytes of an append are in the file"},
    {"write.after", "an append is in the file and not synced"},
    {"sync.before", "a file is about to be synced"},
    {"sync.after", "a file is synced, and completion is not reported yet"},
    {"truncate.before", "a torn end is about to be cut off"},
    {"truncate.after", "a torn end is cut off and not synced"},
    {"create.before", "a file that may be new is about to be opened"},
    {"create.after", "a new file is there, its folder not synced"},
    {"remove.before", "a file is about to be removed"},
    {"remove.after", "a file is removed, its folder not synced"},
    {"rename.before", "a whole new file is written and synced under another name"},
    {"rename.after", "a whole new file has its name, its folder is not synced"},
    {"folder.create.after", "new folders are there and not synced"},
    {"folder.sync.before", "a folder is about to be synced"},
    {"folder.sync.after", "a folder is synced"},
    {"source.taken", "records were read and are in no buffer box"},
    {"batch.appended", "a batch is handed to the buffer boxes"},
    {"batch.durable", "a batch is durable, nothing of it is delivered"},
    {"batch.delivered", "a durable batch was offered to the subscribers"},
    {"frame.send", "a frame is about to be sent to its node"},
    {"subscribe.received", "a node has subscribed and is not answered"},
    {"applied.received", "a node's confirmation has arrived"},
    {"box.truncate.before", "checkpointed frames are about to be released"},
    {"box.truncate.after", "checkpointed frames are released"},
    {"box.seal", "a full segment is about to get its index"},
    {"frame.apply.before", "a frame has arrived and is not in the state"},
    {"frame.apply.after", "a frame is in the state and not confirmed"},
    {"applied.sent", "a frame is confirmed"},
    {"restore.before", "a shard is about to be restored"},
    {"restore.after", "a shard is restored and has subscribed"},
    {"checkpoint.store.before", "a shard's state is packed and not stored"},
    {"checkpoint.store.after", "a checkpoint is durable and not announced"},
    {"checkpoint.announced", "a checkpoint is announced to control"},
    {"checkpoint.committed", "the node learns that its checkpoint is committed"},
    {"control.commit.before", "entries are about to be written to the control log"},
    {"control.commit.after", "entries of the control log are durable and not announced"},
    {"committed.sent", "the node is told that its checkpoint is committed"},
    {"truncate.sent", "the edge is told which frames it may release"},
    {"assign.sent", "a node is told to take a shard over"},
    {"routes.sent", "the edge is told the owners"},
    {"migration.begun", "the work folder of a migration exists and is empty"},
    {"migration.box.written", "a converted buffer box is written"},
    {"migration.checkpoints.written", "the converted checkpoints are written and not committed"},
    {"migration.written", "all converted files are written and not verified"},
    {"migration.verified",
     "the converted files are verified, the old ones are still authoritative"},
    {"migration.committed", "the converted files are authoritative, none of them is in place"},
    {"migration.old.moved", "an old file is moved away, its replacement is not in place"},
    {"migration.new.moved", "a converted file is in place"},
    {"migration.installed", "all converted files are in place, the old ones are not removed"},
    {"migration.old.removed", "the old files are removed, the work folder is not"},
    {"conversion.log.separated", "an undivided cluster's control log is apart from its job"},
    {"conversion.file.moved", "a file of an undivided job is in the directory of partition 0"},
    {"conversion.checkpoint.copied", "a checkpoint is in the repository of partition 0"},
    {"conversion.input.imported", "the partition log has the input of an undivided job"},
    {"conversion.table.written", "the partition has an owner, the conversion is not committed"},
    {"change.built", "a reprocessed job is complete and not committed"},
    {"change.committed", "a reprocessed job is committed, the old job's files are still there"},
    {"change.old.removed", "a file of the old job is removed"},
    {"change.new.moved", "a file of the reprocessed job is in place"},
    {"change.sink.filled", "an added sink has the earlier outputs and is not bound"},
});

// Made from a literal while compiling; a name that is not in the table does not compile.
class CrashPoint {
public:
    template <std::size_t kSize>
    consteval CrashPoint(const char (&name)[kSize])  // NOLINT(google-explicit-constructor)
        : index_(indexOf({name, kSize - 1}))
    {
    }
    std::uint32_t index() const { return index_; }

private:
    static consteval std::uint32_t indexOf(std::string_view name)
    {
        for (std::uint32_t i = 0; i < kCrashPoints.size(); ++i) {
            if (kCrashPoints[i].name == name) return i;
        }
        throw "this crash point is not in the table";
    }

    std::uint32_t index_;
};

inline constexpr std::uint32_t kNoCrashPoint = ~0U;
inline constinit std::atomic<std::uint32_t> armedCrashPoint{kNoCrashPoint};

// Counts the passing, and ends or stops the process when it is the one asked for.
void passArmedCrashPoint();

// Is this the armed one? For places that must do something in halves before they can be hit.
inline bool crashPointArmed(CrashPoint point)
{
    return armedCrashPoint.load(std::memory_order_relaxed) == point.index();
}

// Any thread.
inline void crashPoint(CrashPoint point)
{
    if (crashPointArmed(point)) [[unlikely]]
        passArmedCrashPoint();
}

// "point:n" kills at the n-th passing, "point:n:stop" stops the process there until SIGCONT; n
// counts from 1 over all threads. kInvalid lists the points. REQUIRES: no other thread runs.
Status armCrashPoint(std::string_view words);

}  // namespace foreshard
