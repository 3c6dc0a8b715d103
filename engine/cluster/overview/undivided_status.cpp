#include "engine/cluster/overview/undivided_status.h"

#include "engine/cluster/overview/partition_details.h"
#include "engine/common/base/slow_pace.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <deque>

namespace foreshard {
namespace {

constexpr Nanos kWatchedStatusEvery = 150ms;
constexpr Nanos kUnwatchedStatusEvery = 1s;
constexpr Nanos kEngineStatusLasts = 5s;
constexpr std::size_t kWaitingClientsMax = 256;
constexpr std::size_t kUnsentNewsMax = 1024;

class UndividedStatus final : public CoordinatorService {
public:
    explicit UndividedStatus(CoordinatorPort port) : port_(std::move(port)) {}

    void tick() override
    {
        if (!runs()) {
            engine_.reset();
            askedAt_.reset();
            return;
        }
        const bool isWanted = !engine_ || !waiting_.empty() || port_.clients.isWatched();
        const Nanos every = (isWanted ? kWatchedStatusEvery : kUnwatchedStatusEvery) * pace();
        if (!askedAt_ || now() - *askedAt_ >= every) ask();
        if (hasStatus() && (!unsent_.empty() || now() - toldAt_ >= kUnwatchedStatusEvery)) tell();
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        if (!std::holds_alternative<StatusCommand>(command.body)
            || command.partition != kNoPartition)
            return false;
        // Clients ask again.
        if (!runs() || waiting_.size() >= kWaitingClientsMax) return true;
        if (std::ranges::count(waiting_, client, &Waiting::client) > 0) return true;
        waiting_.push_back({client, now()});
        if (!askedAt_ || asOf_ >= *askedAt_) ask();
        return true;
    }

    void noted(std::uint64_t /*seq*/, const HistoryEvent& event) override
    {
        if (unsent_.size() < kUnsentNewsMax)
            unsent_.push_back(
                {0, event.wallMs, event.severity, event.kind, event.text, event.code});
    }

    bool hasStatus() const override
    {
        return engine_ && now() - heardAt_ < kEngineStatusLasts * pace();
    }

    void complete(ClusterSnapshot& status) override
    {
        ClusterSnapshot all = *engine_;
        all.seq = status.seq;
        all.servesLogs = status.servesLogs;
        all.invitations = status.invitations;
        all.diagnosis = status.diagnosis;
        all.refusedMessages = std::max(all.refusedMessages, status.refusedMessages);
        all.drills.insert(all.drills.end(), status.drills.begin(), status.drills.end());
        addClusterFacts(all, status);
        status = std::move(all);
    }

private:
    struct Waiting {
        std::string client;
        Instant since;
    };

    Instant now() const { return port_.env.strand.now(); }
    std::uint32_t pace() const { return engine_ ? slowPace(engine_->shards.size()) : 1; }
    ServicePeer owner() const { return {port_.view.leader(), 0}; }
    bool runs() const
    {
        return port_.view.table().rows.front().owner == port_.view.leader()
               && port_.clients.checkWorker(0).ok();
    }

    void ask()
    {
        askedAt_ = now();
        Bytes request;
        appendVarint(request, static_cast<std::uint64_t>(askedAt_->nanos));
        port_.services.send(owner(), kDetailService, std::move(request));
    }

    void takeStatus(const ServicePeer& from, const SharedBytes& bytes)
    {
        if (from.machine != port_.view.leader() || from.partition != 0 || !askedAt_) return;
        Result<Message> message = decode(bytes);
        auto* const engine = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
        if (engine == nullptr) return;
        const Instant asOf{static_cast<std::int64_t>(engine->seq)};
        if (asOf < asOf_ || asOf > *askedAt_) return;
        asOf_ = asOf;
        heardAt_ = now();
        engine_ = std::move(*engine);
        if (waiting_.empty() || !port_.view.isComplete()) return;
        const Message status = port_.status();
        for (; !waiting_.empty() && waiting_.front().since <= asOf_; waiting_.pop_front())
            port_.clients.send(waiting_.front().client, status);
        if (!waiting_.empty() && asOf_ >= *askedAt_ && pace() == 1) ask();
    }

    void tell()
    {
        ClusterSnapshot status = port_.status();
        ClusterSnapshot news;
        news.dataDirectory = std::move(status.dataDirectory);
        news.machines = std::move(status.machines);
        news.raft = std::move(status.raft);
        news.raft.recent.clear();
        news.capacity = std::move(status.capacity);
        news.events = std::exchange(unsent_, {});
        port_.services.send(owner(), kClusterNewsService, encode(std::move(news)));
        toldAt_ = now();
    }

    CoordinatorPort port_;
    std::optional<ClusterSnapshot> engine_;
    Instant asOf_;  // when engine_ was asked for
    Instant heardAt_;
    Instant toldAt_;
    std::optional<Instant> askedAt_;
    std::deque<Waiting> waiting_;
    std::vector<EventSnapshot> unsent_;
    std::shared_ptr<void> listener_ = port_.services.listen(
        kDetailService, port_.env.strand, std::bind_front(&UndividedStatus::takeStatus, this));
};

}  // namespace

std::unique_ptr<CoordinatorService> makeUndividedStatus(const CoordinatorPort& port)
{
    return std::make_unique<UndividedStatus>(port);
}

void addClusterFacts(ClusterSnapshot& engine, const ClusterSnapshot& cluster)
{
    engine.dataDirectory = cluster.dataDirectory;
    engine.machines = cluster.machines;
    engine.capacity = cluster.capacity;
    // The shard map is in the partition's log, so a member is shown by how far it lags.
    RaftSnapshot raft = cluster.raft;
    for (RaftMemberSnapshot& member : raft.members) {
        const LogIndex lag = raft.commit - std::min(raft.commit, member.match);
        member.match = engine.raft.commit - std::min(engine.raft.commit, lag);
    }
    raft.commit = engine.raft.commit;
    raft.applied = engine.raft.applied;
    raft.recent = std::move(engine.raft.recent);
    engine.raft = std::move(raft);
}

}  // namespace foreshard
