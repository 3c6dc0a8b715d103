#pragma once
// Where records come from: a file, standard input or the synthetic stream. A source numbers its
// records and says, with every batch, from where a later run would go on. One thread at a time uses
// it; it reads no clock and touches the disk through Disk alone.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/env/env.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/common/model/rows/record.h"
#include "engine/common/model/status/source_snapshot.h"
#include "engine/connectors/source/input_time.h"
#include "engine/connectors/source/source_fingerprint.h"

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

namespace foreshard {

class PushQueue;
struct SourceDoors;

// First bytes of the stored stream that openSource() wants as `prefix`.
inline constexpr std::size_t kResumePrefixBytes = 4096;

// What is stored of the stream in front of the position where a source is to go on.
struct StoredStream {
    Bytes prefix;     // its first bytes; of standard input and pipes
    Bytes lastBatch;  // its last bytes, as the boxes have them
    // The last record is a piece of a line over the record limit.
    bool insideLongLine = false;
    // openSource() compares it and sets it to the position; the caller adds what is read from
    // there. Of standard input the stored part is compared while it is skipped.
    SourceFingerprint fingerprint;
    bool readInThisRun = false;  // the fingerprint's whole blocks need not be compared again
};

// What a source may use beside the disk; all outlives it.
struct SourceHelp {
    PushQueue* pushed = nullptr;  // where zmq: takes what producers push
    // The fields of blocks of this size and more are left to ParsedBatch::readFields().
    std::size_t deferBytesMin = SIZE_MAX;
    std::optional<std::size_t> only = {};  // of several sources this one alone
    const SourceDoors* doors = nullptr;    // null: one file, by its position, and no broker
    // For any thread.
    std::function<WallMillis()> wallNow = [] { return WallMillis{0}; };
    TimeRules time = {};
};

class Source {
public:
    struct Batch {
        ParsedBatch parsed;
        SourcePosition after;  // counts whole records only: a source opened there goes on exactly
        bool end = false;      // nothing will ever follow
        SourceTiming due;
        std::optional<SourceSight> sight = {};  // about ten times a second, and at the end
        bool timesChecked = false;              // the edge need not apply a TimeCheck
        bool hasBacklog = false;                // more input waits, even if this batch is empty
        // By source. A single source sets only what its records and the fields above do not show.
        std::vector<InputTime> times = {};
        // By source: the highest stream time of other sources' rows in the stages that it feeds.
        // Empty: the rows' stream times include these limits.
        std::vector<std::int64_t> limitsMs = {};
        // The last record leaves a source transaction incomplete, so no round may end here.
        bool endsInTransaction = false;

        // Completes and returns `times`, except for what follows from the records.
        std::vector<InputTime> takeTimes();
    };

    virtual ~Source() = default;
    // What has arrived, from about `bytesMax` bytes of input; empty: nothing yet. Blocks no longer
    // than one disk read. After an error the source is of no more use. REQUIRES: bytesMax > 0,
    // `now` never goes backwards.
    virtual Result<Batch> read(std::size_t bytesMax, Instant now) = 0;
    // The boxes have everything in front of `position`, the `after` of one of its batches.
    virtual void durable(const SourcePosition& /*position*/) {}
    // For people: "csv:orders.csv".
    virtual std::string describe() const = 0;
    // Line of the row whose quoted field has not ended with its line: everything behind waits for
    // its end. 0: there is none.
    virtual std::uint64_t openRowLine() const = 0;
    // Can the same records be had again from an older position?
    virtual bool replayable() const = 0;
    // Does a later run compare the bytes of this source? False for a synthetic stream.
    virtual bool comparable() const = 0;
    // Standard input that does not begin like the stored stream, so that all of it counts as the
    // continuation. False until enough was read to know.
    virtual bool continues() const = 0;
};

// Opens schema.source at `resumeAt` (all 0: from its start).
//
// ratePerSecond: no more than this many records per second since the first read; 0: no such limit.
// A synth source has a rate of its own on top (see synth.h).
//
// finishAtEnd: at the end of a file, true: what has no line end is the last record, and the source
// ends; false: wait, the file may grow, and take that record once the file is abandoned (see
// WrittenFile). A line that was finished so and grows after all is a rejected record with
// finishAtEnd, and else kInvalid. Standard input always ends when it is closed.
//
// Files: all that was taken from the file is compared with what it holds now. kStale: it is
// another file, or was edited; kGap: it is shorter than the position. Where the file lies and what
// number it has does not matter: a copy with the same bytes is the same stream. While it is read,
// the bytes in front of each read are looked at again, so that a file that was cut, rewritten or
// edited there is kStale before anything is read from it; so is, when it is waited for, one whose
// path has led to another file for two seconds. A csv file's header is read again for its columns
// and is not emitted twice.
//
// Standard input cannot go back, so a later run looks at what it is given. If its first
// min(4096, resumeAt.byte) bytes equal those of `prefix`, it is the same stream sent again:
// resumeAt.byte bytes are skipped, compared with the fingerprint and the last batch (kStale when
// they differ, kGap when it ends before). If only its first line is that of `prefix` (a csv header,
// or 16 bytes at least; with or without byte order mark and carriage return), or all but that line,
// it is that stream edited: kStale, or kGap when it merely ends too early. Anything else is
// taken as the stream's continuation from its first byte; a csv continuation has no header line,
// its columns are those in `prefix`. kStale, too: `prefix` has not that many bytes.
//
// zmq: what producers push comes out of help.pushed; it goes on where the stored stream ends, and
// nothing is compared.
//
// Several sources: see merged_source.h. Files that are many, or rotate: file_set_source.h. Brokers:
// source_doors.h.
//
// stored: null when nothing is; otherwise it must outlive the source.
//
// kInvalid, kUnsupported: the URI, a field, the pattern, a parameter; kNotFound, kIo: from `disk`.
Result<std::unique_ptr<Source>> openSource(const StreamSchema& schema, Disk& disk,
                                           const SourcePosition& resumeAt, double ratePerSecond,
                                           StoredStream* stored, bool finishAtEnd,
                                           const SourceHelp& help = {});

}  // namespace foreshard
