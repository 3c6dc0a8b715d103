#pragma once
// What the sender and the receiver of one shuffle share. Each is used by one thread at a time,
// which need not be the strand's, and never blocks.
#include "engine/common/base/partition_share.h"
#include "engine/common/env/broker_budget.h"
#include "engine/common/env/broker_log.h"
#include "engine/dataflow/shuffle/parcel_stamp.h"

#include <atomic>
#include <optional>

namespace foreshard {

struct ShuffleLink {
    BrokerLogs& logs;
    Strand& strand;
    PartitionShare partition;
    std::size_t stage = 0;      // the number of the stage that sends; 0: a job made of flags
    std::uint64_t job = 0;      // see ParcelLabel
    Strand::Task wake = [] {};  // runs on the strand when poll() has work
    std::shared_ptr<const BrokerBudget> budget = {};  // null: the default
    std::shared_ptr<ParcelCopy> copy = {};  // null: parcels have no stamps, and a loss is final

    // What one sender may have in one inbox.
    std::uint64_t shareBytes() const
    {
        return (budget ? budget->inboxBytes.load() : BrokerBudget::kInboxBytesMax)
               / partition.count;
    }
    std::string inboxName(std::size_t of) const
    {
        return "s-" + std::to_string(stage) + '-' + std::to_string(of);
    }
};

// Runs one call at a time on an inbox, outside the strand.
class InboxCall {
public:
    InboxCall(const ShuffleLink& link, std::size_t partition);

    // Until the call has ended, only `work` may touch what it refers to.
    void start(std::function<Status(BrokerLog&)> work);
    // As start(), through BrokerLog::appendLater(). `stored` runs only after a success.
    using Stored = std::function<Status(BrokerLog&, const std::vector<std::uint64_t>& positions)>;
    void startAppend(BrokerLog::Prepare prepare, Stored stored);
    bool isRunning() const { return *running_; }
    // Whether the last call has succeeded; a failure that a retry cannot cure is an error.
    // REQUIRES: !isRunning().
    Result<bool> outcome();
    // Empty unless calls fail for longer than a new stream takes to elect its leader.
    const std::string& problem() const { return problem_; }

private:
    Disk::Then finish(const Status& status);

    ShuffleLink link_;
    std::string task_;
    std::shared_ptr<std::atomic<bool>> running_ = std::make_shared<std::atomic<bool>>(false);
    Status status_;
    std::optional<Instant> failingSince_;
    std::string problem_;
    std::unique_ptr<BrokerLog> log_;  // last: it waits for the running call
};

}  // namespace foreshard
