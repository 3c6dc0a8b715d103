#include "engine/cluster/overview/overview_service.h"

#include "engine/cluster/overview/command_dispatch.h"
#include "engine/cluster/overview/event_log.h"
#include "engine/cluster/overview/machine_loss.h"
#include "engine/cluster/overview/partition_details.h"
#include "engine/common/base/error_catalog.h"
#include "engine/common/base/slow_pace.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/codec.h"
#include "engine/common/wire/varint.h"

#include <algorithm>
#include <deque>

namespace foreshard {
namespace {

constexpr Nanos kDetailsFreshFor = 400ms;
constexpr Nanos kDetailsAwaitedFor = 1s;
constexpr Nanos kDetailsShownFor = 30s;
constexpr std::size_t kHeldCommandsMax = 256;
constexpr Nanos kEventsWrittenEvery = 500ms;
constexpr std::size_t kEventsShown = 256;

class OverviewService final : public CoordinatorService {
public:
    explicit OverviewService(CoordinatorPort port)
        : port_(std::move(port)), partitions_(port_.view.partitions().size())
    {
        port_.clients.filterReplies([this](std::uint32_t partition, CommandReply& reply) {
            partitions_[partition].changedAt = now();
            return commands_.take(partition, reply);
        });
    }

    void tick() override
    {
        commands_.tick();
        if (wantsDetails()) fetch(now());
        release();
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const bool asksStatus = std::holds_alternative<StatusCommand>(command.body);
        if (command.partition != kNoPartition) return false;
        if (!asksStatus && !CommandDispatch::takes(command)) return false;
        const auto isRepeated = [&client](const Held& one) {
            return one.client == client && std::holds_alternative<StatusCommand>(one.command.body);
        };
        if (asksStatus && std::ranges::any_of(held_, isRepeated)) return true;
        if (held_.size() >= kHeldCommandsMax) {
            if (asksStatus) return false;
            return errorOf(ErrorReason::kTooManyCommands);
        }
        held_.push_back({client, command, now()});
        release();
        return true;
    }

    void complete(ClusterSnapshot& status) override
    {
        status.servesResults = true;
        std::vector<const ClusterSnapshot*> shown;
        for (std::uint32_t id = 0; id < partitions_.size(); ++id) {
            Partition& partition = partitions_[id];
            if (!partition.details || (!replying_ && !wantsDetails())) continue;
            const bool runs = port_.clients.checkWorker(id).ok();
            if (!runs) markUnowned(*partition.details);
            if (!runs || now() - partition.asOf < kDetailsShownFor)
                shown.push_back(&*partition.details);
        }
        addDetails(status, shown);
        estimateMachineLoss(status);
        commands_.complete(status);
    }

private:
    struct Partition {
        std::optional<ClusterSnapshot> details;
        Instant asOf;  // when they were asked for
        Instant askedAt;
        Instant changedAt;                    // by a command, perhaps
        std::optional<Instant> awaitedSince;  // the first request without a reply
    };
    struct Held {
        std::string client;
        Command command;
        Instant since;
    };

    Instant now() const { return port_.env.strand.now(); }
    bool wantsDetails() const { return port_.clients.isWatched() || commands_.needsDetails(); }

    // Asks for the details that a client would have found outdated at that time. True: none is
    // worth waiting for.
    bool fetch(Instant wantedAt)
    {
        std::size_t shards = 0;
        for (const CoordinatorView::Partition& one : port_.view.partitions())
            shards += one.summary.partitions.front().shards;
        const Nanos freshFor = port_.view.stretch(kDetailsFreshFor);
        const Instant oldest = wantedAt - freshFor * slowPace(shards);
        bool ready = true;
        for (std::uint32_t id = 0; id < partitions_.size(); ++id) {
            Partition& partition = partitions_[id];
            const Instant needed = std::max(oldest, std::min(wantedAt, partition.changedAt));
            if (partition.details && partition.asOf >= needed) continue;
            if (!port_.clients.checkWorker(id).ok()) {
                partition.awaitedSince.reset();
                continue;
            }
            if (partition.askedAt < needed || now() - partition.askedAt >= freshFor) ask(id);
            if (partition.awaitedSince && now() - *partition.awaitedSince < kDetailsAwaitedFor)
                ready = false;
        }
        return ready;
    }

    void ask(std::uint32_t id)
    {
        Partition& partition = partitions_[id];
        partition.askedAt = now();
        if (!partition.awaitedSince) partition.awaitedSince = partition.askedAt;
        Bytes request;
        appendVarint(request, static_cast<std::uint64_t>(partition.askedAt.nanos));
        port_.services.send({port_.view.table().rows[id].owner, id}, kDetailService,
                            std::move(request));
    }

    void takeDetails(const ServicePeer& from, const SharedBytes& bytes)
    {
        if (from.partition >= partitions_.size()
            || port_.view.table().rows[from.partition].owner != from.machine)
            return;
        Result<Message> message = decode(bytes);
        auto* const details = message.ok() ? std::get_if<ClusterSnapshot>(&*message) : nullptr;
        if (details == nullptr) return;
        Partition& partition = partitions_[from.partition];
        const Instant asOf{static_cast<std::int64_t>(details->seq)};
        if (asOf < partition.asOf || asOf > partition.askedAt) return;
        partition.asOf = asOf;
        partition.details = std::move(*details);
        partition.awaitedSince.reset();
        if (asOf < partition.askedAt) partition.awaitedSince = partition.askedAt;
        release();
    }

    void release()
    {
        while (!held_.empty() && port_.view.isComplete() && fetch(held_.front().since)) {
            const Held one = std::move(held_.front());
            held_.pop_front();
            replying_ = true;
            ClusterSnapshot status = port_.status();
            replying_ = false;
            if (CommandDispatch::takes(one.command))
                commands_.begin(one.client, one.command, status);
            else
                port_.clients.send(one.client, std::move(status));
        }
    }

    CoordinatorPort port_;
    std::vector<Partition> partitions_;
    std::deque<Held> held_;  // until the details are fresh
    bool replying_ = false;
    CommandDispatch commands_{port_};
    std::shared_ptr<void> listener_ = port_.services.listen(
        kDetailService, port_.env.strand, std::bind_front(&OverviewService::takeDetails, this));
};

class EventService final : public CoordinatorService {
public:
    EventService(const CoordinatorPort& port, std::size_t pages)
        : view_(port.view), log_(port.log), events_(port.log.state(), pages)
    {
        const std::vector<LoggedEvent> all = EventLog::read(log_.state());
        for (std::size_t i = all.size() - std::min(all.size(), kEventsShown); i < all.size(); ++i) {
            const HistoryEvent& event = all[i].event;
            const std::string by = event.actor.empty() ? "" : ", requested by " + event.actor;
            earlier_.push_back({all[i].seq, event.wallMs, event.severity, event.kind,
                                printable(event.text + by), event.code});
        }
    }

    void noted(std::uint64_t seq, const HistoryEvent& event) override { events_.add({seq, event}); }

    void tick() override
    {
        if (view_.now() < writesAt_) return;
        for (BlobWritten& page : events_.takeChanges()) {
            writesAt_ = view_.now() + kEventsWrittenEvery;
            // A failure of the log also fails the coordinator's own entries, and is reported there.
            log_.propose(std::move(page), 0, [](const auto&) {});
        }
    }

    void complete(ClusterSnapshot& status) override
    {
        const std::size_t room = kEventsShown - std::min(kEventsShown, status.events.size());
        const auto count = static_cast<std::ptrdiff_t>(std::min(room, earlier_.size()));
        status.events.insert(status.events.begin(), earlier_.end() - count, earlier_.end());
    }

private:
    const CoordinatorView& view_;
    ReplicatedLog& log_;
    EventLog events_;
    std::vector<EventSnapshot> earlier_;  // of other terms
    Nanos writesAt_{0};
};

}  // namespace

std::unique_ptr<CoordinatorService> makeOverviewService(const CoordinatorPort& port)
{
    return std::make_unique<OverviewService>(port);
}

std::unique_ptr<CoordinatorService> makeEventService(const CoordinatorPort& port)
{
    return std::make_unique<EventService>(port, EventLog::kPagesMax);
}

std::unique_ptr<CoordinatorService> makeShortEventService(const CoordinatorPort& port)
{
    return std::make_unique<EventService>(port, 3);
}

}  // namespace foreshard
