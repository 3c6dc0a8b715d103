#include "app/console/workbench/table_query.h"

#include "app/console/workbench/query_output.h"
#include "app/console/workbench/table_reader.h"
#include "engine/common/env/real/files/posix_file_tree.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/connectors/source/files/file_names.h"
#include "engine/query/lookup/lookup_tables.h"
#include "engine/query/pipeline/change_rows.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/pipeline/star_join.h"
#include "ui/workbench/watermark_delay.h"

#include <QDateTime>

namespace foreshard {
namespace {

using Coverage = ui::QueryRows::Coverage;

constexpr std::uint64_t kQueryEntriesMax = 300'000;  // of state and results
constexpr std::uint64_t kQueryBytesPerRow = 1024;    // limits the input, and what state can hold

// Nothing: a source is not a set of local files.
std::optional<std::vector<FileFacts>> filesOfSources(const std::vector<std::string>& sources)
{
    const auto tree = makePosixFileTree();
    std::vector<FileFacts> files;
    for (const std::string& source : sources) {
        const Result<SourceUri> uri = parseSourceUri(source);
        if (!uri.ok() || uri->kind != SourceKind::kFile || uri->isColumnar()) return std::nullopt;
        const FilePattern pattern = FilePattern::of(*tree, uri->path);
        const Result<FileTree::Listing> listing = tree->list(pattern.folders);
        if (!listing.ok()) return std::nullopt;
        std::ranges::copy_if(listing->files, std::back_inserter(files),
                             [&](const FileFacts& file) { return pattern.matches(file.path); });
    }
    return files;
}

// Nothing: no stage waits for the table's watermark.
std::optional<std::int64_t> delayOfTable(const sql::Plan& plan, std::size_t table)
{
    if (!plan.sources[table].timeColumn && !plan.sources[table].time) return std::nullopt;
    std::optional<std::int64_t> ms;
    for (const sql::Stage& stage : plan.stages)
        for (const sql::StageInput& input : stage.inputs)
            if (input.fromSource && input.from == table)
                ms = std::max(ms.value_or(0), input.delayMs);
    return ms;
}

void addRemedies(const sql::Plan& plan, const TableReader::Progress& read, ui::QueryRows& rows)
{
    const auto hasIdle = [](const sql::SourceTable& table) {
        return table.options.contains("idle");
    };
    for (std::size_t i = 0; i < plan.sources.size(); ++i) {
        const std::optional<std::int64_t> delayMs = delayOfTable(plan, i);
        if (!delayMs) continue;
        const std::int64_t disorderMs = read.disorder[i].worstMs;
        if ((rows.late > 0 || read.hasFutureRejects) && disorderMs > 0 && disorderMs >= *delayMs)
            rows.betterDelays.push_back({plan.sources[i].name, ui::delayForDisorder(disorderMs)});
        if (rows.hasWindows && std::ranges::none_of(plan.sources, hasIdle))
            rows.withoutIdle.push_back(plan.sources[i].name);
    }
}

// One pass over the input.
class TableQuery {
public:
    explicit TableQuery(const SqlJob& job)
        : job_(job),
          follows_(std::ranges::any_of(job.sources, brokerTraitsOf)),
          files_(filesOfSources(job.sources))
    {
    }

    bool isOutdated() const
    {
        return files_ && reader_ && reader_->progress().ended
               && files_ != filesOfSources(job_.sources);
    }

    Result<ui::QueryRows> advance(std::uint64_t rowsMax)
    {
        if (!reader_) {
            FS_TRY(run_,
                   sql::LocalRun::start(job_.plan, sql::openLookup, {.hasStreamTimes = true}));
            FS_TRY(reader_, TableReader::open(job_, follows_));
        }
        rowsMax_ = rowsMax;
        QElapsedTimer slice;
        slice.start();
        // Reading gets most of the time, however long it takes to show the results.
        const qint64 sliceMs = std::clamp<qint64>(3 * showingMs_, 400, 3000);
        while (!stopReason() && !slice.hasExpired(sliceMs)) {
            if (next_ == block_.parsed.records.size()) {
                FS_TRY(block_, reader_->read());
                next_ = 0;
            }
            if (!block_.parsed.records.empty()) FS_TRY_STATUS(feedStep());
        }
        const TableReader::Progress& read = reader_->progress();
        const bool keepsUp = follows_ && read.caughtUp && !stopReason();
        if (keepsUp) backlogRows_ = backlogBytes_ = 0;
        slice.start();
        if (std::exchange(changed_, false)) FS_TRY_STATUS(takeResults());
        showingMs_ = slice.elapsed();
        ui::QueryRows rows = rows_;
        rows.coverage = stopReason().value_or(keepsUp ? Coverage::kAll : Coverage::kReading);
        rows.hasWindows = job_.plan.reachMs > 0;
        rows.waitingFor = read.waitingFor;
        rows.rejected = read.rejected;
        rows.firstReject = read.firstReject;
        addRemedies(job_.plan, read, rows);
        return rows;
    }

private:
    std::optional<Coverage> stopReason() const
    {
        if (reader_->progress().ended && next_ == block_.parsed.records.size())
            return files_ ? Coverage::kAll : Coverage::kSnapshot;
        if (size_ * std::max(recordBytes_, kQueryBytesPerRow)
            >= kQueryEntriesMax * kQueryBytesPerRow)
            return Coverage::kSizeLimit;
        if (std::max(backlogRows_, backlogBytes_ / kQueryBytesPerRow) >= rowsMax_)
            return Coverage::kRowLimit;
        return std::nullopt;
    }

    Status feedStep()
    {
        const RecordColumns& records = block_.parsed.records;
        const std::size_t count =
            std::min({step_, records.size() - next_, rowsMax_ - backlogRows_});
        const Offset first = records[next_].offset;
        std::uint64_t bytes = 0;
        for (const std::size_t end = next_ + count; next_ < end; ++next_) {
            bytes += records.raw[next_].size();
            backlogRows_ += records.kinds[next_] == RecordKind::kHeader ? 0U : 1U;
        }
        backlogBytes_ += bytes;
        recordBytes_ = (15 * recordBytes_ + bytes / std::max<std::size_t>(count, 1)) / 16;
        std::vector<sql::RowBatch> parts(block_.tables.size());
        for (std::size_t i = 0; i < parts.size(); ++i)
            parts[i] = takeRows(i, first, records[next_ - 1].offset);
        FS_TRY_STATUS(run_->feed(std::move(parts), QDateTime::currentMSecsSinceEpoch()));
        changed_ = true;
        noteGrowth();
        return {};
    }

    sql::RowBatch takeRows(std::size_t table, Offset first, Offset last)
    {
        const sql::RowBatch& all = block_.tables[table];
        const std::optional<sql::ChangeRules>& rules = job_.plan.sources[table].rules;
        std::vector<std::uint32_t> rows;
        for (auto at = std::ranges::lower_bound(all.origins, first);
             at != all.origins.end() && *at <= last; ++at) {
            rows.push_back(static_cast<std::uint32_t>(at - all.origins.begin()));
            if (!rules || rules->buckets == 0 || !sql::changeAt(all, rows.back()).isForTable())
                ++rows_.rowsRead;
        }
        sql::RowBatch part = all.select(rows);
        for (std::size_t row = 0; row < rows.size(); ++row)
            part.watermarks.set(row, all.watermarks[rows[row]]);
        return part;
    }

    // A join or a sliding window can multiply rows, so the steps stay small while it does.
    void noteGrowth()
    {
        for (std::size_t i = 0; i < job_.plan.outputs.size(); ++i)
            if (!job_.plan.outputs[i].retracts) appended_ += run_->changes(i).size();
        run_->forgetChanges();
        const std::uint64_t before = std::exchange(size_, run_->entries() + appended_);
        const bool joins = std::ranges::any_of(job_.plan.stages, sql::isJoinStage);
        step_ = size_ > before + 16 * step_ ? kStepMin
                                            : std::min<std::size_t>(2 * step_, joins ? 32 : 1024);
    }

    // Closes the windows of a copy, so that the run itself can go on.
    Status takeResults()
    {
        FS_TRY(const auto closed, run_->copy(sql::openLookup));
        FS_TRY_STATUS(closed->finish());
        auto outputs = std::make_shared<std::vector<ui::QueryRows::Output>>();
        for (const sql::Output& output : job_.plan.outputs)
            outputs->push_back(shownOutput(output.name, output.columns,
                                           closed->rows(outputs->size()),
                                           follows_ && !output.retracts && output.order.empty()));
        rows_.outputs = std::move(outputs);
        rows_.late = closed->late();
        rows_.valueErrors = closed->errors().count;
        rows_.firstValueError = closed->errors().first;
        return {};
    }

    static constexpr std::size_t kStepMin = 8;

    const SqlJob& job_;
    bool follows_;
    std::optional<std::vector<FileFacts>> files_;
    std::unique_ptr<sql::LocalRun> run_;
    std::unique_ptr<TableReader> reader_;
    TableReader::Block block_;
    std::size_t next_ = 0;  // record of the block
    std::size_t step_ = kStepMin;
    std::uint64_t rowsMax_ = 0;
    std::uint64_t backlogRows_ = 0;  // read since the query last kept up
    std::uint64_t backlogBytes_ = 0;
    std::uint64_t recordBytes_ = 0;  // a moving average
    std::uint64_t appended_ = 0;
    std::uint64_t size_ = 0;
    bool changed_ = true;
    qint64 showingMs_ = 0;
    ui::QueryRows rows_;
};

struct RepeatedQuery {
    SqlJob job;
    std::optional<TableQuery> pass = {};
    std::optional<ui::QueryRows> complete = {};  // stays on show during the next pass
    bool repeats = false;

    Result<ui::QueryRows> advance(std::uint64_t rowsMax)
    {
        if (!pass || pass->isOutdated()) {
            pass.emplace(job);
            repeats = complete.has_value();
        }
        FS_TRY(ui::QueryRows rows, pass->advance(rowsMax));
        if (rows.coverage != Coverage::kReading) {
            complete = rows;
        } else if (repeats) {
            rows = *complete;
            rows.coverage = Coverage::kReading;
        }
        return rows;
    }
};

}  // namespace

ui::LiveQuery makeTableQuery(SqlJob job)
{
    const auto query = std::make_shared<RepeatedQuery>();
    query->job = std::move(job);
    return [query](std::uint64_t rowsMax) { return query->advance(rowsMax); };
}

}  // namespace foreshard
