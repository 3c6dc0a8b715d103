#include "app/backtest/warning_report.h"

#include "engine/server/report/text_line.h"

#include <nlohmann/json.hpp>

namespace foreshard {

WarningScores warningScoresOf(const LoadTrace& trace)
{
    std::vector<double> minutes;
    for (const double value : trace.values)
        minutes.insert(minutes.end(), static_cast<std::size_t>(trace.stepMinutes), value);
    return scoreWarnings(SeasonalForecast(std::move(minutes)));
}

std::string warningScoresText(const WarningScores& scores)
{
    if (scores.scoredMinutes == 0) return "Warnings: the input is too short to score them\n";
    return line(
        "Warnings, scored on the last %.1f days:\n"
        "  low input:     %.0f %% of halvings are noticed within 30 min, with %.1f other warnings "
        "a week\n"
        "  backlog's end: 9 of 10 announced times are within %.0f %%, after 4 h of downtime\n"
        "  full disk:     9 of 10 announced times are within %.0f %%, 4 h ahead\n",
        static_cast<double>(scores.scoredMinutes) / kMinutesPerDay, 100 * scores.halvedNoticed,
        scores.warningsPerWeek, 100 * scores.catchUpError, 100 * scores.diskError);
}

nlohmann::ordered_json warningScoresJson(const WarningScores& scores)
{
    if (scores.scoredMinutes == 0) return nullptr;
    return {{"scored_minutes", scores.scoredMinutes},
            {"halvings_noticed_share", scores.halvedNoticed},
            {"low_input_warnings_per_week", scores.warningsPerWeek},
            {"backlog_time_error_p90", scores.catchUpError},
            {"disk_time_error_p90", scores.diskError}};
}

}  // namespace foreshard
