#pragma once
// The threads on which a real BrokerLog works. Each starts with its first task.
#include "engine/common/env/broker_log.h"
#include "engine/common/env/real/strand_thread.h"

#include <array>
#include <optional>

namespace foreshard {

// Waits for the acknowledgement of messages that are already sent.
using PendingAppend = std::function<BrokerLog::Positions()>;

// Serves appendLater() for all logs of a process. Sending never waits for an acknowledgement, so
// any number of appends are in flight together. Any thread.
class AppendThreads {
public:
    Strand& sender();
    Strand& waiter();

private:
    std::mutex mutex_;  // guards the members below
    std::size_t turn_ = 0;
    std::optional<StrandThread> waiter_;
    std::array<std::optional<StrandThread>, 2> senders_;
};

// Must be the last member of its log, so that running work ends before the others are destroyed.
class LogThread {
public:
    using Send = std::function<Result<PendingAppend>(const std::vector<Bytes>&)>;

    // The messages that are passed to `send` outlive its result.
    LogThread(BrokerLog& log, std::shared_ptr<AppendThreads> shared, Send send);
    ~LogThread();

    void run(std::function<Disk::Then(BrokerLog&)> work, Strand& strand);
    void append(BrokerLog::Prepare prepare, BrokerLog::Finish finish, Strand& strand);

private:
    struct Gate {
        std::mutex working;
        std::atomic<bool> closed{false};
    };

    void post(Strand& thread, Strand::Task task);
    void deliver(Disk::Then then, Strand& strand);

    BrokerLog& log_;
    std::shared_ptr<AppendThreads> shared_;
    Send send_;
    std::vector<Bytes> inFlight_;
    std::shared_ptr<Gate> gate_ = std::make_shared<Gate>();
    std::optional<StrandThread> own_;
};

}  // namespace foreshard
