#pragma once
// ChartOverlay draws what Qt Charts has no series for on top of a chart: time labels, outages, the
// alert limit, and the future with its own time scale.
#include "ui/views/load_charts_data.h"
#include "ui/widgets/time_scale.h"

#include <QGraphicsItem>

namespace foreshard::ui {

// For a chart whose unit is percent of a node.
struct ChartOutlook {
    FutureCurve load = {};
    std::vector<ChartPoint> capacity = {};  // corners of a step line, past and future
    std::vector<FutureAction> actions = {};
};

class ChartOverlay final : public QGraphicsItem {
public:
    struct Content {
        QRectF bounds;
        TimeScale scale;
        double highest = 0;
        double limit = 0;
        WallMillis shownMs = 0;  // the moment that all pages show; 0: the present
        std::vector<Outage> outages;
        std::vector<ChartPoint> band;  // its outline
        ChartOutlook outlook;
    };

    ChartOverlay(const Theme& theme, QGraphicsItem* parent) : QGraphicsItem(parent), theme_(theme)
    {
    }

    const Content& content() const { return content_; }
    // Schedules a repaint.
    Content& edit();

    QRectF boundingRect() const override { return content_.bounds; }
    void paint(QPainter* painter, const QStyleOptionGraphicsItem* option, QWidget* widget) override;

private:
    void paintBand(QPainter& painter) const;
    void paintCapacity(QPainter& painter) const;
    void paintLimit(QPainter& painter) const;

    const Theme& theme_;
    Content content_;
};

// Holds the values on both sides of each outage up to its edges, so that no part of a line is
// interpolated across it. The overlay covers the piece between the edges.
std::vector<ChartPoint> heldAtOutages(const std::vector<ChartPoint>& points,
                                      const std::vector<Outage>& outages);

}  // namespace foreshard::ui
