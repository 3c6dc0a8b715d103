#pragma once
// A bridge to a cluster whose loads a test sets, with the gate's questions recorded.
#include "ui/bridge/commands/plan_effect.h"
#include "ui/bridge/engine_bridge.h"

#include <QCoreApplication>
#include <QPushButton>

#include <utility>
#include <vector>

namespace foreshard::ui {

// Nodes 0, 2, 5 and 9 have four shards each, at 10 % of a node; shard i is on the (i mod 4)th.
class SteadyLink final : public EngineLink {
public:
    SteadyLink()
    {
        now.state = EngineState::kRunning;
        now.wallMs = 1'767'258'664'000;
        for (const std::uint32_t id : {0U, 2U, 5U, 9U})
            now.nodes.push_back({.id = NodeId{id}, .state = NodeState::kUp, .shards = 4});
        while (now.shards.size() < 16)
            addShard();
    }
    void addShard()
    {
        const auto id = static_cast<std::uint32_t>(now.shards.size());
        ShardSnapshot& shard = now.shards.emplace_back();
        shard.id = ShardId{id};
        shard.node = now.nodes[id % now.nodes.size()].id;
        shard.state = ShardState::kLive;
        shard.actual = shard.predicted = 100'000;
    }
    // One second later.
    void publish()
    {
        ++now.seq;
        now.wallMs += 1000;
        latest_ = std::make_shared<const ClusterSnapshot>(now);
        wake_();
        QCoreApplication::processEvents();
    }

    std::uint64_t send(Command command) override
    {
        CommandReply& reply = replies_.emplace_back();
        reply.id = ++lastId_;
        if (!command.dryRun) applied.push_back(command.body);
        const auto* plan = std::get_if<PlanCommand>(&command.body);
        reply.steps = plan == nullptr ? plannedSteps : plan->steps;
        reply.forecast.steps = static_cast<std::uint32_t>(reply.steps.size());
        for (const NodeChange& change : planEffect(now, reply.steps).changes)
            reply.forecast.nodes.push_back({change.node, change.before, change.after});
        wake_();
        return lastId_;
    }
    void setListener(std::function<void()> wake) override { wake_ = std::move(wake); }
    SnapshotPtr latest() const override { return latest_; }
    std::vector<CommandReply> takeReplies() override { return std::exchange(replies_, {}); }
    LinkState state() const override { return LinkState::kConnected; }
    std::string description() const override { return {}; }
    bool readOnly() const override { return false; }

    ClusterSnapshot now;
    std::vector<PlanStep> plannedSteps;  // for a command that names none
    std::vector<CommandBody> applied;

private:
    SnapshotPtr latest_;
    std::vector<CommandReply> replies_;
    std::function<void()> wake_;
    std::uint64_t lastId_ = 0;
};

struct GateRig {
    SteadyLink link;
    EngineBridge bridge{link};
    DescribeChange question;
    std::function<void()> agree;
    int questions = 0;

    GateRig()
    {
        bridge.access().ask = [this](DescribeChange describe, std::function<void()> apply) {
            question = std::move(describe);
            agree = std::move(apply);
            ++questions;
        };
        link.publish();
        link.applied.clear();
    }
};

// By its text or accessible name.
inline QPushButton& shownButton(const QWidget& widget, const QString& name)
{
    for (QPushButton* button : widget.findChildren<QPushButton*>())
        if (button->isVisibleTo(&widget)
            && (button->text() == name || button->accessibleName() == name))
            return *button;
    qFatal("no button: %s", qPrintable(name));
}

}  // namespace foreshard::ui
