#pragma once
// TailCopy keeps a worker's newest log entries and parcels in a synced journal, from which its
// machine repairs the broker (docs/internals/repair.md). It never calls the broker. Lives on the
// control strand; any thread may call report() and the methods of ParcelCopy.
#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/dataflow/shuffle/parcel_stamp.h"
#include "engine/storage/journal/journal.h"

#include <atomic>

namespace foreshard::partition_log {

class TailCopy final : public ParcelCopy {
public:
    // Borrows the options.
    explicit TailCopy(const PartitionLogOptions& options) : options_(options) {}

    // Before start(); see ParcelReceipt.
    void setStartMs(std::uint64_t ms) { firstStamp_.receipt.startMs = ms; }
    Status start(Env& env, const Cursor& claimed, const Summary& summary,
                 std::function<void(const Error&)> failed);
    // Calls `then` once all parcels so far are durable. REQUIRES: no earlier call waits.
    void afterParcels(Strand::Task then);
    // Calls `then` once the next entry is durable. `batch`: the newest in the log.
    void keepEntry(Pieces records, std::uint64_t batch, Strand::Task then);
    LossReport report() const;

    ParcelStamp stamp(bool isFirst) const override;
    void keep(const std::string& inbox, ParcelNumber number,
              const std::vector<Bytes>& messages) override;
    void request(const std::string& inbox, std::vector<RepairRequest> requests) override;

private:
    void writeParcels();
    void write(Pieces records, Strand::Task then);
    Status expire();

    const PartitionLogOptions& options_;
    Env* env_ = nullptr;
    std::function<void(const Error&)> failed_;
    std::unique_ptr<Journal> journal_;
    ParcelStamp firstStamp_;
    std::atomic<std::uint64_t> batch_{0};
    std::atomic<std::uint64_t> end_{0};
    std::deque<Strand::Task> afterWrites_;  // one for each write of parcels; may be empty
    // Runs only while entries are committed, so that an outage of the broker expires nothing.
    Nanos clock_{0};
    Instant lastEntry_;
    std::map<std::uint64_t, Nanos> lastWritten_;  // by segment
    Pieces unwritten_;
    std::map<std::string, std::vector<RepairRequest>> requests_;
    AtomicSharedPtr<LossReport> requested_{std::make_shared<LossReport>()};
    Lifetime lifetime_;
};

}  // namespace foreshard::partition_log
