#pragma once
// Forecasts beside what came, as an SVG picture with one panel a series. Pure: it is text, drawn
// without a display, and small however long the series are.
#include <cstddef>
#include <string>
#include <vector>

namespace foreshard {

// What was forecast for each value of a series.
struct ForecastBand {
    std::vector<double> p10;
    std::vector<double> p50;
    std::vector<double> p90;
};

struct ForecastPanel {
    std::string title;
    std::string score;         // one line below the title
    std::size_t first = 0;     // number of the first value in its series
    std::vector<double> came;  // at least one
    ForecastBand said;         // of the same values
};

// More panels than can be looked at are left out, and the picture says how many.
constexpr std::size_t kPanelsMax = 12;
std::string forecastPicture(const std::vector<ForecastPanel>& panels);

}  // namespace foreshard
