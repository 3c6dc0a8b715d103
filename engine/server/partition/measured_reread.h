#pragma once
// Measures how long a partition's successor needs to reread the log and the source.
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/control/view/failover_model.h"

namespace foreshard {

// Makes a restore with these options add what it fetches to `work`, which is borrowed.
void countFetchedWork(PartitionLogOptions& options, RereadWork& work);

// Restores the buffer boxes of a running partition into a temporary folder of its directory, and
// deletes that folder. Blocks. The broker is only read.
Result<Reread> rehearseReread(BrokerLogs& logs, PartitionLogOptions options, const Strand& clock);

// For a folder that a killed worker has left.
void removeRehearsal(const std::string& dataDirectory);

}  // namespace foreshard
