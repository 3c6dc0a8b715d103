#pragma once
// A parcel is what one partition sends to another in one append. It may take several messages, and
// is received whole or not at all. FORMAT.md gives the bytes. Pure.
#include "engine/common/env/broker_log.h"
#include "engine/dataflow/shuffle/parcel_stamp.h"

#include <map>

namespace foreshard {

struct ParcelLabel {
    std::uint64_t job = 0;  // a hash of what all partitions must agree on
    std::uint32_t sender = 0;
    std::uint64_t writer = 0;   // random for each start of the sender
    std::uint64_t attempt = 0;  // rises with each append of the writer
    bool isStamped = false;     // the payload ends with a ParcelStamp
};

// Where a reader resumes.
struct InboxPosition {
    std::uint64_t next = 0;
    std::uint32_t previousCrc = 0;  // of the message before; tells a recreated inbox apart
    friend auto operator<=>(const InboxPosition&, const InboxPosition&) = default;
};

struct Parcel {
    std::uint32_t sender = 0;
    Bytes payload;         // empty: the parcel only advances the position
    InboxPosition before;  // a reader that resumes here gets this parcel and all later ones
    InboxPosition after;   // here, all later ones, and possibly some earlier ones again
    std::size_t sentBytes = 0;
    ParcelStamp stamp = {};            // all zero if the sender writes none
    ParcelReceipt receiptBefore = {};  // to store with `before` and `after`
    ParcelReceipt receiptAfter = {};
};

std::vector<Bytes> encodeParcel(const ParcelLabel& label, BytesView payload);
// The same message from another writer. kCorrupt.
Result<Bytes> relabelParcel(BytesView message, std::uint64_t writer, std::uint64_t attempt);
// A parcel whose messages lie further apart is dropped by the reader and repeated by the writer.
// Otherwise a writer that died in an append would keep the inbox from being trimmed.
constexpr std::uint64_t parcelSpanMax(std::uint64_t messages) { return 512 * messages; }
Error damagedParcel();

class ParcelAssembler {
public:
    ParcelAssembler(std::uint64_t job, InboxPosition from) : job_(job), at_(from) {}

    // Takes the inbox's next message. kCorrupt; kUnsupported for another version or job.
    Result<std::optional<Parcel>> add(BytesView message);
    std::uint64_t next() const { return at_.next; }
    void seek(InboxPosition position) { *this = {job_, position}; }
    // Whether this is the message before next().
    bool follows(BytesView message) const;

private:
    struct Incomplete {
        InboxPosition first;
        std::uint64_t attempt = 0;
        std::uint32_t messages = 0;
        std::uint32_t received = 0;
        Bytes payload = {};
    };

    InboxPosition resumePosition() const;

    std::uint64_t job_;
    InboxPosition at_;
    std::map<std::pair<std::uint32_t, std::uint64_t>, Incomplete> incomplete_;  // by writer
};

}  // namespace foreshard
