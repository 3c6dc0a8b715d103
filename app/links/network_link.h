#pragma once
// The console's link to an engine over the engine's own messages: the same code for the engine in
// this process and for one at an endpoint, so a widget cannot tell them apart.
#include "app/links/awaited_replies.h"
#include "app/links/history_fetcher.h"
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/message.h"
#include "ui/bridge/engine_link.h"

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class NetworkLink final : public ui::EngineLink {
public:
    // Over the network of an engine in this process; `network` outlives the link.
    static Result<std::unique_ptr<NetworkLink>> embedded(ZmqNetwork& network);
    // Over a socket of its own; the engine may come and go. `endpoint` may be a list
    // (model/endpoint_list.h); a command goes to one of them, once. `keys`: see WireSecurity.
    // `job`: see Command::job.
    static Result<std::unique_ptr<NetworkLink>> remote(const std::string& endpoint, bool readOnly,
                                                       const std::string& keys = {},
                                                       const std::string& job = {});
    ~NetworkLink() override;

    void setListener(std::function<void()> wake) override;
    std::shared_ptr<const ClusterSnapshot> latest() const override;
    std::shared_ptr<const ClusterSnapshot> survivor() const override;
    std::uint64_t send(Command command) override;
    std::vector<CommandReply> takeReplies() override;
    ui::AskEngine asker() override;
    ui::LinkState state() const override;
    std::string description() const override { return description_; }
    bool readOnly() const override { return readOnly_; }
    // If the engine records no history, an existing file is read from its directory, if here.
    bool requestHistory(const HistoryCommand& request) override;
    std::optional<Result<HistoryPeriod>> takeHistory() override { return history_.take(); }
    std::string directoryHere() const override;

private:
    NetworkLink(std::string description, std::string to, bool readOnly);
    Status open(ZmqNetwork& network);
    void transmit(Command command);
    void onMessage(const Bytes& message);
    // These five REQUIRE: mutex_ is locked.
    bool isRecent() const;
    void takeWhole(ClusterSnapshot snapshot);
    void takeChange(SnapshotChange change);
    void ask(std::uint64_t has);
    void askSurvivor();
    void keepAlive();
    void wake();
    Result<HistoryPeriod> fetchHistory(const HistoryCommand& request);

    std::string description_;
    struct {
        std::string name;
        std::string job = {};
    } to_;  // where commands go
    bool readOnly_;
    std::unique_ptr<ZmqNetwork> own_;
    ZmqNetwork* network_ = nullptr;
    mutable std::mutex mutex_;  // guards all below but the strand
    std::function<void()> wake_;
    std::shared_ptr<const ClusterSnapshot> latest_;
    Instant latestAt_;
    struct {
        std::shared_ptr<const ClusterSnapshot> status;  // null after a message of the leader
        Instant heardAt;
        std::optional<Instant> askedAt;
    } survivor_;
    std::optional<Instant> askedAnew_;  // for a whole snapshot, because a change did not fit
    std::vector<CommandReply> replies_;
    std::uint64_t nextId_ = 1;
    Instant lastHeard_;
    bool heard_ = false;
    ui::LinkState told_ = ui::LinkState::kConnecting;
    std::shared_ptr<AwaitedReplies> awaited_;
    std::string directoryHere_;
    std::unique_ptr<StrandThread> strand_;
    HistoryFetcher history_{[this] { wake(); }};
};

}  // namespace foreshard
