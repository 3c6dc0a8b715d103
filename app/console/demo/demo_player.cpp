#include "app/console/demo/demo_player.h"

#include "app/console/demo/shop_evening.h"
#include "engine/control/memory/capacity_clock.h"

namespace foreshard {
namespace {

// `line` is a record of ShopStream, whose fields need no escaping.
std::string shopEventJson(BytesView line, std::int64_t atMs)
{
    std::string json = R"({"at":")" + isoMoment(atMs) + '"';
    for (const BytesView column : ShopStream::kColumns) {
        const BytesView field = line.substr(0, line.find_first_of(",\n"));
        line.remove_prefix(field.size() + 1);
        if (column != "time")
            json.append(",\"").append(column).append("\":\"").append(field).append("\"");
    }
    return json + '}';
}

}  // namespace

Result<std::shared_ptr<DemoPlayer>> DemoPlayer::start(const Endpoints& endpoints,
                                                      std::unique_ptr<DemoCluster> cluster)
{
    auto player = std::make_shared<DemoPlayer>();
    player->cluster_ = std::move(cluster);
    FS_TRY(player->link_, NetworkLink::remote(endpoints.control, false));
    FS_TRY(player->producer_, Producer::dial(player->network_, endpoints.input));
    player->strand_.post([self = player.get()] { self->tick(); });
    return player;
}

ui::DemoState DemoPlayer::state() const
{
    const std::lock_guard lock(mutex_);
    ui::DemoState state = shown_;
    state.onCluster = cluster_ != nullptr;
    return state;
}

void DemoPlayer::tick()
{
    const Status status = play();
    const std::lock_guard lock(mutex_);
    shown_ = script_.state();
    if (status.ok())
        strand_.postAfter(25ms, [this] { tick(); });
    else
        shown_.problem = status.error().message;
}

Status DemoPlayer::play()
{
    if (cluster_) FS_TRY_STATUS(cluster_->poll());
    const Instant now = strand_.now();
    // A computer that was suspended does not catch up.
    const Nanos elapsed = std::min<Nanos>(now - std::exchange(playedAt_, now), 2s);
    for (const CommandReply& reply : link_->takeReplies())
        if (reply.ok && reply.id == historyCommandId_) script_.historyStored();
    const auto status = link_->latest();
    if (!status || status->capacity.nowMs == 0) return {};
    if (std::optional<CommandBody> body = script_.observe(now, *status)) {
        const bool isHistory = std::holds_alternative<SeedLoadCommand>(*body);
        const std::uint64_t id = link_->send({.actor = "scenario", .body = *std::move(body)});
        if (isHistory) historyCommandId_ = id;
    }
    // While the clock stands still, no backlog is to build up.
    const bool keepsUp = status->state == EngineState::kRunning && status->flow.lagMs < 1000
                         && status->capacity.live >= status->capacity.terms.minNodes;
    if (status->capacity.clockPaused && !keepsUp) return {};
    return produce(status->capacity.nowMs, elapsed);
}

Status DemoPlayer::produce(std::int64_t clockMs, Nanos elapsed)
{
    recordsDue_ += shop_evening::rateAt(minuteOfTime(clockMs)) * toSeconds(elapsed);
    ByteArena arena;
    for (; recordsSent_ < static_cast<std::uint64_t>(recordsDue_); ++recordsSent_) {
        const BytesView line = shop_.record(recordsSent_, arena).raw;
        const Status sent = producer_->send(shopEventJson(line, clockMs), 0ms);
        if (!sent.ok()) return sent.error().code == Errc::kTimeout ? Status() : sent;
    }
    return {};
}

}  // namespace foreshard
