#include "app/console/jobs/sql_preview.h"

#include "app/links/result_rows.h"
#include "engine/common/env/real/posix_disk.h"
#include "engine/common/env/real/posix_file_tree.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/job/directory/format_detection.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/pipeline/steps/source_rows.h"
#include "engine/query/pipeline/table/output_rows.h"

#include <QDateTime>
#include <QElapsedTimer>
#include <QTemporaryDir>

#include <thread>

namespace foreshard {
namespace {

constexpr std::size_t kPreviewRows = 1000;  // of each table and output
constexpr std::size_t kPreviewBlockBytes = 32U << 10U;
constexpr std::uint64_t kPreviewRecordsMax = 100'000;  // scanned for the rows of a sparse table
constexpr std::uint64_t kPreviewResultsMax = 100'000;
// A join can multiply rows, so the size of the results is checked after few records.
constexpr std::uint64_t kPreviewStepRecords = 8;
constexpr qint64 kPreviewPatienceMs = 8000;

WallMillis previewClock() { return QDateTime::currentMSecsSinceEpoch(); }

ui::ResultRows previewRowsOf(const sql::Output& output, const sql::RowBatch& rows)
{
    ui::ResultRows shown;
    for (const sql::Field& field : output.columns)
        shown.headers.push_back(field.name);
    shown.kinds.resize(shown.headers.size());
    shown.all = shown.fitting = rows.size();
    ByteArena texts;
    std::vector<Cell> cells(shown.headers.size());
    for (std::size_t row = 0; row < std::min(rows.size(), kPreviewRows); ++row) {
        for (std::size_t i = 0; i < cells.size(); ++i)
            cells[i] = sql::cellOf(rows.columns[i], row, texts);
        addResultRow(cells, shown);
    }
    return shown;
}

class PreviewFeeder {
public:
    PreviewFeeder(const sql::Plan& plan, sql::SourceRows typing, sql::LocalRun& run,
                  ui::SqlTrial& trial)
        : plan_(plan),
          typing_(std::move(typing)),
          run_(run),
          trial_(trial),
          taken_(plan.sources.size())
    {
        clock_.start();
    }

    Status feedFrom(Source& source)
    {
        std::string trouble = "the server did not answer: check its address";
        while (!isDone()) {
            FS_TRY(Source::Batch batch,
                   source.read(kPreviewBlockBytes, Instant{} + Nanos{clock_.nsecsElapsed()}));
            FS_TRY_STATUS(feedBlock(batch.parsed));
            if (batch.end) return {};
            if (batch.sight && !batch.sight->waitingFor.empty()) trouble = batch.sight->waitingFor;
            if (batch.parsed.records.empty()) std::this_thread::sleep_for(5ms);
        }
        return records_ > 0 ? Status() : Error{Errc::kUnavailable, trouble};
    }

private:
    bool isDone() const
    {
        std::uint64_t results = run_.entries();
        for (std::size_t i = 0; i < plan_.outputs.size(); ++i)
            results += run_.changes(i).size();
        return std::ranges::min(taken_) >= kPreviewRows || trial_.rejected >= kPreviewRows
               || records_ >= kPreviewRecordsMax || results >= kPreviewResultsMax
               || clock_.hasExpired(kPreviewPatienceMs);
    }

    Status feedBlock(ParsedBatch& block)
    {
        block.readFields();
        const std::vector<sql::RowBatch> tables = typing_.read(block);
        for (std::size_t first = 0; first < block.records.size() && !isDone();
             first += kPreviewStepRecords) {
            const std::size_t end = std::min(first + kPreviewStepRecords, block.records.size());
            for (std::size_t i = first; i < end; ++i)
                noteRecord(block.records[i]);
            FS_TRY_STATUS(
                feedRows(tables, block.records[first].offset, block.records[end - 1].offset));
        }
        return {};
    }

    void noteRecord(const RecordView& record)
    {
        ++records_;
        if (record.kind == RecordKind::kHeader) headers_[record.source] = record.raw;
        if (!isFault(record.reason) || trial_.rejected++ > 0) return;
        trial_.firstReject = typing_.explain(record, headers_[record.source]);
        if (trial_.firstReject.empty()) trial_.firstReject = rejectReasonText(record.reason);
    }

    Status feedRows(const std::vector<sql::RowBatch>& tables, Offset first, Offset last)
    {
        bool hasRows = false;
        std::vector<sql::RowBatch> parts;
        for (std::size_t i = 0; i < tables.size(); ++i) {
            const std::vector<std::uint64_t>& origins = tables[i].origins;
            const std::optional<sql::ChangeRules>& rules = plan_.sources[i].rules;
            const bool hasChanges = rules && rules->buckets > 0;
            std::vector<std::uint32_t> rows;
            for (auto at = std::ranges::lower_bound(origins, first);
                 at != origins.end() && *at <= last; ++at) {
                // The two rows of an update stay together.
                if (taken_[i] >= kPreviewRows && (rows.empty() || *at != origins[rows.back()]))
                    break;
                rows.push_back(static_cast<std::uint32_t>(at - origins.begin()));
                if (hasChanges && sql::changeAt(tables[i], rows.back()).isForTable()) continue;
                ++taken_[i];
                ++trial_.rowsRead;
            }
            hasRows = hasRows || !rows.empty();
            parts.push_back(tables[i].select(rows));
        }
        return !hasRows ? Status() : run_.feed(std::move(parts), previewClock());
    }

    const sql::Plan& plan_;
    sql::SourceRows typing_;
    sql::LocalRun& run_;
    ui::SqlTrial& trial_;
    std::vector<std::size_t> taken_;  // rows of each table
    std::map<std::size_t, Bytes> headers_;
    std::uint64_t records_ = 0;
    QElapsedTimer clock_;
};

Result<SourceDoors> previewDoors(const std::vector<std::string>& sources,
                                 const QTemporaryDir& folder)
{
    if (!folder.isValid())
        return Error{Errc::kIo, "create a temporary folder: " + folder.errorString().toStdString()
                                    + ": set TMPDIR to a folder with free space"};
    SourceDoors doors;
    doors.files = makePosixFileTree();
    doors.dataDirectory = folder.path().toStdString();
    connectPreviewSources(doors, sources);
    for (const std::string& source : sources) {
        FS_TRY(const SourceUri uri, parseSourceUri(source));
        if (uri.kind == SourceKind::kPushed
            || (uri.kind == SourceKind::kFile
                && doors.files->kindOf(uri.path) == FileTree::Kind::kOther))
            return Error{Errc::kUnsupported,
                         "a preview would take rows from the pipe or producer: start the job to "
                         "see results"};
    }
    return doors;
}

}  // namespace

Status previewSqlJob(SqlJob job, ui::SqlTrial& trial)
{
    const QTemporaryDir folder;
    FS_TRY(const SourceDoors doors, previewDoors(job.sources, folder));
    PosixDisk disk;
    detectSourceFormats(disk, doors.dataDirectory, job.schema);
    FS_TRY(sql::SourceRows typing, sql::SourceRows::make(job.plan, job.schema));
    FS_TRY(const auto run, sql::LocalRun::start(job.plan, sql::openLookup));
    const SourceHelp help{.doors = &doors, .wallNow = previewClock};
    FS_TRY(const auto source, openSource(job.schema, disk, {}, 0, nullptr, true, help));
    FS_TRY_STATUS(PreviewFeeder(job.plan, std::move(typing), *run, trial).feedFrom(*source));
    FS_TRY_STATUS(run->finish());
    for (std::size_t i = 0; i < job.plan.outputs.size(); ++i)
        trial.outputs.push_back(
            {job.plan.outputs[i].name, previewRowsOf(job.plan.outputs[i], run->rows(i))});
    trial.late = run->late();
    trial.valueErrors = run->errors().count;
    trial.firstValueError = run->errors().first;
    return {};
}

}  // namespace foreshard
