#pragma once
// ParcelOrder passes each sender's stamped parcels once and without gaps, whatever the inbox has
// lost or repeated. Parcels after a gap stay in the inbox and are read again. Pure.
#include "engine/dataflow/shuffle/parcel.h"

namespace foreshard {

class ParcelOrder {
public:
    // One receipt for each sender.
    explicit ParcelOrder(std::vector<ParcelReceipt> receipts) : receipts_(std::move(receipts)) {}

    // Sets the parcel's receipts, empties a repeated or early parcel, and moves its positions back
    // to the first early one. True: a gap has closed, so read again from `parcel.after`.
    // kCorrupt: the sender has lost batches whose rows were received.
    Result<bool> admit(Parcel& parcel);
    // For a reader that starts again.
    void forgetGaps() { gaps_.clear(); }
    // The earlier of `position` and the first early parcel.
    InboxPosition limit(InboxPosition position) const;
    std::vector<RepairRequest> missing(const std::string& inbox) const;
    bool hasStamps() const;

private:
    struct Gap {
        InboxPosition from;
        std::uint64_t claim = 0;  // the newest among the early parcels
        ParcelNumber last;        // that is missing
    };

    void noteGap(const Parcel& parcel);

    std::vector<ParcelReceipt> receipts_;
    std::map<std::uint32_t, Gap> gaps_;  // by sender
};

}  // namespace foreshard
