#include "engine/dataflow/edge/shuffle/own_rows.h"

#include "engine/common/base/mutant.h"
#include "engine/dataflow/edge/shuffle/round_alignment.h"
#include "engine/dataflow/edge/shuffle/stage_sender.h"

#include <algorithm>
#include <iterator>

namespace foreshard {

void OwnRows::add(Bytes payload, bool hasRows)
{
    bytes_ += payload.size();
    waiting_.push_back({partition_, std::move(payload), {}, {}});
    if (hasRows) lastWithRows_ = received_ + waiting_.size();
}

bool OwnRows::canReceive(std::uint64_t closed, const ShuffleProgress& progress) const
{
    return !isEmpty()
           && !isOfLaterRound(waiting_.front(), closed, progress.senders.at(partition_).mark);
}

Status OwnRows::receive(std::uint64_t closed, ShuffleProgress& progress,
                        std::vector<StageOutput>& outputs)
{
    for (; canReceive(closed, progress); waiting_.pop_front()) {
        Parcel& parcel = waiting_.front();
        parcel.after = progress.inbox;
        parcel.receiptAfter = progress.senders[partition_].receipt;
        FS_TRY_STATUS(receiveOutputs(parcel, progress, outputs));
        bytes_ -= parcel.payload.size();
        ++received_;
    }
    return {};
}

void OwnRows::noteSent(std::vector<StageOutput> outputs)
{
    if (!outputs.empty()) sent_.push_back({lastWithRows_, std::move(outputs)});
}

std::vector<StageOutput> OwnRows::takeStored()
{
    std::vector<StageOutput> stored;
    for (; !sent_.empty(); sent_.pop_front()) {
        if (sent_.front().parcels > logged_ && !mutant(Mutant::kConfirmOwnRowsEarly)) break;
        std::ranges::move(sent_.front().outputs, std::back_inserter(stored));
    }
    return stored;
}

}  // namespace foreshard
