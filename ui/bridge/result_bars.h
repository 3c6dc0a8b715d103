#pragma once
// Makes charts of any table of results, from its texts. Pure.
#include "ui/bridge/result_rows.h"

namespace foreshard::ui {

// A multiple of `grainMs`, so that each bar has as many windows; a round one if there is such.
std::int64_t barStepFor(std::int64_t spanMs, std::int64_t grainMs);

// The values of one column in one bar.
struct BarTally {
    double rows = 0;
    double sum = 0;
    double lowest = 0;
    double highest = 0;

    void add(double value);
};
// Adds nothing for a column without numbers.
void addSeries(ResultBars& bars, ResultSeries series, const std::vector<BarTally>& tallies);

// By the first column of times or dates. No series: there is none, or it has one value.
ResultBars barsOverTime(const ResultRows& rows);

struct LabelledBars {
    std::string column;
    std::vector<std::string> labels;
    ResultBars bars;
};
// By the first text column, or else the first column. No series: there is nothing to compare.
LabelledBars barsByLabel(const ResultRows& rows);

}  // namespace foreshard::ui
