#include "engine/dataflow/delivery/producer_core.h"

#include <utility>

namespace foreshard {

bool ProducerCore::add(BytesView record)
{
    if (open_.empty()) open_.reserve(kChunkBytes);
    const std::size_t before = open_.size();
    open_ += record;
    if (record.empty() || record.back() != '\n') open_ += '\n';
    bytes_ += open_.size() - before;
    ++openRecords_;
    ++added_;
    if (open_.size() < kChunkBytes) return false;
    flush();
    return true;
}

void ProducerCore::flush()
{
    if (open_.empty()) return;
    chunks_.push_back({std::exchange(open_, {}), std::exchange(openRecords_, 0)});
}

std::optional<Produce> ProducerCore::next(Instant now)
{
    if (window_.goBackIfSilent(now)) credit_ = 0;
    if (left_ || (window_.itemsInFlight() > 0 && window_.bytesInFlight() >= credit_))
        return std::nullopt;
    const std::uint64_t oldest = window_.confirmed() + 1;
    const std::uint64_t n = window_.sentUpTo() + 1;
    if (refusal_ || !window_.open() || n - oldest >= chunks_.size()) return std::nullopt;
    const Bytes& lines = chunks_[static_cast<std::size_t>(n - oldest)].lines;
    window_.sent(n, lines.size(), now);
    return Produce{id_, n, oldest, lines};
}

Produce ProducerCore::farewell()
{
    left_ = true;
    return {id_, 0, 0, {}};
}

bool ProducerCore::heard(const Produced& produced, Instant now)
{
    if (produced.producer != id_ || produced.n > window_.newestEverSent()) return false;
    if (produced.failure) {
        if (!refusal_) refusal_ = produced.failure;
        return true;
    }
    credit_ = produced.credit;
    const std::uint64_t before = window_.confirmed();
    if (!window_.confirm(produced.n, now)) return true;
    for (std::uint64_t n = before; n < produced.n; ++n) {
        bytes_ -= chunks_.front().lines.size();
        durable_ += chunks_.front().records;
        chunks_.pop_front();
    }
    return true;
}

}  // namespace foreshard
