#pragma once
// A folder of numbered segment files that hold envelopes (wire/envelope.h) one after another. It is
// the one durable form in the project: buffer boxes, checkpoints and the control
// log are journals with different records. It knows nothing of what a record means.
//
// Lives on one strand. Appends are asynchronous and complete in order within a segment; everything
// else is synchronous and meant for start-up, replay and tools. See FORMAT.md.
//
// A full disk is waited for, and any other failure ends the journal (env/durable_appender.h): the
// owner stops with the reason, and the next start reads what is really there.
#include "engine/common/env/durable_appender.h"
#include "engine/common/env/env.h"
#include "engine/storage/journal/segment_reader.h"
#include "engine/storage/journal/segment_tail.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

namespace foreshard {

class Journal {
public:
    struct Options {
        std::string directory;
        std::uint64_t segmentBytesMax = 64ULL << 20U;
        // Begins a new segment and neither reads nor cuts the old ones: for records that count only
        // once they are listed elsewhere.
        bool fresh = false;
        // An append is answered once it is written, and synced no more often than this; 0: once it
        // is durable. A failure of the machine then costs what was not synced.
        Nanos syncEvery{0};
    };

    // Opens or creates the folder, visits every record of every segment for which `wanted` is true
    // (the last one always), and cuts a torn tail off the last segment. Afterwards everything that
    // was visited is durable. kGap names a segment that is missing between others.
    static Result<std::unique_ptr<Journal>> open(
        Env& env, Options options, const RecordVisitor& visit,
        const std::function<bool(std::uint64_t)>& wanted = {});

    // Appends whole envelopes as one write; `done` runs on the strand once they are durable.
    // Returns where their first byte will be. Starts a new segment when the current one is full;
    // its file appears only when the one before is durable, so a crash can tear none but the last.
    // On a full disk `done` just comes late. After any other failure every later append fails with
    // the same error. Appends that wait are kept in memory: callers bound how much they have under
    // way.
    Result<JournalPosition> append(Pieces envelopes, File::Done done);
    Result<JournalPosition> append(Bytes envelopes, File::Done done)
    {
        return append(Pieces{SharedBytes(std::move(envelopes))}, std::move(done));
    }
    // Continues the previous append, in its segment and without a mark. REQUIRES: Options::fresh.
    Status appendMore(Pieces envelopes, File::Done done);
    // Buffer boxes: every batch up to `batch` is durable in all boxes. The next marks repeat the
    // number, so a reader that finds one knows that none of those batches may be missing.
    void setDurableBatch(std::uint64_t batch) { durableBatch_ = batch; }
    // The highest durable batch that a mark of the last segment named when open() read it.
    std::uint64_t foundDurableBatch() const { return foundDurableBatch_; }
    // The next append starts a new segment.
    void rotate() { rotateNext_ = true; }
    // The whole envelope at `at`, checked. Its segment stays open until filesThere(): whoever
    // replays comes back for the next one.
    Result<Bytes> read(JournalPosition at, std::uint64_t bytes);
    Result<Bytes> readBytes(JournalPosition at, std::uint64_t bytes);  // unchecked
    // Cuts everything from `at` on, in all segments. REQUIRES: no append under way.
    Status cut(JournalPosition at);
    // Removes whole segments with a number below `segment`; never the current one.
    Status removeBefore(std::uint64_t segment);
    Status remove(std::uint64_t segment);

    // kCorrupt names a segment that somebody has removed, moved or cut since it was written. Cheap
    // enough for once a second.
    Status filesThere();

    const std::string& directory() const { return options_.directory; }
    std::uint64_t currentSegment() const { return current_; }
    const std::map<std::uint64_t, std::uint64_t>& segmentBytes() const { return bytes_; }
    std::uint64_t totalBytes() const;
    // The disk is full and appends wait for room.
    bool waiting() const { return writer_.waiting(); }
    std::string pathOf(std::uint64_t n) const { return segmentPath(options_.directory, n); }

private:
    Journal(Env& env, Options options);
    Status beginFirst(std::uint64_t segment);
    Status openLast(const SegmentFile& segment, const ScanEnd& end);
    // Appends go to a new segment, whose file is made when the one before is durable.
    Status beginSegment(std::uint64_t segment);
    Status createFile();
    // The file of current_.
    void adoptFile(std::unique_ptr<File> file, std::uint64_t salt);
    void write(Pieces envelopes, File::Done done);
    Bytes markFor(const Pieces& envelopes);
    void proveSoon();
    void proveNow();

    Env& env_;
    Options options_;
    std::map<std::uint64_t, std::uint64_t> bytes_;  // segment -> bytes appended, durable or not
    std::uint64_t current_ = 0;
    bool rotateNext_ = false;
    std::uint64_t fileSegment_ = 0;  // whose file is open; current_ unless that has none yet
    SegmentTail tail_;               // of that file
    std::uint64_t sends_ = 0;        // appends handed to any file so far
    std::uint64_t sendsSeen_ = 0;    // sends_ when the wait for quiet began
    bool proveScheduled_ = false;
    std::uint64_t durableBatch_ = 0;
    std::uint64_t foundDurableBatch_ = 0;
    OpenSegment reading_;
    DurableAppender writer_;
    Lifetime lifetime_;
};

}  // namespace foreshard
