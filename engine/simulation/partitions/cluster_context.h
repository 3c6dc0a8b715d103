#pragma once
// What the machines and workers of a simulated partitioned cluster share.
#include "engine/common/env/sim/sim_broker.h"
#include "engine/common/model/cluster.h"
#include "engine/common/model/command.h"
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

struct ClusterContext {
    World& world;
    TopicJob job;
    std::vector<ClusterShape> shapes;                           // of each partition's engine
    std::function<void(const std::string& line)> explain = {};  // may be empty

    Roster roster = {};
    SimBroker broker{world, ~world.seed()};
    SharedSink sink{job.sinkRows};
    bool losesTails = false;   // the broker may
    bool losesCopies = false;  // then the job may stop, with an error that names the loss
    NamedLoss namedLoss = {};
    Instant sinkDownUntil = {};
    std::function<void(const CommandReply&)> onReply = {};  // to an operator; may be empty
    Violations violations = {};
    std::map<std::string, std::uint64_t> counts = {};  // of what has happened
    std::map<std::uint32_t, Epoch> newestEpochs = {};  // with which each partition was started
    // Of frames and outputs, by partition, whether it is an output, shard and number.
    std::map<std::tuple<std::uint32_t, bool, ShardId, FrameNo>, std::uint64_t> digests = {};
};

}  // namespace foreshard::sim
