#pragma once
// The records of a partition's local copy: one for each message that it has written to the broker
// (../repair/FORMAT.md).
#include "engine/cluster/partition/log/fenced_log.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/scaling/loss_report.h"

namespace foreshard::partition_log {

// Borrows the bytes that it was decoded from.
struct TailRecord {
    BytesView inbox = {};  // empty: a message of the partition log
    ParcelNumber parcel = {};
    Piece piece = {};            // without an anchor; of a parcel, only index, count and bytes
    std::uint64_t position = 0;  // at which the entry was complete
    bool isAnchor = false;       // the entry is the first one, or has a snapshot

    bool isLast() const { return piece.index + 1 >= piece.count; }
};

Bytes encodeTailRecord(const TailRecord& record);
Result<TailRecord> decodeTailRecord(BytesView envelope);
// For the committed entry between two cursors. A claim is an empty entry.
Pieces recordsOfEntry(const Cursor& before, const Cursor& after, BytesView entry, bool hasSnapshot);

std::string tailJournal(const DataDirectory& data);
// Oldest first. Skips what is damaged, and may run while a worker appends.
Status scanTail(Disk& disk, const DataDirectory& data,
                const std::function<Status(const TailRecord&)>& visit);
// The logEndOf() after the newest entry; 0 without a copy. May run while a worker appends.
Result<std::uint64_t> tailEnd(Disk& disk, const DataDirectory& data);
// The same, and syncs the newest entries. REQUIRES: no worker appends.
Result<std::uint64_t> syncTail(Disk& disk, const DataDirectory& data);

}  // namespace foreshard::partition_log
