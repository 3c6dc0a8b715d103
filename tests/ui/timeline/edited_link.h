#pragma once
// A link that publishes a snapshot which the test edits.
#include "ui/bridge/engine_bridge.h"

#include <QCoreApplication>

namespace foreshard::ui {

class EditedLink final : public EngineLink {
public:
    void setListener(std::function<void()> wake) override { wake_ = std::move(wake); }
    SnapshotPtr latest() const override { return latest_; }
    std::uint64_t send(Command command) override
    {
        sent.push_back(std::move(command.body));
        return sent.size();
    }
    std::vector<CommandReply> takeReplies() override { return {}; }
    LinkState state() const override { return alone ? LinkState::kLost : LinkState::kConnected; }
    SnapshotPtr survivor() const override { return alone; }
    std::string description() const override { return "test"; }
    bool readOnly() const override { return false; }
    bool requestHistory(const HistoryCommand& /*request*/) override
    {
        if (stored) answer_.emplace(*stored);
        return stored.has_value();
    }
    std::optional<Result<HistoryPeriod>> takeHistory() override
    {
        return std::exchange(answer_, std::nullopt);
    }

    void publish(WallMillis laterMs = 1000)
    {
        ++now.seq;
        now.wallMs += laterMs;
        now.uptimeSeconds += static_cast<double>(laterMs) / 1000;
        latest_ = std::make_shared<ClusterSnapshot>(now);
        wake_();
        QCoreApplication::processEvents();
    }

    ClusterSnapshot now;
    SnapshotPtr alone;  // the status of a machine without a leader
    std::optional<HistoryPeriod> stored;
    std::vector<CommandBody> sent;

private:
    std::function<void()> wake_;
    SnapshotPtr latest_;
    std::optional<Result<HistoryPeriod>> answer_;
};

}  // namespace foreshard::ui
