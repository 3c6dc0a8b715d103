#pragma once
// PartitionWriter commits control entries and batches to a claimed partition log, one group at a
// time, adds snapshots and trims. Lives on the control strand; encoding and broker calls run on the
// log's thread.
#include "engine/cluster/partition/log/log_summary.h"
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/cluster/partition/log/replay_limit.h"
#include "engine/cluster/partition/log/tail_copy.h"

namespace foreshard::partition_log {

class PartitionWriter final : public ReplicatedLog {
public:
    struct Events {
        std::function<void(std::uint64_t batch)> committed;
        std::function<void(const std::string& cause)> unavailable;  // empty: available again
        std::function<void(const Error&)> failed;
    };

    // Borrows all three.
    PartitionWriter(BrokerLog& log, TailCopy& copy, const PartitionLogOptions& options)
        : log_(log), copy_(copy), options_(options), limit_(options)
    {
    }

    Status start(Env& env, const Cursor& claimed, Summary summary, Events events);
    void publish(ReplicaBatch batch);
    std::uint64_t newestEpoch() const { return cursor_.epoch; }

    void propose(ControlChange change, LogIndex expectVersion, Done done) override;
    const ControlState& state() const override { return journal_->state(); }
    void watch(std::function<void(const ControlEntry&)> watcher) override
    {
        journal_->watch(std::move(watcher));
    }
    RaftSnapshot view() const override;
    SingleControlLog& journal() override { return *journal_; }
    std::uint64_t term() const override { return options_.epoch; }
    Status transferLeadership(std::uint32_t member) override;

private:
    struct Group;
    struct Trims {
        std::uint64_t position = 0;
        std::uint64_t failures = 0;  // in a row
    };

    void flushWhenDue();
    void flushAfter(Nanos delay);
    Bytes snapshotIfDue();
    void send(const std::shared_ptr<Group>& group);
    void sent(const std::shared_ptr<Group>& group, const Status& status);
    void commit(const Entry& entry);
    void checkWhileIdle(std::uint64_t lastPosition);
    void trim();
    void fail(const Error& error);

    BrokerLog& log_;
    TailCopy& copy_;
    const PartitionLogOptions& options_;
    ReplayLimit limit_;
    Strand* strand_ = nullptr;
    Events events_;
    std::unique_ptr<SingleControlLog> journal_;
    Cursor cursor_;
    Summary summary_;
    Bytes control_;  // these two wait for the next group
    std::vector<ReplicaBatch> batches_;
    std::uint64_t lastBatch_ = 0;
    Instant nextGroup_;
    std::size_t snapshotBytes_ = 0;  // of the last snapshot
    Trims trims_;
    std::uint32_t holds_ = 0;  // uncommitted proposals that need old frames
    bool sending_ = false;
    bool timerSet_ = false;
    bool failed_ = false;
    Lifetime lifetime_;
};

}  // namespace foreshard::partition_log
