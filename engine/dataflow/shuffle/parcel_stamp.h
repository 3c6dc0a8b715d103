#pragma once
// A stamp places a parcel in its sender's history, so that a receiver notices lost parcels and a
// sender that has lost batches. FORMAT.md gives the bytes. Pure.
#include "engine/common/model/scaling/loss_report.h"
#include "engine/common/wire/little_endian.h"

#include <map>

namespace foreshard {

void appendParcelNumber(Bytes& out, ParcelNumber number);
ParcelNumber takeParcelNumber(NumberReader& in);

// What a receiver remembers of a sender's newest parcel.
struct ParcelReceipt {
    ParcelNumber number = {};
    std::uint64_t epoch = 0;
    std::uint64_t batch = 0;  // the parcel derives from no later batch
    std::uint32_t owner = 0;  // the low bits of the claim's random id
    // Orders the owners of one epoch. Claim numbers cannot, because a shortened log reuses them.
    std::uint64_t startMs = 0;

    void write(Bytes& out) const;
    static ParcelReceipt read(NumberReader& in);
};

struct ParcelStamp {
    ParcelReceipt receipt = {};
    ParcelNumber previous = {};  // the receiver needs that parcel first; a probe names itself
    // In the first parcel of a claim: the last batch of recent owners. Owner 0 stands for all
    // earlier ones.
    std::map<std::uint32_t, std::uint64_t> lastBatches = {};

    void appendTo(Bytes& payload) const;
    // Removes the stamp from the payload. False: the stamp is invalid.
    bool takeFrom(Bytes& payload);
};

// The worker's copy of the parcels that it sends. Any thread may call.
class ParcelCopy {
public:
    virtual ~ParcelCopy() = default;
    // Without a count and a previous parcel.
    virtual ParcelStamp stamp(bool isFirst) const = 0;
    // The messages are durable before any batch that is published later.
    virtual void keep(const std::string& inbox, ParcelNumber number,
                      const std::vector<Bytes>& messages) = 0;
    // Replaces the earlier requests for this inbox.
    virtual void request(const std::string& inbox, std::vector<RepairRequest> requests) = 0;
};

}  // namespace foreshard
