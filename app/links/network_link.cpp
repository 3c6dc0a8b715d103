#include "app/links/network_link.h"

#include "app/links/sound_times.h"
#include "engine/common/env/real/files/lock_probe.h"
#include "engine/common/model/endpoint_list.h"
#include "engine/storage/history/period_codec.h"
#include "engine/storage/history/read_picture.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/wire/codec.h"

#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr const char* kName = "console";
constexpr Nanos kKeepAlive = 500ms;
constexpr Nanos kLostAfter = 2s;
constexpr Nanos kAskAnewEvery = 300ms;
constexpr std::size_t kRepliesMax = 1024;
constexpr Nanos kRecent = 1s;
// Between two answers, the network has time to try the other members for a leader.
constexpr Nanos kSurvivorAskedEvery = 3s;
constexpr auto kHistoryPatience = 10s;

// A member of a cluster that was held up passes on what others have passed on long before.
bool isBehind(const ClusterSnapshot& snapshot, const ClusterSnapshot& latest)
{
    constexpr double kInexactMs = 500;
    if (snapshot.dataDirectory != latest.dataDirectory) return false;
    if (snapshot.raft.term != latest.raft.term)
        return !snapshot.machines.empty() && snapshot.raft.term < latest.raft.term;
    const auto startOf = [](const ClusterSnapshot& one) {
        return static_cast<double>(one.wallMs) - one.uptimeSeconds * 1000;
    };
    return snapshot.seq < latest.seq && std::abs(startOf(snapshot) - startOf(latest)) <= kInexactMs;
}

bool isHere(const std::string& directory, const std::string& endpoint)
{
    const DataDirectory data(directory);
    const Result<std::optional<std::string>> holder = lockHolder(data.lock());
    return holder.ok() && *holder && lockNote(data.lock()) == endpoint;
}

}  // namespace

NetworkLink::NetworkLink(std::string description, std::string to, bool readOnly)
    : description_(std::move(description)),
      to_{std::move(to)},
      readOnly_(readOnly),
      awaited_(std::make_shared<AwaitedReplies>(
          [this](const Command& command) { transmit(command); })),
      strand_(std::make_unique<StrandThread>("fs-console-link"))
{
}

Result<std::unique_ptr<NetworkLink>> NetworkLink::embedded(ZmqNetwork& network)
{
    std::unique_ptr<NetworkLink> link(new NetworkLink("embedded engine", "control", false));
    FS_TRY_STATUS(link->open(network));
    return link;
}

Result<std::unique_ptr<NetworkLink>> NetworkLink::remote(const std::string& endpoint, bool readOnly,
                                                         const std::string& keys,
                                                         const std::string& job)
{
    const std::vector<std::string> all = endpointsOf(endpoint);
    const std::string shown =
        all.size() < 2 ? endpoint : all.front() + " (+" + std::to_string(all.size() - 1) + ')';
    std::unique_ptr<NetworkLink> link(new NetworkLink(shown, "engine", readOnly));
    link->to_.job = job;
    link->own_ = std::make_unique<ZmqNetwork>(WireSecurity{keys});
    FS_TRY_STATUS(link->open(*link->own_));
    FS_TRY_STATUS(link->own_->dial(endpoint, "engine", kName));
    return link;
}

NetworkLink::~NetworkLink()
{
    awaited_->close();
    history_.stop();
    strand_->stop();
    network_->close(kName);
}

Status NetworkLink::open(ZmqNetwork& network)
{
    network_ = &network;
    FS_TRY_STATUS(network.open(
        kName, *strand_, [this](const std::string&, const Bytes& message) { onMessage(message); }));
    strand_->post([this] { keepAlive(); });
    return {};
}

void NetworkLink::transmit(Command command)
{
    if (command.job.empty()) command.job = to_.job;
    network_->send(kName, to_.name, encode(command));
}

void NetworkLink::keepAlive()
{
    const ui::LinkState now = state();
    bool changed = false;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        // Repeated: it keeps snapshots coming, also after the engine was started again.
        ask(latest_ ? latest_->seq : 0);
        if (now != ui::LinkState::kConnected) askSurvivor();
        changed = now != told_;
        told_ = now;
    }
    if (changed) wake();
    strand_->postAfter(kKeepAlive, [this] { keepAlive(); });
}

void NetworkLink::ask(std::uint64_t has)
{
    Command follow;
    follow.body = FollowCommand{has};
    transmit(follow);
}

void NetworkLink::askSurvivor()
{
    const Instant now = strand_->now();
    if (survivor_.askedAt && now - *survivor_.askedAt < kSurvivorAskedEvery) return;
    if (now - survivor_.heardAt > 4 * kSurvivorAskedEvery) survivor_.status = nullptr;
    if (!std::exchange(survivor_.askedAt, now) || !own_) return;
    Command status;
    status.body = StatusCommand{};
    status.withoutLeader = true;
    transmit(status);
}

std::shared_ptr<const ClusterSnapshot> NetworkLink::survivor() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return survivor_.status;
}

bool NetworkLink::isRecent() const { return latest_ && strand_->now() - latestAt_ < kRecent; }

void NetworkLink::takeWhole(ClusterSnapshot snapshot)
{
    if (!hasSoundTimes(snapshot) || (isRecent() && isBehind(snapshot, *latest_))) return;
    if (!latest_ || snapshot.seq < latest_->seq
        || snapshot.dataDirectory != latest_->dataDirectory) {
        // What a cluster calls its directory is no path.
        const bool here =
            own_ && snapshot.machines.empty() && isHere(snapshot.dataDirectory, description_);
        directoryHere_ = here ? snapshot.dataDirectory : std::string();
    }
    latest_ = std::make_shared<const ClusterSnapshot>(std::move(snapshot));
    latestAt_ = strand_->now();
}

void NetworkLink::takeChange(SnapshotChange change)
{
    // Late, or twice. When only such ones come, they are of another leader, which counts anew.
    if (isRecent() && change.now.seq <= latest_->seq) return;
    auto next = latest_ ? changed(*latest_, std::move(change)) : std::nullopt;
    if (next) {
        if (!hasSoundTimes(*next)) return;
        latest_ = std::make_shared<const ClusterSnapshot>(*std::move(next));
        latestAt_ = strand_->now();
        return;
    }
    // The one in between was lost.
    const Instant now = strand_->now();
    if (askedAnew_ && now - *askedAnew_ < kAskAnewEvery) return;
    askedAnew_ = now;
    ask(0);
}

void NetworkLink::onMessage(const Bytes& message)
{
    Result<Message> decoded = decode(message);
    if (!decoded.ok()) return;
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        auto* const snapshot = std::get_if<ClusterSnapshot>(&*decoded);
        if (snapshot != nullptr && !snapshot->diagnosis.survivor.empty()) {
            survivor_.status = std::make_shared<const ClusterSnapshot>(std::move(*snapshot));
            survivor_.heardAt = strand_->now();
            return;
        }
        const auto* const refusal = std::get_if<CommandReply>(&*decoded);
        if (refusal == nullptr) survivor_.status = nullptr;
        // The link to a job that no longer exists counts as lost.
        const bool isJobGone = refusal != nullptr && !refusal->ok && !to_.job.empty();
        if (!survivor_.status && !isJobGone) {
            lastHeard_ = strand_->now();
            heard_ = true;
        }
        if (snapshot != nullptr) {
            takeWhole(std::move(*snapshot));
        } else if (auto* change = std::get_if<SnapshotChange>(&*decoded)) {
            takeChange(std::move(*change));
        } else if (auto* reply = std::get_if<CommandReply>(&*decoded)) {
            if (!awaited_->take(*reply) && replies_.size() < kRepliesMax)
                replies_.push_back(std::move(*reply));
        } else {
            return;
        }
    }
    wake();
}

// Another directory of that name is told by its lock.
std::string NetworkLink::directoryHere() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return directoryHere_;
}

bool NetworkLink::requestHistory(const HistoryCommand& request)
{
    const auto newest = latest();
    if (newest && newest->servesHistory) {
        history_.request([this, request] { return fetchHistory(request); });
        return true;
    }
    const std::string here = directoryHere();
    if (here.empty()) return false;
    history_.request([path = DataDirectory(here).history(), request] {
        return readHistoryPeriod(path, request);
    });
    return true;
}

Result<HistoryPeriod> NetworkLink::fetchHistory(const HistoryCommand& request)
{
    Command command;
    command.body = request;
    const Result<CommandReply> reply = awaited_->ask(std::move(command), kHistoryPatience);
    if (reply.ok()) return decodePeriod(reply->history);
    if (reply.error().code != Errc::kTimeout) return reply.error();
    return Error{Errc::kTimeout,
                 "read the history: the engine did not reply: the console keeps retrying"};
}

ui::AskEngine NetworkLink::asker() { return std::bind_front(&AwaitedReplies::ask, awaited_); }

void NetworkLink::wake()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    if (wake_) wake_();
}

void NetworkLink::setListener(std::function<void()> wake)
{
    const std::lock_guard<std::mutex> lock(mutex_);
    wake_ = std::move(wake);
}

std::shared_ptr<const ClusterSnapshot> NetworkLink::latest() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return latest_;
}

std::uint64_t NetworkLink::send(Command command)
{
    {
        const std::lock_guard<std::mutex> lock(mutex_);
        command.id = nextId_++;
    }
    transmit(command);
    return command.id;
}

std::vector<CommandReply> NetworkLink::takeReplies()
{
    const std::lock_guard<std::mutex> lock(mutex_);
    return std::exchange(replies_, {});
}

ui::LinkState NetworkLink::state() const
{
    const std::lock_guard<std::mutex> lock(mutex_);
    if (!heard_) return ui::LinkState::kConnecting;
    return strand_->now() - lastHeard_ > kLostAfter ? ui::LinkState::kLost
                                                    : ui::LinkState::kConnected;
}

}  // namespace foreshard
