#pragma once
// Starts the log of an undivided cluster with the input that the cluster has so far: from the
// buffer boxes of an edge, and from the replica for whatever those lack
// (FORMAT.md). The replica is only read. Blocks.
#include "engine/cluster/partition/log/log_seed.h"
#include "engine/common/base/log.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

struct ReplicaImport {
    std::string uri;  // of the broker; only JetStream can have a replica
    std::uint64_t cluster = 0;
    DataDirectory data = DataDirectory::names();
    Bytes control;                 // the job's control log, as a journal
    std::vector<SourceAid> files;  // those of `data`
    WallMillis wallMs = 0;
    std::function<bool()> proceeds;  // false cancels the import
    LogSink log;
    // Set for a log that exists: the claim of the worker whose newer batches are to be appended.
    std::optional<partition_log::Cursor> stoppedWorker = {};
};

// May be repeated, also on another edge. kUnavailable: the broker is unreachable, or the import was
// cancelled. kGap: neither copy has something that was committed. kStale: the job is running.
// REQUIRES: no leader writes to the replica, and nothing has the buffer boxes open.
Status importReplica(Disk& disk, Random& random, BrokerLogs& logs, const ReplicaImport& import);

}  // namespace foreshard
