#pragma once
// What the edge says of its source: a part of the cluster snapshot.
#include "engine/common/model/rows/record.h"
#include "engine/common/model/status/status_codes.h"
#include "engine/common/model/job/table_time.h"

#include <cstdint>
#include <string>
#include <vector>

namespace foreshard {

// One file, partition, stream or producer.
struct SourcePart {
    std::string name;
    std::uint64_t position = 0;  // of what is read next
    std::uint64_t end = 0;       // behind the newest that is known to be there; at least `position`
    std::string state = {};      // a word or two: "reading", "at its end", "rotated"
    bool skipped = false;        // a duplicate of other input; `state` has the reason
};

// One partition's part in the shuffle (docs/internals/shuffle.md).
struct ShuffleSight {
    // Since the job began. No row is between partitions if their sums over all partitions are
    // equal.
    std::uint64_t rowsSent = 0;
    std::uint64_t rowsReceived = 0;
    std::uint64_t bytesSent = 0;  // compressed, since this start
    bool busy = false;            // rows or watermarks are still to be sent or applied here
    std::uint32_t slowest = 0;    // 1 + the partition that holds event time back; 0: none
    friend bool operator==(const ShuffleSight&, const ShuffleSight&) = default;
};

// Where a source stands, as only the source knows.
struct SourceSight {
    static constexpr std::size_t kPartsMax = 256;

    std::vector<SourcePart> parts;  // the edge keeps the kPartsMax that lag most
    std::string unit;               // of positions and lag: "bytes", "messages", "chunks"
    std::string waitingFor;         // trouble that may pass, as a sentence; empty: there is none
    std::uint64_t partCount = 0;    // set by the edge, of all parts
    std::uint64_t lag = 0;          // likewise
    ShuffleSight shuffle = {};
    std::vector<TableTime> times = {};  // by source; empty if the job does not use event time
    std::uint64_t retainedBytes = 0;    // of WAL that databases keep for replication slots
    std::int64_t expiresMs = 0;         // when the broker may delete unread input; 0: unknown
};

struct RejectSample {
    Offset offset = 0;
    std::uint64_t line = 0;
    RejectReason reason = RejectReason::kNone;
    std::string part;  // whose line it is; empty: the only one's
    std::string text;  // its beginning, or in SQL the value that does not fit its column; escaped
};

struct RejectNote {
    std::uint64_t line = 0;  // 0: none
    RejectReason reason = RejectReason::kNone;
};

// A gap in a copy of the buffer boxes, and what was done about it.
struct ReplicaNews {
    std::uint64_t seq = 0;  // 1, 2, 3... of this edge
    std::string text;
};

// One source table of a SQL job. Its counts survive a restart.
struct TableSnapshot {
    std::string name = {};
    std::string address = {};  // without secrets
    std::uint64_t accepted = 0;
    std::uint64_t filtered = 0;  // records that are not rows of this table
    std::uint64_t rejected = 0;
    double recordsPerSecond = 0;
    std::string timeColumn = {};
    std::int64_t delayMs = 0;  // of its watermark
    std::int64_t idleMs = 0;   // 0: event time stands still while the input is quiet
    std::uint64_t settled = 0;  // records of any kind whose results this partition has released
    friend bool operator==(const TableSnapshot&, const TableSnapshot&) = default;
};

// All counts are since this start.
struct SourceSnapshot {
    std::string uri;
    std::uint64_t bytesIn = 0;
    std::uint64_t recordsIn = 0;  // data records made durable
    std::uint64_t recordsRejected = 0;
    std::uint64_t bytesInvalidUtf8 = 0;  // records with invalid UTF-8 outside the key
    Offset nextOffset = 0;
    Offset startOffset = 0;  // where this start began to read
    bool end = false;
    std::string lastReject;  // "line 17: value is not a number"
    std::string problem;     // why reading has stopped, when it has
    ProblemCode problemCode = ProblemCode::kUnknown;
    std::string note;                            // what was made of it, when that is not plain
    std::vector<std::uint64_t> rejectsByReason;  // by RejectReason; shorter: the rest is 0
    std::uint64_t rejectedLines = 0;             // a row may have several
    std::uint64_t blankLines = 0;
    std::uint64_t timesUnreadable = 0;  // records that count, with an unknown time
    RejectNote firstReject;
    RejectNote newestReject;
    std::uint64_t recordsFiltered = 0;    // left out by --where
    std::int64_t streamTimeMs = kNoTime;  // where an operator goes by event time
    SourceSight sight;
    std::vector<RejectSample> rejectSamples;  // the first and the newest of each reason, by offset
    // What it means that a record is acknowledged, in words; empty: the boxes have one copy.
    std::string acknowledgement;
    std::vector<ReplicaNews> replicaNews;  // the newest few
    std::string instructionSet;            // of the vector scan: "AVX2"
    std::uint64_t slowRows = 0;            // parsed one at a time, outside the vector path
    std::int64_t blockedNanos = 0;         // for which backpressure has paused reading
    std::vector<TableSnapshot> tables = {};
};

}  // namespace foreshard
