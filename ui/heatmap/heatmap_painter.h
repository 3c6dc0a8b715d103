#pragma once
// Paints a HeatmapGrid: cells, row names, times, outages and the forecast column. No input.
#include "ui/heatmap/heatmap_grid.h"
#include "ui/theme/theme.h"

#include <QImage>

class QPainter;

namespace foreshard::ui {

// The value of the strongest colour.
double topOf(const HeatmapGrid& grid);
// One pixel for each cell.
QImage cellImage(const HeatmapGrid& grid, const Tokens& tokens);

struct HeatmapPainter {
    static constexpr int kForecastWidth = 88;

    QPainter& painter;
    const Theme& theme;
    const HeatmapGrid& grid;
    QRectF cells;    // all of them, after scrolling
    QRectF visible;  // the part of `cells` in the viewport

    // The name and the forecast of each visible row.
    void paintRows(std::optional<std::size_t> chosen) const;
    // The labels above the cells, and the outages.
    void paintTimes() const;
};

}  // namespace foreshard::ui
