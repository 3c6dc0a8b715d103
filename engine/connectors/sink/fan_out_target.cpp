#include "engine/connectors/sink/fan_out_target.h"

#include <algorithm>

namespace foreshard {
namespace {

class FanOutTarget final : public SinkTarget {
public:
    explicit FanOutTarget(std::vector<std::unique_ptr<SinkTarget>> targets,
                          std::vector<std::string> outputs = {})
        : targets_(std::move(targets)), outputs_(std::move(outputs))
    {
        for (const auto& target : targets_)
            name_ += (name_.empty() ? "" : " or ") + target->name();
    }

    SinkTarget* partFor(const std::string& columnLines) override
    {
        for (std::size_t i = 0; i < outputs_.size(); ++i)
            if (outputs_[i] == outputNameOf(columnLines)) return targets_[i].get();
        return outputs_.empty() ? this : nullptr;
    }
    const std::string& name() const override { return name_; }
    void describe(const StreamDescription& description) override
    {
        for (const auto& target : targets_)
            target->describe(description);
    }
    bool isOpen() const override { return std::ranges::all_of(targets_, &SinkTarget::isOpen); }
    bool whole() const override { return std::ranges::all_of(targets_, &SinkTarget::whole); }
    SinkStatus status() const override
    {
        SinkStatus all{UINT64_MAX, outputs_.empty() ? UINT64_MAX : 0, 0, {}};
        for (const auto& target : targets_) {
            SinkStatus one = target->status();
            all.stream = std::min(all.stream, one.stream);
            all.rows = outputs_.empty() ? std::min(all.rows, one.rows) : all.rows + one.rows;
            all.bytes += one.bytes;
            if (!all.problem.empty()) continue;
            all.problem = std::move(one.problem);
            all.isSlow = one.isSlow;
        }
        return all;
    }
    std::string relief() const override { return "all sinks accept rows again"; }
    const std::string& columns() const override { return targets_.front()->columns(); }
    Status bind(std::uint64_t stream, const std::string& columnLines) override
    {
        for (const auto& target : targets_)
            if (target->status().stream == 0) FS_TRY_STATUS(target->bind(stream, columnLines));
        return {};
    }

    FrameNo has(ShardId shard) const override { return least(&SinkTarget::has, shard); }
    FrameNo durable(ShardId shard) const override { return least(&SinkTarget::durable, shard); }
    FrameNo furthest(ShardId shard) const override
    {
        FrameNo n = 0;
        for (const auto& target : targets_)
            n = std::max(n, target->furthest(shard));
        return n;
    }
    bool admits(ShardId shard, Epoch epoch) override
    {
        return std::ranges::all_of(targets_, [=](auto& one) { return one->admits(shard, epoch); });
    }
    void append(const OutputBatch& batch) override
    {
        for (const auto& target : targets_)
            if (batch.n > target->has(batch.shard)) target->append(batch);
    }
    void endRound() override
    {
        for (const auto& target : targets_)
            target->endRound();
    }
    std::uint64_t bytesUnderWay() const override
    {
        std::uint64_t most = 0;
        for (const auto& target : targets_)
            most = std::max(most, target->bytesUnderWay());
        return most;
    }

    Status stillThere() override { return callEach(&SinkTarget::stillThere); }
    Status tick() override { return callEach(&SinkTarget::tick); }

private:
    FrameNo least(FrameNo (SinkTarget::*frame)(ShardId) const, ShardId shard) const
    {
        FrameNo n = UINT64_MAX;
        for (const auto& target : targets_)
            n = std::min(n, std::invoke(frame, target, shard));
        return n;
    }
    Status callEach(Status (SinkTarget::*call)())
    {
        for (const auto& target : targets_)
            FS_TRY_STATUS(std::invoke(call, target).during(target->name()));
        return {};
    }

    std::vector<std::unique_ptr<SinkTarget>> targets_;
    std::vector<std::string> outputs_;  // of each target; empty: all get every row
    std::string name_;
};

}  // namespace

std::unique_ptr<SinkTarget> fanOut(std::vector<std::unique_ptr<SinkTarget>> targets)
{
    FS_CHECK(!targets.empty());
    if (targets.size() == 1) return std::move(targets.front());
    return std::make_unique<FanOutTarget>(std::move(targets));
}

std::unique_ptr<SinkTarget> fanOutByOutput(TargetsByOutput targets)
{
    if (targets.contains("")) return fanOut(std::move(targets[""]));
    std::vector<std::unique_ptr<SinkTarget>> parts;
    std::vector<std::string> outputs;
    for (auto& [output, own] : targets) {
        outputs.push_back(output);
        parts.push_back(fanOut(std::move(own)));
    }
    return std::make_unique<FanOutTarget>(std::move(parts), std::move(outputs));
}

}  // namespace foreshard
