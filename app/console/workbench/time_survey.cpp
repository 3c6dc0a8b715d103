#include "app/console/workbench/time_survey.h"

#include "app/console/workbench/table_reader.h"
#include "ui/workbench/watermark_delay.h"

#include <QDeadlineTimer>

namespace foreshard {
namespace {

// Every result of a live stream waits for the delay, so one very old message must not set it.
// Later messages may be worse than the sample, hence the margin.
void chooseStreamDelay(std::vector<std::int64_t> lagsMs, ui::TimeSurvey& survey)
{
    constexpr std::int64_t kHarmlessMs = 60'000;
    std::ranges::sort(lagsMs, std::greater());
    const std::int64_t usualMs = lagsMs[lagsMs.size() / 1000];
    const bool hasStragglers = survey.disorderMs > std::max(kHarmlessMs, 10 * usualMs);
    survey.delayMs = ui::delayForDisorder((hasStragglers ? usualMs : survey.disorderMs) * 3 / 2);
    survey.stragglers = static_cast<std::uint64_t>(
        std::ranges::count_if(lagsMs, [&survey](std::int64_t ms) { return ms > survey.delayMs; }));
}

}  // namespace

Result<ui::TimeSurvey> surveyTimes(const std::string& text, const SurveyLimits& limits)
{
    FS_TRY(const SqlJob job, compileSqlJob(text, {.keepsEventTime = true}));
    const sql::SourceTable& table = job.plan.sources.front();
    if (!table.timeColumn) return ui::TimeSurvey{};
    std::optional<std::size_t> partition;
    for (const std::size_t column : table.metadata)
        if (table.columns[column].name == "_partition") partition = column;
    FS_TRY(const auto reader, TableReader::open(job, false));
    const TableReader::Progress& progress = reader->progress();
    ui::TimeSurvey survey;
    std::map<std::int64_t, std::int64_t> latestByPartition;
    std::vector<std::int64_t> lagsMs;
    const QDeadlineTimer deadline(limits.time);
    while (!progress.ended && survey.rows + progress.rejected < limits.rows
           && !deadline.hasExpired() && !limits.stop.stop_requested()) {
        FS_TRY(const TableReader::Block block, reader->read());
        const sql::RowBatch& rows = block.tables.front();
        survey.rows += rows.size();
        for (std::size_t row = 0; row < rows.size(); ++row) {
            const std::int64_t ms = rows.columns[*table.timeColumn].millisAt(row);
            if (ms == sql::kNullCell || isFarFuture(ms, survey.latestMs)) continue;
            const std::int64_t input = partition ? rows.columns[*partition].cells[row] : 0;
            std::int64_t& latestMs = latestByPartition.try_emplace(input, ms).first->second;
            latestMs = std::max(latestMs, ms);
            survey.latestMs = std::max(survey.latestMs, ms);
            survey.disorderMs = std::max(survey.disorderMs, latestMs - ms);
            if (partition) lagsMs.push_back(latestMs - ms);
        }
    }
    survey.isComplete = progress.ended;
    survey.rejected = progress.rejected;
    survey.firstReject = progress.firstReject;
    survey.delayMs = ui::delayForDisorder(survey.disorderMs * (survey.isComplete ? 1 : 2));
    if (!lagsMs.empty()) chooseStreamDelay(std::move(lagsMs), survey);
    return survey;
}

}  // namespace foreshard
