#pragma once
// TableReader reads the source tables of a SQL job from their beginning, with the engine's own
// sources. It commits no position and leaves nothing on a server. One thread at a time.
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/connectors/source/source_doors.h"
#include "engine/connectors/source/time_check.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/server/sql/sql_job.h"

#include <QElapsedTimer>
#include <QTemporaryDir>

namespace foreshard {

// A time that the engine takes for a mistake, however long the watermark's delay is.
bool isFarFuture(std::int64_t ms, std::int64_t latestMs);

class TableReader {
public:
    struct Block {
        ParsedBatch parsed;                 // owns the texts of the rows
        std::vector<sql::RowBatch> tables;  // their watermarks are the stream times
    };
    struct Disorder {
        std::int64_t streamMs = kNoTime;
        std::int64_t worstMs = 0;
    };
    struct Progress {
        bool ended = false;
        bool caughtUp = false;
        std::string waitingFor = {};
        std::uint64_t rejected = 0;
        bool hasFutureRejects = false;
        std::string firstReject = {};
        std::vector<Disorder> disorder = {};  // by table
    };

    // `follows`: the sources do not end. kUnsupported: reading would consume the rows.
    static Result<std::unique_ptr<TableReader>> open(const SqlJob& job, bool follows);

    // Waits a few milliseconds if nothing has arrived.
    Result<Block> read();
    const Progress& progress() const { return progress_; }

private:
    Status start(const SqlJob& job, bool follows);
    void noteBatch(const Source::Batch& batch);
    void noteRejects(const RecordColumns& records);

    QTemporaryDir folder_;
    StreamSchema schema_;
    PosixDisk disk_;
    SourceDoors doors_;
    sql::SourceRows typing_;
    TimeCheck times_;
    std::unique_ptr<Source> source_;
    std::map<std::size_t, Bytes> headers_;
    QElapsedTimer clock_;
    Progress progress_;
};

}  // namespace foreshard
