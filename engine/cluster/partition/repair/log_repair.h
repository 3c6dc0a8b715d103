#pragma once
// Appends lost messages again from a partition's local copy. Readers ignore what they already have,
// so any machine may do this at any time, without a claim. The calls block, and can be repeated.
#include "engine/common/env/broker_log.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/scaling/loss_report.h"

#include <map>

namespace foreshard::partition_log {

// Returns the number of entries that it has appended. If the log has no snapshot left, a copy that
// begins with the first entry restarts the log. So does any copy that reaches the logEndOf()
// `restartEnd`.
Result<std::uint64_t> repairLog(Disk& disk, const DataDirectory& data, BrokerLog& log,
                                std::uint64_t restartEnd);

// Returns the number of parcels that it has appended. `writer`: see ParcelLabel.
Result<std::uint64_t> repairInboxes(Disk& disk, const DataDirectory& data, BrokerLogs& logs,
                                    const std::vector<RepairRequest>& requests,
                                    std::uint64_t writer);

}  // namespace foreshard::partition_log
