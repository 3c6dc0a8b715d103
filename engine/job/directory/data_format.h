#pragma once
// The format of a data directory: its stamp, and what a program does before it opens one
// (engine/job/migration/FORMAT.md).
#include "engine/common/base/log.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

// kUnsupported names a format that is newer than this program. kCorrupt: the stamp is unreadable.
// A directory without a stamp, or a missing one, is accepted.
Status checkDataFormat(Disk& disk, const DataDirectory& data);

// checkDataFormat(), then migrates a directory of format 1 and tells `log`, which may be empty.
// Writes to no other directory. REQUIRES: this process does not hold the directory's lock.
Status prepareDataFormat(const DataDirectory& data, const LogSink& log = {});

// To be called before the first record is written. REQUIRES: this process holds the lock.
// A cluster passes the format that it writes, so that a machine can return to the previous program
// until the cluster switches. A higher stamp is kept.
Status stampDataFormat(Disk& disk, const DataDirectory& data, std::uint32_t written = kDataFormat);

// Marks the directory of a partition, or of its machine. Only the cluster may write there.
Status markPartitioned(Disk& disk, const DataDirectory& data);
// kReadOnly for a marked directory.
Status refusePartitioned(Disk& disk, const DataDirectory& data);

inline constexpr char kBackupManifest[] = "BACKUP";
// kInvalid: the folder is a backup, in which a run would start a new, empty job.
Status refuseBackupFolder(Disk& disk, const DataDirectory& data);

}  // namespace foreshard
