#pragma once
// What the threads of one keeper share. Any thread.
#include "engine/connectors/broker/broker_address.h"
#include "engine/common/model/data_directory.h"
#include "engine/cluster/replica/replica_format.h"
#include "engine/cluster/replica/replica_keeper.h"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <vector>

namespace foreshard::replica {

using Clock = std::chrono::steady_clock;
using GoOn = std::function<bool()>;

inline Error calledOff()
{
    return {Errc::kUnavailable, "the work on the buffer box replica was cancelled"};
}

// "batch 7", "batches 7 to 9".
std::string nameBatches(std::uint64_t first, std::uint64_t last);
// "offsets 10 to 19", "no record".
std::string nameOffsets(Offset first, Offset next);

class Context {
public:
    Context(Disk& borrowed, ReplicaOptions given, BrokerAddress servers)
        : disk(borrowed),
          options(std::move(given)),
          address(std::move(servers)),
          data(options.dataDirectory)
    {
    }

    void log(LogLevel level, const std::string& text) const;
    // To the log, and to the console once this machine leads.
    void say(const std::string& text);
    std::vector<ReplicaNews> news() const;

    // Empty without the file. kInvalid: it is damaged, or of another cluster.
    Result<Terms> readTerms() const;
    Status writeTerms(const Terms& terms) const;
    // The newest term that this machine has begun; 0: none. The highest there is: it is not known.
    std::uint64_t readLed() const;
    Status writeLed(std::uint64_t term) const;

    Disk& disk;
    const ReplicaOptions options;
    const BrokerAddress address;
    const DataDirectory data;

private:
    mutable std::mutex mutex_;
    std::vector<ReplicaNews> news_;
};

// Ends the pauses of a thread, once and for all.
class StopSignal {
public:
    void raise();
    bool raised() const;
    // False: it is raised.
    bool pause(Nanos span) const;

private:
    mutable std::mutex mutex_;
    mutable std::condition_variable changed_;
    bool raised_ = false;
};

}  // namespace foreshard::replica
