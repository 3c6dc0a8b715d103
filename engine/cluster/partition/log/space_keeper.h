#pragma once
// SpaceKeeper derives a partition's budget from the broker's limits, and frees optional history
// when the broker is full. The keeper never appends, so it needs neither space nor a claim. Its
// calls block; one thread at a time.
#include "engine/common/base/log.h"
#include "engine/common/base/partition_share.h"
#include "engine/common/env/broker_budget.h"
#include "engine/common/env/broker_log.h"

#include <map>

namespace foreshard {

class SpaceKeeper {
public:
    struct Options {
        PartitionShare partition = {0, 1};
        std::size_t shuffles = 0;
        bool retentionIsSet = false;  // the user has asked for history
        LogSink log = {};             // may be empty
    };

    SpaceKeeper(std::shared_ptr<BrokerLogs> logs, std::shared_ptr<BrokerBudget> budget,
                Options options);

    // Updates the budget. Frees this partition's history if the broker is nearly full.
    Result<LogStorage> measure();
    // After a refused append: frees the history of all partitions, even of stopped or idle ones.
    Status makeRoom();
    // For PartitionLogOptions::replayBytesMax, as of the last measure().
    std::uint64_t replayBytesMax() const { return replayBytesMax_; }

private:
    Status freeHistory(std::uint32_t partition);
    void warn(const std::string& text) const;

    std::shared_ptr<BrokerLogs> logs_;
    std::shared_ptr<BrokerBudget> budget_;
    Options options_;
    std::unique_ptr<BrokerLog> own_;
    std::uint64_t replayBytesMax_ = 0;
    std::uint64_t fullAtBytes_ = 0;  // stands in for a quota that the broker does not tell
    std::map<std::uint32_t, std::uint64_t> freedAtEnd_;  // by partition
};

}  // namespace foreshard
