#include "ui/heatmap/heatmap_painter.h"

#include "ui/bridge/shard_names.h"
#include "ui/heatmap/heatmap_legend.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/time_scale.h"

#include <QPainter>

#include <algorithm>
#include <array>
#include <cmath>

namespace foreshard::ui {

double topOf(const HeatmapGrid& grid)
{
    return std::max(grid.scaleTop(), metricLeast(grid.shown().metric));
}

QImage cellImage(const HeatmapGrid& grid, const Tokens& tokens)
{
    constexpr std::size_t kLast = 255;
    std::array<QRgb, kLast + 1> colours{};
    for (std::size_t i = 0; i <= kLast; ++i)
        colours[i] = heatColour(tokens, static_cast<double>(i) / kLast).rgb();
    const std::size_t width = grid.columns();
    QImage image(static_cast<int>(width), static_cast<int>(grid.shown().rows.size()),
                 QImage::Format_RGB32);
    if (image.isNull()) return image;
    const double scale = kLast / topOf(grid);
    const QRgb unknown = tokens.surface0.rgb();
    for (std::size_t column = 0; column < width; ++column) {
        auto* pixels = reinterpret_cast<QRgb*>(image.bits());
        std::size_t at = column;
        for (const float value : grid.column(column)) {
            pixels[at] = value >= 0
                             ? colours[std::min(kLast, static_cast<std::size_t>(value * scale))]
                             : unknown;
            at += width;
        }
    }
    return image;
}

void HeatmapPainter::paintRows(std::optional<std::size_t> chosen) const
{
    constexpr double kNameHeight = 16;
    const Tokens& tokens = theme.tokens();
    const HeatmapGrid::Shown& shown = grid.shown();
    const double height = cells.height() / static_cast<double>(shown.rows.size());
    const auto middleOf = [&](std::size_t row) {
        return cells.top() + (static_cast<double>(row) + 0.5) * height;
    };
    // With low rows, only some are named.
    const auto every = static_cast<std::size_t>(std::ceil(kNameHeight / height));
    painter.setFont(theme.label());
    for (std::size_t row = 0; row < shown.rows.size(); ++row) {
        const double top = middleOf(row) - height / 2;
        if (top + height < visible.top() || top > visible.bottom()) continue;
        if (row < shown.forecast.size()) {
            painter.fillRect(
                QRectF(cells.right() + space::kInCard, top, kForecastWidth - space::kInCard,
                       height),
                heatColour(tokens, std::clamp(shown.forecast[row] / topOf(grid), 0.0, 1.0)));
        }
        if (row > 0 && every == 1)
            painter.fillRect(QRectF(cells.left(), top, cells.width() + kForecastWidth, 1),
                             tokens.surface0);
        const bool nearChosen =
            every > 1 && chosen && std::abs(middleOf(*chosen) - middleOf(row)) < kNameHeight;
        if (row != chosen && (row % every != every / 2 || nearChosen)) continue;
        const QRectF name(0, middleOf(row) - kNameHeight / 2, cells.left() - 2, kNameHeight);
        if (row != chosen && (name.top() < visible.top() || name.bottom() > visible.bottom()))
            continue;
        if (nearChosen) painter.fillRect(name, tokens.surface3);
        painter.setPen(row == chosen ? tokens.text : tokens.textSoft);
        painter.drawText(name.adjusted(space::kAroundPanel, 0, 0, 0), Qt::AlignVCenter,
                         shardName(*shown.cluster, shown.rows[row]));
        if (row < shown.nodes.size())
            painter.drawText(
                name.adjusted(0, 0, -space::kInCard, 0), Qt::AlignRight | Qt::AlignVCenter,
                painter.fontMetrics().elidedText(nodeName(*shown.cluster, shown.nodes[row]),
                                                 Qt::ElideLeft, qRound(name.width() * 0.4)));
    }
}

void HeatmapPainter::paintTimes() const
{
    const WallRange range{grid.timeOf(0), grid.timeOf(grid.columns())};
    paintOutages(painter, theme, visible, range, grid.outages());
    paintTimeLabels(painter, theme, {range, 0, QRectF(cells.left(), 0, cells.width(), 1)}, {});
    if (grid.shown().forecast.empty()) return;
    painter.setPen(theme.tokens().predicted);
    const QRectF column(cells.right() + space::kInCard, visible.top(),
                        kForecastWidth - space::kInCard, visible.height() - 1);
    painter.drawText(QRectF(column.left(), 0, column.width(), column.top()), Qt::AlignCenter,
                     QObject::tr("Forecast"));
    painter.setPen(QPen(theme.tokens().predicted, 1, Qt::DashLine));
    painter.drawRect(column);
}

}  // namespace foreshard::ui
