#pragma once
// SinkFile is the durable end of a sink: the user's file of tagged rows, and beside it
// FILE.progress, which says now and then how far the file is durable and what it holds per shard.
// What lies behind that is read back from the rows themselves, so what the sink remembers is
// exactly as durable as what it wrote. Formats: FORMAT.md. Lives on the sink's strand.
// The rows of a plain file have no tags: they count only once the progress file names them, and a
// start cuts off the others.
//
// A full disk is waited for (env/durable_appender.h). After any other failure the file takes no
// more, and the progress file tells the next start to cut off what was not made durable.
#include "engine/common/env/durable_appender.h"
#include "engine/common/env/env.h"
#include "engine/common/model/rows/output.h"
#include "engine/connectors/sink/row_text.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace foreshard {

std::string sinkProgressPath(const std::string& path);
// Decodes a progress file; one of data format 1 gets the columns that it does not name.
Result<SinkProgress> parseSinkProgress(BytesView file);
// Of the last bytes before `position`, as the progress file keeps it.
Result<std::uint32_t> sinkTailCrc(const File& file, std::uint64_t position);

// The stream that the sink file at `path` belongs to; 0: none yet, or there is no such file.
Result<std::uint64_t> sinkStreamOf(Disk& disk, const std::string& path);

class SinkFile {
public:
    struct Options {
        std::string path;
        SinkFormat format = SinkFormat::kJsonl;
        std::uint64_t progressEveryBytes = 4U << 20U;  // bounds what a start has to read
        Formulas formulas = Formulas::kEscaped;
    };

    // Makes the file, or goes on with it: cuts a torn end off and finds what it holds. Refuses what
    // is not such a file (kInvalid), is in use (kBusy), was changed (kCorrupt) or lacks rows that
    // were confirmed (kGap). `onDurable` is called whenever more of it is durable.
    static Result<std::unique_ptr<SinkFile>> open(Env& env, Options options,
                                                  std::function<void()> onDurable,
                                                  std::function<void(const Error&)> onFailure);

    // The stream the file belongs to; 0: none yet.
    std::uint64_t stream() const { return progress_.stream; }
    // The columns of its rows, one a line; known with the stream.
    const std::string& columns() const { return progress_.columns; }
    // kNoSpace: nothing has changed, and it may be asked for again.
    Status bind(std::uint64_t stream, const std::string& columns);

    // The last frame of the shard that is in the file, durable or not; that is durable.
    FrameNo has(ShardId shard) const;
    FrameNo durable(ShardId shard) const;
    // Notes the epoch; false when a newer one was heard of already.
    bool admits(ShardId shard, Epoch epoch);

    // What waits is held in memory: callers bound bytesUnderWay().
    Formulas formulas() const { return options_.formulas; }
    // REQUIRES: each batch.n > has(batch.shard); `text` is their rowsText().
    void append(std::vector<OutputBatch> batches, Pieces text);
    // Writes the progress file when there is news; a write that fails leaves the old one, which
    // holds too. The error is one of stillThere().
    Status noteProgress();
    // Does the path still lead to the rows that were written since the progress was noted, and to
    // the last ones before? kCorrupt: somebody cut, renamed or replaced the file; it takes no more.
    Status stillThere();

    // Makes the file a hidden closed one (closed_files.h) and begins the next; then calls `done`.
    // REQUIRES: whole(), nothing is under way, and nothing is appended until then.
    void rotate(std::function<void()> done);
    std::uint64_t rotations() const { return progress_.rotations; }
    // When the file got its first row; 0: nobody has said. Kept with the next progress.
    WallMillis begunMs() const { return progress_.begunMs; }
    void setBegun(WallMillis ms) { progress_.begunMs = ms; }

    const std::string& path() const { return options_.path; }
    SinkFormat format() const { return options_.format; }
    std::uint64_t durableBytes() const { return durableBytes_; }
    // With `uncommitted`: also those of a plain file that its progress file does not name yet.
    std::uint64_t bytesUnderWay(bool uncommitted = false) const
    {
        const bool counts = uncommitted && isPlain(format());
        return underWayBytes_ + (counts ? durableBytes_ - progress_.bytes : 0);
    }
    std::uint64_t rows() const { return rows_; }
    // False after a start, while rows that were there before are written again.
    bool whole() const { return !redoing_; }
    // The disk was full when something was written last.
    bool full() const { return unbound_ || writer_.full(); }

private:
    struct Shard {
        Epoch epoch;
        FrameNo has = 0;
        FrameNo durable = 0;
        FrameNo found = 0;  // by the scan at the start, durable or not; plain: synced
    };

    SinkFile(Env& env, Options options);
    Status openFiles();
    Status makeNew(bool fileExists);
    Status checkKnownPart(std::uint64_t size) const;
    // What lies behind the progress: its whole batches, and what they hold per shard.
    Result<Bytes> readTail();
    Result<std::size_t> scan(BytesView text);
    // Writes the tail anew. What a killed process or a failed sync has left can be read and yet be
    // beyond any later sync, so it is not relied on.
    Status redo(Bytes tail);
    Status cutBack();
    SinkProgress progressAt(std::uint64_t bytes) const;
    Status writeProgress(std::uint64_t bytes, bool cut);
    Status note(const SinkProgress& progress);
    // `durable` says what that means for the rows in it.
    void write(Pieces text, std::function<void()> durable);
    // One progress file commits all rows of a plain file that were synced meanwhile.
    void commitSoon();
    void fail(const Error& error);

    Env& env_;
    Options options_;
    std::function<void()> onDurable_;
    std::function<void(const Error&)> onFailure_;
    Lifetime lifetime_;
    std::shared_ptr<void> lock_;
    std::unique_ptr<File> file_;  // to read what is durable
    SinkProgress progress_;       // as written last
    std::map<ShardId, Shard> shards_;
    std::uint64_t underWayBytes_ = 0;
    std::uint64_t durableBytes_ = 0;
    std::uint64_t rows_ = 0;
    std::uint32_t newCrc_ = 0;  // of the rows from progress_.bytes to durableBytes_
    bool redoing_ = false;      // the tail is in the progress file, and not yet durable here
    bool unbound_ = false;      // the progress file found no room
    bool failed_ = false;
    bool commitPosted_ = false;
    DurableAppender writer_{env_};
};

}  // namespace foreshard
