#pragma once
// ForecastPainter lays out and paints one ForecastScene, and maps positions back to times.
#include "ui/theme/theme.h"
#include "ui/widgets/forecast_scene.h"

#include <QFontMetrics>
#include <QPolygonF>

class QPainter;

namespace foreshard::ui {

enum class ForecastDetail : std::uint8_t {
    kCompact,  // with axes and a legend
    kFull      // with marks and the lead time
};

class ForecastPainter {
public:
    // Borrows `scene` and `theme`.
    ForecastPainter(const ForecastScene& scene, const Theme& theme, ForecastDetail detail,
                    QSize size);

    void paint(QPainter& painter) const;
    const QRectF& plot() const { return plot_; }
    double xOf(std::int64_t atMs) const;
    std::int64_t timeAt(double x) const;

private:
    struct LegendEntry {
        QString text;
        QColor ink;
        Qt::PenStyle style = Qt::NoPen;
        QPoint place = {};
    };

    void chooseScale();
    QString axisLabel(Ppm value) const;
    // Returns the legend's height.
    int placeLegend();
    QPointF pointOf(std::int64_t atMs, double value) const;
    std::vector<QPolygonF> piecesOf(const SceneLine& line, bool stepped) const;
    void paintAxes(QPainter& painter) const;
    void paintDifference(QPainter& painter) const;
    void paintCapacity(QPainter& painter) const;
    void paintForecast(QPainter& painter, const FutureCurve& curve, bool bold) const;
    void paintNow(QPainter& painter) const;
    void paintMarks(QPainter& painter) const;
    void paintLegend(QPainter& painter) const;

    const ForecastScene& scene_;
    const Theme& theme_;
    const Tokens& tokens_;
    ForecastDetail detail_;
    QSize size_;
    QFontMetrics metrics_;
    double top_ = 1;
    double step_ = 1;
    bool capacityFits_ = true;
    std::vector<LegendEntry> legend_;
    int legendTop_ = 0;
    QRectF plot_;
};

}  // namespace foreshard::ui
