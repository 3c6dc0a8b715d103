#include "app/links/history_fetcher.h"

#include <utility>

namespace foreshard {

std::uint64_t HistoryFetcher::supersede()
{
    const std::lock_guard lock(mutex_);
    answer_.reset();
    return ++newest_;
}

void HistoryFetcher::request(std::function<Result<HistoryPeriod>()> read)
{
    strand_.post([this, number = supersede(), read = std::move(read)] {
        std::unique_lock lock(mutex_);
        if (number != newest_) return;
        lock.unlock();
        Result<HistoryPeriod> period = read();
        lock.lock();
        if (number != newest_) return;
        answer_.emplace(std::move(period));
        lock.unlock();
        wake_();
    });
}

std::optional<Result<HistoryPeriod>> HistoryFetcher::take()
{
    const std::lock_guard lock(mutex_);
    return std::exchange(answer_, std::nullopt);
}

void HistoryFetcher::stop()
{
    supersede();
    strand_.stop();
}

}  // namespace foreshard
