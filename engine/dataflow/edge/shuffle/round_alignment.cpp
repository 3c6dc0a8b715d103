#include "engine/dataflow/edge/shuffle/round_alignment.h"

#include "engine/dataflow/edge/shuffle/stage_sender.h"

#include <algorithm>

namespace foreshard {

SenderMark markOfParcel(const Parcel& parcel)
{
    NumberReader in(parcel.payload);
    const SenderMark mark = SenderMark::read(in);
    return in.ok() ? mark : SenderMark{};
}

bool isOfLaterRound(const Parcel& parcel, std::uint64_t closed, const SenderMark& known)
{
    if (known.round.ended <= closed || parcel.payload.empty()) return false;
    NumberReader in(parcel.payload);
    const SenderMark mark = SenderMark::read(in);
    return !in.rest().empty() || mark.watermarkMs > known.watermarkMs
           || mark.round.ended > known.round.ended || (mark.ended && !known.ended);
}

// A held parcel keeps the topic from being trimmed, for which another sender may be waiting. So a
// parcel that changes nothing for the readers passes.
bool RoundAlignment::mustWait(const Parcel& parcel, std::uint64_t closed,
                              const SenderMark& known) const
{
    return std::ranges::find(held_, parcel.sender, &Parcel::sender) != held_.end()
           || isOfLaterRound(parcel, closed, known);
}

Status RoundAlignment::add(Parcel parcel, std::uint64_t closed, ShuffleProgress& progress,
                           std::vector<StageOutput>& outputs)
{
    read_ = parcel.after;
    if (mustWait(parcel, closed, progress.senders.at(parcel.sender).mark)) {
        if (held_.empty()) heldAt_ = closed;
        heldBytes_ += parcel.payload.size() + sizeof parcel;
        held_.push_back(std::move(parcel));
    } else {
        FS_TRY_STATUS(receiveOutputs(parcel, progress, outputs));
    }
    setPosition(progress);
    return {};
}

Status RoundAlignment::resume(std::uint64_t closed, ShuffleProgress& progress,
                              std::vector<StageOutput>& outputs)
{
    if (!canResume(closed)) return {};
    const InboxPosition read = read_;
    heldBytes_ = 0;
    for (Parcel& parcel : std::exchange(held_, {}))
        FS_TRY_STATUS(add(std::move(parcel), closed, progress, outputs));
    read_ = read;
    setPosition(progress);
    return {};
}

void RoundAlignment::setPosition(ShuffleProgress& progress) const
{
    progress.inbox = read_;
    for (const Parcel& parcel : held_)
        progress.inbox = std::min(progress.inbox, parcel.before);
}

}  // namespace foreshard
