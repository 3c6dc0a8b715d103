#pragma once
// Measures how far a table's event times are out of order. Blocks; any thread.
#include "ui/workbench/sql_service.h"

namespace foreshard {

struct SurveyLimits {
    std::uint64_t rows = UINT64_MAX;
    std::chrono::milliseconds time{30'000};
    std::stop_token stop = {};
};

// `text` is a job that reads one table with a watermark. If the job also reads a broker's metadata
// `partition`, each partition is measured alone, and rare stragglers do not lengthen the delay.
Result<ui::TimeSurvey> surveyTimes(const std::string& text, const SurveyLimits& limits);

}  // namespace foreshard
