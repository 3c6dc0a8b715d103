#pragma once
// What was forecast for each moment, as a line in its band, and what came: the last minute of one
// shard or node. A forecast is drawn where the second that it was about ends.
#include "ui/bridge/snapshot_history.h"
#include "ui/theme/theme.h"

#include <QString>
#include <QWidget>

#include <vector>

namespace foreshard::ui {

struct ForecastPoint {
    WallMillis wallMs = 0;
    Ppm predicted = 0;
    Ppm p10 = 0;
    Ppm p90 = 0;
    Ppm actual = 0;
};

class ForecastBand final : public QWidget {
    Q_OBJECT
public:
    explicit ForecastBand(const Theme& theme, QWidget* parent = nullptr);

    // `samples` by time; of them the minute up to `until` is kept.
    void show(const QString& title, const std::deque<LoadSample>& samples, WallMillis until);
    // Of a node: nobody forecasts its band.
    void show(const QString& title, const std::deque<NodeSample>& samples, WallMillis until);
    QSize sizeHint() const override { return {480, 200}; }
    QSize minimumSizeHint() const override { return {240, 140}; }

protected:
    void paintEvent(QPaintEvent* event) override;

private:
    static constexpr WallMillis kSpanMs = 60'000;  // at most
    static constexpr WallMillis kSpanMsMin = 10'000;
    static constexpr WallMillis kAheadMs = 1000;

    template <class Sample>
    void take(const QString& title, const std::deque<Sample>& samples, WallMillis until);
    double highest() const;
    WallMillis span() const;

    const Theme& theme_;
    QString title_;
    std::vector<ForecastPoint> samples_;
};

}  // namespace foreshard::ui
