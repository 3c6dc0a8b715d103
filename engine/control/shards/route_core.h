#pragma once
// RouteCore tells the edge the shard map: at once when it has changed, and now and then, because
// any message may be lost. Pure.
#include "engine/base/time.h"
#include "engine/control/view/control_view.h"
#include "engine/control/view/effects.h"

#include <utility>

namespace foreshard {

class RouteCore {
public:
    explicit RouteCore(const ControlView& view) : view_(view) {}

    // From now on the changes of a large map that come close together are told as one.
    void gather() { gathers_ = true; }
    void send(Instant now, Effects& effects)
    {
        constexpr std::int64_t kLarge = 1024;
        constexpr Nanos kRestAShard = 5us;  // some times what it costs control and the edge
        const auto shards = static_cast<std::int64_t>(view_.assignment.shards.size());
        owed_ = gathers_ && shards > kLarge && now - last_ < shards * kRestAShard;
        if (owed_) return;
        last_ = now;
        RouteTable table;
        table.version = view_.assignment.version;
        table.routing = view_.assignment.routing;
        for (const auto& [id, shard] : view_.assignment.shards)
            table.shards.push_back(shard);
        effects.send("edge", std::move(table), "routes.sent");
    }
    // With every tick.
    void sendOwed(Instant now, Effects& effects)
    {
        if (owed_) send(now, effects);
    }
    void repeat(Instant now, Effects& effects)
    {
        constexpr Nanos kAgain = 1s;
        if (now - last_ >= kAgain) send(now, effects);
    }

private:
    const ControlView& view_;
    Instant last_;
    bool gathers_ = false;
    bool owed_ = false;
};

}  // namespace foreshard
