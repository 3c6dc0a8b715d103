#include "engine/dataflow/shuffle/parcel_order.h"

#include "engine/common/base/error_reason.h"
#include "engine/common/base/mutant.h"

namespace foreshard {
namespace {

// Whether one partition log can have produced both parcels.
bool isSameHistory(const ParcelReceipt& known, const ParcelStamp& stamp)
{
    const ParcelReceipt& next = stamp.receipt;
    if (known.number.claim == 0) return true;
    if (next.number.claim == known.number.claim) return next.owner == known.owner;
    if (next.number.claim < known.number.claim)
        return std::pair(next.epoch, next.startMs) <= std::pair(known.epoch, known.startMs)
               && next.batch <= known.batch;
    if (stamp.previous.claim == next.number.claim) return true;  // the first parcel decides
    auto last = stamp.lastBatches.find(known.owner);
    if (last == stamp.lastBatches.end()) last = stamp.lastBatches.find(0);
    return last != stamp.lastBatches.end() && last->second >= known.batch;
}

Error lostBatches(std::uint32_t sender)
{
    return Error{Errc::kCorrupt,
                 "partition " + std::to_string(sender)
+ " has resumed without batches whose rows it had sent: the broker has "
"lost acknowledged messages, and their local copy was unavailable",
ErrorReason::kBrokerLoss}.withAdvice("restore the broker's data: see docs/appendix/data-loss.md");
}

}  // namespace

Result<bool> ParcelOrder::admit(Parcel& parcel)
{
    if (parcel.sender >= receipts_.size()) return damagedParcel();
    ParcelReceipt& known = receipts_[parcel.sender];
    parcel.receiptBefore = known;
    if (const ParcelStamp& stamp = parcel.stamp; stamp.receipt.number.claim != 0) {
        if (!isSameHistory(known, stamp)) return lostBatches(parcel.sender);
        const bool isEarly = stamp.previous > known.number && !mutant(Mutant::kIgnoreParcelGap);
        if (isEarly) noteGap(parcel);
        if (isEarly || stamp.receipt.number <= known.number)
            Bytes().swap(parcel.payload);
        else
            known = stamp.receipt;
    }
    parcel.receiptAfter = known;
    parcel.before = limit(parcel.before);
    parcel.after = limit(parcel.after);
    const auto gap = gaps_.find(parcel.sender);
    return gap != gaps_.end() && known.number >= gap->second.last;
}

// A new owner repeats what its predecessor had not logged as sent, and no copy of that may exist.
// The newest claim therefore decides what is missing.
void ParcelOrder::noteGap(const Parcel& parcel)
{
    const Gap seen{parcel.before, parcel.stamp.receipt.number.claim, parcel.stamp.previous};
    Gap& gap = gaps_.try_emplace(parcel.sender, seen).first->second;
    if (seen.claim > gap.claim || (seen.claim == gap.claim && seen.last < gap.last))
        gap = {gap.from, seen.claim, seen.last};
}

InboxPosition ParcelOrder::limit(InboxPosition position) const
{
    for (const auto& [sender, gap] : gaps_)
        position = std::min(position, gap.from);
    return position;
}

std::vector<RepairRequest> ParcelOrder::missing(const std::string& inbox) const
{
    std::vector<RepairRequest> requests;
    requests.reserve(gaps_.size());
    for (const auto& [sender, gap] : gaps_)
        requests.push_back({sender, 0, false, inbox, receipts_[sender].number, gap.last});
    return requests;
}

bool ParcelOrder::hasStamps() const
{
    return std::ranges::any_of(receipts_, [](const auto& one) { return one.number.claim != 0; });
}

}  // namespace foreshard
