#include "app/console/workbench/table_reader.h"

#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/connectors/drivers/sources.h"
#include "engine/job/directory/format_detection.h"

#include <QDateTime>

#include <thread>

namespace foreshard {
namespace {

void copyStreamTimes(const RecordColumns& records, sql::RowBatch& rows)
{
    std::size_t record = 0;
    for (std::size_t row = 0; row < rows.size(); ++row) {
        while (record + 1 < records.size() && records[record].offset < rows.origins[row])
            ++record;
        rows.watermarks.set(row, records.streamTimes[record]);
    }
}

}  // namespace

bool isFarFuture(std::int64_t ms, std::int64_t latestMs)
{
    const std::int64_t yearEarlierMs = ms - 366 * kDayMs;
    return yearEarlierMs > latestMs && yearEarlierMs > QDateTime::currentMSecsSinceEpoch();
}

Result<std::unique_ptr<TableReader>> TableReader::open(const SqlJob& job, bool follows)
{
    auto reader = std::make_unique<TableReader>();
    FS_TRY_STATUS(reader->start(job, follows));
    return reader;
}

Status TableReader::start(const SqlJob& job, bool follows)
{
    if (!folder_.isValid())
        return Error{Errc::kIo, "create a temporary folder: " + folder_.errorString().toStdString()
                                    + ": set TMPDIR to a folder with free space"};
    doors_.files = makePosixFileTree();
    doors_.dataDirectory = folder_.path().toStdString();
    connectPreviewSources(doors_, job.sources);
    for (const std::string& source : job.sources) {
        FS_TRY(const SourceUri uri, parseSourceUri(source));
        if (uri.kind == SourceKind::kPushed
            || (uri.kind == SourceKind::kFile
                && doors_.files->kindOf(uri.path) == FileTree::Kind::kOther))
            return Error{Errc::kUnsupported,
                         "a preview would take rows from the pipe or producer: start the job to "
                         "see results"};
    }
    schema_ = job.schema;
    detectSourceFormats(disk_, doors_.dataDirectory, schema_);
    FS_TRY(typing_, sql::SourceRows::make(job.plan, schema_));
    FS_TRY(times_, TimeCheck::of(schema_));
    const SourceHelp help{.doors = &doors_, .wallNow = QDateTime::currentMSecsSinceEpoch};
    FS_TRY(source_, openSource(schema_, disk_, {}, 0, nullptr, !follows, help));
    progress_.disorder.resize(job.sources.size());
    clock_.start();
    return {};
}

Result<TableReader::Block> TableReader::read()
{
    constexpr std::size_t kBlockBytes = 64U << 10U;
    FS_TRY(Source::Batch batch,
           source_->read(kBlockBytes, Instant{} + Nanos{clock_.nsecsElapsed()}));
    batch.parsed.readFields();
    noteBatch(batch);
    Block block{std::move(batch.parsed), {}};
    const RecordColumns& records = block.parsed.records;
    if (!batch.timesChecked)
        times_.check(block.parsed, 0, records.size(),
                     {{}, true, QDateTime::currentMSecsSinceEpoch()});
    block.tables = typing_.read(block.parsed);
    for (sql::RowBatch& rows : block.tables)
        copyStreamTimes(records, rows);
    noteRejects(records);
    if (records.empty() && !batch.end) std::this_thread::sleep_for(5ms);
    return block;
}

void TableReader::noteBatch(const Source::Batch& batch)
{
    // The end that a broker reports is a little ahead of a reader that keeps up.
    constexpr std::uint64_t kLagMax = 100;
    const auto isAtEnd = [](const SourcePart& part) { return part.position + kLagMax >= part.end; };
    const RecordColumns& records = batch.parsed.records;
    progress_.ended = batch.end;
    if (batch.sight) {
        const std::vector<SourcePart>& parts = batch.sight->parts;
        progress_.waitingFor = batch.sight->waitingFor;
        progress_.caughtUp = progress_.waitingFor.empty()
                             && parts.size() >= progress_.disorder.size()
                             && std::ranges::all_of(parts, isAtEnd);
    }
    for (const RecordView& record : records) {
        if (record.kind != RecordKind::kData || record.streamTimeMs == kNoTime) continue;
        Disorder& table = progress_.disorder.at(record.source);
        if (isFarFuture(record.streamTimeMs, table.streamMs)) continue;
        table.streamMs = std::max(table.streamMs, record.streamTimeMs);
        table.worstMs = std::max(table.worstMs, table.streamMs - record.eventTimeMs);
    }
}

void TableReader::noteRejects(const RecordColumns& records)
{
    for (std::size_t row = 0; row < records.size(); ++row) {
        if (records.isData(row)) continue;
        const RecordView record = records[row];
        if (record.kind == RecordKind::kHeader) headers_[record.source] = record.raw;
        if (record.reason == RejectReason::kFutureTime) progress_.hasFutureRejects = true;
        if (!isFault(record.reason) || progress_.rejected++ > 0) continue;
        progress_.firstReject = typing_.explain(record, headers_[record.source]);
        if (progress_.firstReject.empty()) progress_.firstReject = rejectReasonText(record.reason);
    }
}

}  // namespace foreshard
