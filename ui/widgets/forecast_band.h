#pragma once
// ForecastBand charts measured load up to a "now" line, and the forecast with its band after it.
#include "ui/widgets/forecast_painter.h"

#include <QWidget>

namespace foreshard::ui {

class ForecastBand final : public QWidget {
    Q_OBJECT
public:
    explicit ForecastBand(const Theme& theme, QWidget* parent = nullptr,
                          ForecastDetail detail = ForecastDetail::kCompact);

    void setScene(ForecastScene scene);
    const ForecastScene& scene() const { return scene_; }
    // The values and marks at a horizontal position, one a line.
    QString textAt(int x) const;
    QSize sizeHint() const override;
    QSize minimumSizeHint() const override { return sizeHint(); }

Q_SIGNALS:
    // On the scene's clock.
    void timeClicked(qint64 atMs);

protected:
    bool event(QEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void paintEvent(QPaintEvent* event) override;

private:
    ForecastPainter chart() const { return {scene_, theme_, detail_, size()}; }

    const Theme& theme_;
    ForecastDetail detail_;
    ForecastScene scene_;
};

}  // namespace foreshard::ui
