#pragma once
// SourceLane is one of several interleaved sources. It keeps what the edge keeps for a single
// source: the position, the fingerprint, the beginning of a pipe, and the event time.
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/source/row_origins.h"
#include "engine/connectors/source/source_cursors.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/time_check.h"

namespace foreshard {

class SourceLane {
public:
    SourceLane(Disk& disk, std::size_t index) : disk_(disk), index_(index) {}
    // The lane must not move afterwards. Errors as openSource().
    Status open(const SourceRequest& request, const SourceCursor& at);

    // The records have their source, and stream times of at most `heldBackAtMs`.
    Result<ParsedBatch> read(std::size_t bytesMax, Instant now, WallMillis wallMs,
                             std::int64_t heldBackAtMs);
    // Of the records that read() has just returned.
    const RowOrigins& origins() const { return origins_; }
    // The lane is not read for now, which does not make it idle.
    void pause() { time_.caughtUp = false; }

    Source& source() const { return *source_; }
    SourceKind kind() const { return kind_; }
    const SourceCursor& cursor() const { return at_; }
    const SourceSight& sight() const { return sight_; }
    bool hasEnded() const { return time_.ended; }
    bool hasBacklog() const { return backlog_; }
    bool endsInTransaction() const { return isInTransaction(at_.position.cursor); }
    bool isTimed() const { return timed_; }
    std::int64_t timeMs() const { return at_.position.streamTimeMs; }
    bool holdsTime() const { return timed_ && (keepOpen_ || !time_.ended); }
    std::size_t index() const { return index_; }
    // Reports each read with rows once.
    InputTime takeTime();

private:
    Status loadPrefix();
    void noteLoading(bool hasNewSight);
    Status fingerprint(Source::Batch& batch);
    void findOrigins(const Source::Batch& batch);
    void advanceTime(RecordColumns& records, std::int64_t heldBackAtMs);

    Disk& disk_;
    std::size_t index_;
    NamedSource named_;
    SourceKind kind_ = SourceKind::kFile;
    std::string prefixPath_;  // empty: there is no data directory
    StoredStream stored_;
    std::unique_ptr<Source> source_;
    SourceCursor at_;
    TimeCheck check_;
    RowOrigins origins_;
    SourceSight sight_;
    InputTime time_;
    std::uint64_t firstEnd_ = 0;  // the sum over all parts; 0: unknown
    bool isLoaded_ = false;
    bool timed_ = false;
    bool backlog_ = false;
    bool keepOpen_ = false;
};

}  // namespace foreshard
