#include "app/console/clusters/status_poller.h"

#include "app/console/clusters/connection_test.h"

namespace foreshard {
namespace {

constexpr Nanos kPollPatience = 2s;  // the console waits this long for a test when it quits
constexpr Nanos kPollInterval = 5s;
constexpr Nanos kRefusedPollInterval = 30s;  // the engine logs each refused key

bool isRunning(const std::future<StatusPoller::Outcome>& test)
{
    return test.valid() && test.wait_for(0s) != std::future_status::ready;
}

}  // namespace

StatusPoller::Outcome StatusPoller::poll(const ui::SavedCluster& resolved)
{
    std::erase_if(polled_, [](const auto& one) {
        return one.second.expiry.hasExpired() && !isRunning(one.second.test);
    });
    Polled& polled = polled_[resolved.where + u'\n' + resolved.keys];
    polled.expiry.setRemainingTime(kPollInterval);
    if (isRunning(polled.test)) return polled.outcome;
    if (polled.test.valid()) {
        polled.outcome = polled.test.get();
        const bool refused = !polled.outcome->ok() && polled.outcome->error().code == Errc::kTimeout
                             && resolved.where.startsWith(u"tcp:");
        polled.next.setRemainingTime(refused ? kRefusedPollInterval : kPollInterval);
    } else if (polled.next.hasExpired()) {
        polled.test = std::async(std::launch::async, [resolved] {
            return std::make_shared<const Result<ClusterSnapshot>>(
                testConnection(resolved, kPollPatience));
        });
    }
    return polled.outcome;
}

}  // namespace foreshard
