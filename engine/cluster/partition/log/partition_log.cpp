#include "engine/cluster/partition/log/partition_log.h"

#include "engine/cluster/partition/log/partition_restore.h"
#include "engine/cluster/partition/log/partition_writer.h"
#include "engine/common/base/atomic_shared_ptr.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"

#include <atomic>

namespace foreshard {
namespace partition_log {

// Carries the edge's calls to the writer's strand, and the writer's events back.
class EdgePort final : public BoxReplica, public std::enable_shared_from_this<EdgePort> {
public:
    EdgePort(std::string broker, const PartitionLogOptions& options)
        : broker_(std::move(broker)), log_(options.log), replicas_(options.replicas)
    {
    }

    void connect(Strand& strand, const std::shared_ptr<PartitionWriter>& writer)
    {
        strand_ = &strand;
        writer_ = writer;
    }
    void report(const Result<std::uint64_t>& committed) const
    {
        if (heard_ && !ended_) heard_(committed);
    }
    void setTrouble(const std::string& cause)
    {
        trouble_.store(std::make_shared<std::string>(cause));
    }
    void hold() { holds_ = true; }
    bool holds() const { return holds_; }
    void release()
    {
        FS_CHECK(strand_ != nullptr);
        holds_ = false;
        strand_->post([self = shared_from_this()] { self->forward(); });
    }

    void begin(Heard heard, bool /*pushed*/) override
    {
        FS_CHECK(strand_ != nullptr);
        strand_->post(
            [self = shared_from_this(), heard = std::move(heard)] { self->heard_ = heard; });
    }
    void end() override { ended_ = true; }
    void publish(ReplicaBatch batch) override
    {
        FS_CHECK(strand_ != nullptr);
        strand_->post([self = shared_from_this(), batch = std::move(batch)]() mutable {
            self->held_.push_back(std::move(batch));
            self->forward();
        });
    }
    // The log has its own retention: a new owner's boxes begin late, but the history stays.
    void retain(Retention /*retention*/) override {}
    void say(const std::string& text) override
    {
        if (log_) log_(LogLevel::kWarning, text);
    }
    Sight sight() const override
    {
        const std::uint32_t replicas = replicas_ ? replicas_() : 0;
        const std::string copies =
            " with " + std::to_string(replicas) + (replicas == 1 ? " replica" : " replicas");
        return {replicas == 0 ? broker_ : broker_ + copies, kCaveat, *trouble_.load(), {}};
    }

private:
    static constexpr char kCaveat[] =
        "A broker may acknowledge before it syncs: after a power cut on all machines, start the "
        "previous leader first.";

    void forward()
    {
        const auto writer = writer_.lock();
        if (!writer) return;
        if (!holds_) {
            for (ReplicaBatch& batch : std::exchange(held_, {}))
                writer->publish(std::move(batch));
        } else if (held_.size() == 1 && log_) {
            log_(LogLevel::kInfo, "new input waits until the sinks have been checked");
        }
    }

    std::string broker_;
    LogSink log_;
    std::function<std::uint32_t()> replicas_;
    Strand* strand_ = nullptr;
    std::weak_ptr<PartitionWriter> writer_;
    Heard heard_;
    std::vector<ReplicaBatch> held_;  // the edge bounds its batches in flight
    std::atomic<bool> holds_{false};
    std::atomic<bool> ended_{false};
    AtomicSharedPtr<std::string> trouble_{std::make_shared<std::string>()};
};

namespace {

std::unique_ptr<BrokerLog> openLog(BrokerLogs& logs, std::uint32_t partition)
{
    return logs.open("p-" + std::to_string(partition));
}

Result<Cursor> endOfLog(BrokerLogs& logs, std::uint32_t partition)
{
    const auto log = openLog(logs, partition);
    FS_TRY(const LogExtent extent, log->extent());
    FS_TRY(const auto anchor, FencedLog::findAnchor(*log, extent));
    FencedLog reader(anchor);
    FS_TRY_STATUS(reader.readUntil(*log, extent.end, {}));
    return reader.cursor();
}

std::string describeLog(const BrokerLogs& logs, std::uint32_t partition)
{
    return "the log of partition " + std::to_string(partition) + " in " + logs.describe();
}

}  // namespace
}  // namespace partition_log

struct PartitionLog::Parts {
    Parts(Disk& disk, Random& random, BrokerLogs& logs, PartitionLogOptions given)
        : options(std::move(given)),
          name(partition_log::describeLog(logs, options.partition)),
          log(partition_log::openLog(logs, options.partition)),
          restore({disk, random, *log, options}),
          port(std::make_shared<partition_log::EdgePort>(logs.describe(), options)),
          copy(std::make_shared<partition_log::TailCopy>(options)),
          writer(std::make_shared<partition_log::PartitionWriter>(*log, *copy, options)),
          requestId(random.next())
    {
    }

    PartitionLogOptions options;
    std::string name;
    std::unique_ptr<BrokerLog> log;
    partition_log::PartitionRestore restore;
    std::shared_ptr<partition_log::EdgePort> port;
    std::shared_ptr<partition_log::TailCopy> copy;
    std::shared_ptr<partition_log::PartitionWriter> writer;
    std::uint64_t requestId;
    std::atomic<bool> needsRepair{false};
    std::atomic<bool> needsObjects{false};  // rather than entries
};

PartitionLog::PartitionLog(Disk& disk, Random& random, BrokerLogs& logs,
                           PartitionLogOptions options)
    : parts_(std::make_unique<Parts>(disk, random, logs, std::move(options)))
{
}

PartitionLog::~PartitionLog() = default;

Status PartitionLog::restore(std::uint64_t knownEnd)
{
    const Status status = parts_->restore.run(knownEnd);
    if (status.ok() || status.error().reason == ErrorReason::kBrokerLoss) {
        parts_->needsObjects = parts_->restore.lacksCheckpoints();
        parts_->needsRepair = !status.ok() && !parts_->restore.lacksStart();
    }
    return status.during("restore from " + parts_->name);
}

bool PartitionLog::awaitsRepair() const { return parts_->needsRepair; }

bool PartitionLog::hasAllBatches() const { return parts_->restore.hasAllBatches(); }

void PartitionLog::holdBatches()
{
    if (!mutant(Mutant::kCommitBeforeSinkCheck)) parts_->port->hold();
}

void PartitionLog::releaseBatches() { parts_->port->release(); }

bool PartitionLog::holdsBatches() const { return parts_->port->holds(); }

std::shared_ptr<ParcelCopy> PartitionLog::parcelCopy() { return parts_->copy; }

LossReport PartitionLog::losses() const
{
    LossReport report = parts_->copy->report();
    if (parts_->needsRepair)
        report.requests.push_back(
            {parts_->options.partition, parts_->requestId, parts_->needsObjects});
    return report;
}

Status PartitionLog::start(Env& control, std::function<void(const Error&)> failed)
{
    Parts& parts = *parts_;
    parts.port->connect(control.strand, parts.writer);
    parts.copy->setStartMs(parts.restore.startMs());
    partition_log::PartitionWriter::Events events;
    events.committed = [&parts](std::uint64_t batch) { parts.port->report(batch); };
    events.unavailable = [&parts](const std::string& cause) { parts.port->setTrouble(cause); };
    events.failed = [&parts, failed = std::move(failed)](const Error& cause) {
        const Error error = cause.during("append to " + parts.name);
        parts.port->report(error);
        failed(error);
    };
    return parts.writer->start(control, parts.restore.cursor(), parts.restore.takeSummary(),
                               std::move(events));
}

std::shared_ptr<BoxReplica> PartitionLog::replica() { return parts_->port; }

ReplicatedLog& PartitionLog::member() { return *parts_->writer; }

Result<bool> PartitionLog::isOwner(BrokerLogs& logs) const
{
    FS_TRY(const auto end, partition_log::endOfLog(logs, parts_->options.partition));
    return end.owner == parts_->restore.cursor().owner;
}

std::uint64_t PartitionLog::claimNumber() const
{
    const partition_log::Cursor& claimed = parts_->restore.cursor();
    return partition_log::logEndOf(claimed.epoch, claimed.entry);
}

std::uint64_t PartitionLog::fencedBy() const
{
    return std::max(parts_->restore.cursor().epoch, parts_->writer->newestEpoch());
}

Status copyPartition(Disk& disk, Random& random, BrokerLogs& logs,
                     const PartitionLogOptions& options, RestoreDepth depth, std::uint64_t knownEnd)
{
    // The caller's next attempt starts from nothing, so a copy that is advancing continues here.
    constexpr int kStallsMax = 3;
    const std::unique_ptr<BrokerLog> log = partition_log::openLog(logs, options.partition);
    partition_log::PartitionRestore restore({disk, random, *log, options, depth});
    std::uint64_t reached = 0;
    for (int stalls = 0;;) {
        const Status status = restore.run(knownEnd);
        stalls = restore.progress() > reached ? 0 : stalls + 1;
        reached = std::max(reached, restore.progress());
        if (status.ok() || status.error().code != Errc::kUnavailable || reached == 0
            || stalls == kStallsMax)
            return status.during("read " + partition_log::describeLog(logs, options.partition));
    }
}

}  // namespace foreshard
