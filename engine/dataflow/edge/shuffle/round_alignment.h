#pragma once
// RoundAlignment holds back the parcels of a sender that has ended a round, until the readers of
// the shuffle have closed that round. See docs/internals/rounds.md. Pure.
#include "engine/dataflow/edge/stages/exchange_core.h"
#include "engine/dataflow/shuffle/shuffle_progress.h"

namespace foreshard {

// The default mark for a parcel without content.
SenderMark markOfParcel(const Parcel& parcel);
// Whether the parcel changes something for the readers after a round that they have not closed.
// `known`: the sender's mark before the parcel.
bool isOfLaterRound(const Parcel& parcel, std::uint64_t closed, const SenderMark& known);

class RoundAlignment {
public:
    // As receiveOutputs(), unless the parcel has to wait. `closed`: RoundCore::closedAfter().
    Status add(Parcel parcel, std::uint64_t closed, ShuffleProgress& progress,
               std::vector<StageOutput>& outputs);
    // Receives the parcels that no longer have to wait.
    Status resume(std::uint64_t closed, ShuffleProgress& progress,
                  std::vector<StageOutput>& outputs);

    bool canResume(std::uint64_t closed) const { return !held_.empty() && closed > heldAt_; }
    std::uint64_t heldBytes() const { return heldBytes_; }

private:
    bool mustWait(const Parcel& parcel, std::uint64_t closed, const SenderMark& known) const;
    void setPosition(ShuffleProgress& progress) const;

    std::vector<Parcel> held_;
    std::uint64_t heldBytes_ = 0;
    std::uint64_t heldAt_ = 0;  // the closed round then
    InboxPosition read_;
};

}  // namespace foreshard
