#include "engine/control/pool/provision_orders.h"

#include <algorithm>
#include <vector>

namespace foreshard {
namespace {

constexpr std::size_t kLeadsKept = 5;
// A provisioner that times out by itself gives the better message.
constexpr Nanos kAnswerSlack = 2s;
// A node is late after this multiple of the measured lead, plus the slack.
constexpr int kLateLeads = 2;
constexpr Nanos kLateSlack = 30s;

void trackSince(std::map<std::uint32_t, Instant>& since, const std::set<std::uint32_t>& current,
                Instant now)
{
    std::erase_if(since, [&current](const auto& one) { return !current.contains(one.first); });
    for (const std::uint32_t ordinal : current)
        since.try_emplace(ordinal, now);
}

std::string wholeSecondsText(Nanos span)
{
    return std::to_string(std::chrono::ceil<std::chrono::seconds>(span).count()) + " s";
}

}  // namespace

std::optional<std::uint32_t> ProvisionOrders::step(Instant now, const Demand& demand,
                                                   const std::optional<Status>& outcome)
{
    open_.ordered.erase(open_.ordered.lower_bound(demand.scale), open_.ordered.end());
    for (const std::uint32_t ordinal : demand.absent)
        open_.ordered.try_emplace(ordinal, now);
    trackSince(open_.missing, demand.missing, now);
    trackSince(open_.lingering, demand.lingering, now);
    open_.late = lateness(now);
    if (open_.sentAt) {
        if (!outcome && now - *open_.sentAt < timeout_ + kAnswerSlack) return std::nullopt;
        finishRequest(now, outcome.value_or(Error{Errc::kTimeout,
                                                  "no answer within " + wholeSecondsText(timeout_)
                                                      + ": check the provisioner"}));
    } else if (open_.accepted && outcome && !outcome->ok()) {
        finishRequest(now, *outcome);
    }
    if (problem().empty() && demand.missing.empty()) open_.pause = kFirstPause;
    const bool changed = !open_.accepted || demand.scale != open_.requested;
    const bool retries = !problem().empty() && now >= open_.retryAt;
    if (!retries && !(changed && open_.failure.empty())) return std::nullopt;
    open_.requested = demand.scale;
    open_.accepted = false;
    open_.sentAt = now;
    return demand.scale;
}

void ProvisionOrders::finishRequest(Instant now, const Status& outcome)
{
    open_.sentAt.reset();
    open_.accepted = outcome.ok();
    open_.failure = outcome.ok() ? "" : "the provisioner failed: " + outcome.error().message;
    open_.retryAt = now + open_.pause;
    if (!problem().empty()) open_.pause = std::min(2 * open_.pause, kLongestPause);
}

std::string ProvisionOrders::lateness(Instant now) const
{
    const auto exceeds = [now](const Since& since, Nanos limit) {
        return std::ranges::any_of(since,
                                   [&](const auto& one) { return now - one.second >= limit; });
    };
    const Nanos limit = std::min(timeout_, kLateLeads * lead().value_or(timeout_) + kLateSlack);
    if (exceeds(open_.missing, limit))
        return "the provisioner is late: an ordered node has not joined within "
               + wholeSecondsText(limit)
               + ": check the logs of the provisioner and the new machine";
    if (exceeds(open_.lingering, timeout_))
        return "the provisioner is late: a released node still runs after "
               + wholeSecondsText(timeout_) + ": check the provisioner, or stop the machine";
    return {};
}

std::optional<Nanos> ProvisionOrders::delivered(Instant now, std::uint32_t ordinal)
{
    const auto order = open_.ordered.find(ordinal);
    if (order == open_.ordered.end()) return std::nullopt;
    leads_.push_back(now - order->second);
    open_.ordered.erase(order);
    ++leadsMeasured_;
    if (leads_.size() > kLeadsKept) leads_.pop_front();
    return leads_.back();
}

std::optional<Nanos> ProvisionOrders::lead() const
{
    if (leads_.empty()) return std::nullopt;
    std::vector<Nanos> sorted(leads_.begin(), leads_.end());
    std::ranges::sort(sorted);
    return sorted[sorted.size() / 2];
}

}  // namespace foreshard
