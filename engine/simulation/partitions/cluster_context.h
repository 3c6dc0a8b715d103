#pragma once
// What the machines and workers of a simulated partitioned cluster share.
#include "engine/cluster/partition/log/partition_log.h"
#include "engine/common/env/forwarding_disk.h"
#include "engine/common/env/sim/sim_broker.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/command.h"
#include "engine/connectors/sink/sink_uri.h"
#include "engine/simulation/checkers/violations.h"
#include "engine/simulation/partitions/shared_sink.h"

namespace foreshard::sim {

// Whether the job keeps naming a loss. A failing worker is restarted within the pause.
class NamedLoss {
public:
    void note(const std::string& text, Instant now)
    {
        if (text.empty()) return;
        if (text_.empty() || now - last_ > kPauseMax) first_ = now;
        text_ = text;
        last_ = now;
    }
    bool lasts(Instant now) const
    {
        return !text_.empty() && last_ - first_ >= kLastsMin && now - last_ <= kPauseMax;
    }
    const std::string& text() const { return text_; }

private:
    static constexpr Nanos kPauseMax = 10s;
    static constexpr Nanos kLastsMin = 20s;

    std::string text_;
    Instant first_;
    Instant last_;
};

// Roster::settings lists the further sinks, as one character each, from '1'. The job always has
// sink 0.
inline constexpr std::size_t kSimSinks = 3;
std::vector<std::size_t> sinksOf(const Roster& roster);

inline constexpr std::uint32_t kSimPartitionsMax = 4;  // after a change

// The first generation has the storageOf() 1, and the later ones count on.
inline constexpr std::uint64_t kFirstStorage = 1;
// Tells a partition from those of other generations.
std::uint64_t partitionKey(const Roster& roster, std::uint32_t partition);
std::string partitionFolder(const Roster& roster, std::uint32_t machine, std::uint32_t partition);

class RepositoryDisk final : public ForwardingDisk {
public:
    RepositoryDisk(Disk& disk, Repository& repository)
        : ForwardingDisk(disk), repository_(repository)
    {
    }
    Repository* repository() override { return &repository_; }

private:
    Repository& repository_;
};

struct ClusterContext {
    const ClusterShape& shapeOf(std::uint32_t partition) const;
    // The job with the shuffles of that generation.
    const StreamSchema& schemaOf(const Roster& generation);
    std::vector<SinkUri> sinkUrisOf(const Roster& generation) const;
    SharedSink& sinkAt(const SinkUri& uri);
    // False: the topics were created again after that generation had begun.
    bool hasInputOf(const Roster& generation) const
    {
        return storageOf(generation) >= firstWithInput;
    }
    std::shared_ptr<BrokerLogs> logsOf(std::uint64_t storage, ProcessId process,
                                       std::uint32_t machine);
    // For a copy of the partition, whose reader always reaches the input.
    PartitionLogOptions copyOptions(const Roster& generation, std::uint32_t partition);

    World& world;
    TopicJob job;
    std::vector<ClusterShape> shapes;                           // of each partition's engine
    std::function<void(const std::string& line)> explain = {};  // may be empty

    Roster roster = {};                                  // the newest that a machine has heard of
    std::map<std::uint64_t, StreamSchema> schemas = {};  // by storageOf()
    std::uint64_t firstWithInput = kFirstStorage;
    SimBroker broker{world, ~world.seed()};
    std::deque<SharedSink> sinks = std::deque(kSimSinks, SharedSink(job.sinkRows));
    std::function<std::string()> checkSinks = {};  // in place of job.outputs and job.results
    bool changesSinks = false;
    bool losesTails = false;   // the broker may
    bool losesCopies = false;  // then the job may stop, with an error that names the loss
    NamedLoss namedLoss = {};
    Instant sinkDownUntil = {};
    std::function<void(const CommandReply&)> onReply = {};  // to an operator; may be empty
    Violations violations = {};
    std::map<std::string, std::uint64_t> counts = {};  // of what has happened
    std::map<std::uint64_t, Epoch> newestEpochs = {};  // of a start, by partitionKey()
    // Of frames and outputs, by partitionKey(), whether it is an output, shard and number.
    std::map<std::tuple<std::uint64_t, bool, ShardId, FrameNo>, std::uint64_t> digests = {};
};

}  // namespace foreshard::sim
