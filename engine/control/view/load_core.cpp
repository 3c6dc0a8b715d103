#include "engine/control/view/load_core.h"

#include "engine/common/base/slow_pace.h"
#include "engine/common/model/addresses.h"
#include "engine/common/model/scaling/autoscale_text.h"
#include "engine/control/view/failover_model.h"

#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kPriceEvery = 1s;

void reportForecastTrust(const LoadTracker& tracker, Effects& effects)
{
    if (tracker.trustsForecast())
        return effects.say(EventSeverity::kInfo, EventCode::kForecastRestored,
                           "the shard forecast matches the measured load again");
    effects.say(EventSeverity::kWarning, EventCode::kForecastIgnored,
                ignoredForecastText("shard", tracker.totals().forecast, tracker.totals().measured));
}

}  // namespace

void LoadCore::edgeHeard(Instant now, const EdgeReport& report, Effects& effects)
{
    if (std::exchange(ownersVersion_, view_.assignment.version) != view_.assignment.version) {
        auto next = owners_.begin();
        for (const auto& [id, shard] : view_.assignment.shards) {
            while (next != owners_.end() && next->first < id)
                next = owners_.erase(next);
            if (next == owners_.end() || next->first != id)
                next = owners_.emplace_hint(next, id, shard.node);
            next++->second = shard.node;
        }
        owners_.erase(next, owners_.end());
    }
    effects.send(predictor_, tracker_.onEdgeReport(report, owners_, now));
    // Said again and again: an edge that began anew knows no costs.
    if (now - pricedAt_ >= kPriceEvery) {
        pricedAt_ = now;
        if (RecordCosts prices{tracker_.costs()}; !prices.costs.empty())
            effects.send("edge", std::move(prices));
    } else if (slowPace(owners_.size()) > 1) {
        return;  // the intervals of thousands of shards are decided once a second
    }
    if (FailoverModel* const failover = tracker_.failover()) failover->observe(now, view_);
    const bool trusted = tracker_.trustsForecast();
    tracker_.decide(view_.assignment, now);
    if (trusted != tracker_.trustsForecast()) reportForecastTrust(tracker_, effects);
    effects.add(NoteLoads{});
    for (const auto& [id, owner] : view_.assignment.shards) {
        const NodeShardReport* entry = view_.nodes.reported(owner);
        const std::uint32_t wanted = tracker_.of(id).interval.ms;
        if (entry == nullptr || wanted == 0 || entry->intervalMs == wanted) continue;
        effects.send(nodeAddress(owner.node), SetInterval{{id, owner.epoch}, wanted});
    }
}

}  // namespace foreshard
