#pragma once
// The folder of a backup (FORMAT.md). Calls block.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/data_directory.h"
#include "engine/connectors/sink/sink_uri.h"

#include <set>

namespace foreshard {

// A backup, or the data directory of a stopped run.
struct SavedJob {
    std::uint32_t partitions = 0;  // 0: a run
    std::uint64_t sinkStream = 0;  // of partition 0; 0: no sink knows the job
    bool plainFirstSink = false;   // see Roster
    std::vector<DataDirectory> folders;
    std::vector<std::unique_ptr<PosixDisk>> disks;  // with the repository of each folder
    std::shared_ptr<void> lock;                     // of a run
    std::set<std::uint32_t> renumberedStages;       // whose sinks may have any later rows

    // kInvalid: `path` is neither. kBusy: the run has not stopped.
    static Result<SavedJob> open(const std::string& path);

    // The share of the sink that this partition has written.
    SinkUri sinkOf(const SinkUri& sink, std::uint32_t partition) const;
};

// Lets `fill` write the partitions, checks them, and completes the backup. A failure removes it.
// kInvalid: `path` is not empty, except for the remains of an interrupted backup.
Status writeBackup(const std::string& path, std::uint32_t partitions, std::uint64_t sinkStream,
                   const std::function<Status()>& fill, bool plainFirstSink = false);
// Deletes the folders in `parent` whose writeBackup() was killed.
Status removeInterruptedBackups(const std::string& parent);
DataDirectory backupPartition(const std::string& path, std::uint32_t partition);

// Copies what the directory's control log needs from the repository of `disk` into the directory.
Status embedRepository(Disk& disk, const DataDirectory& data);
// Gives `to` the embedded repository of `from`, if there is one, and these further objects.
Status copyEmbeddedRepository(const DataDirectory& from, const DataDirectory& to,
                              std::map<std::string, Pieces> added);
// Makes the directory use its embedded repository, if it has one.
Status bindEmbeddedRepository(const DataDirectory& data);
// Reads every checkpoint that a restore would load, and checks that the later frames are there.
Status checkRestorable(const DataDirectory& data);
// kInvalid: the folder has files. It may be missing.
Status checkEmptyFolder(const std::string& path, const std::string& flag);

}  // namespace foreshard
