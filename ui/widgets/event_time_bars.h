#pragma once
// Figures of results as bars over event time. The pointer and the arrow keys read one bar.
#include "ui/bridge/result_rows.h"
#include "ui/theme/theme.h"

#include <QWidget>

namespace foreshard::ui {

class EventTimeBars final : public QWidget {
    Q_OBJECT

public:
    EventTimeBars(const Theme& theme, QWidget* parent);

    // REQUIRES: `all` has such a series.
    void setBars(const ResultBars& all, std::size_t series);

protected:
    void paintEvent(QPaintEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void leaveEvent(QEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;

private:
    int count() const { return static_cast<int>(bars_.size()); }
    std::int64_t timeOf(int bar) const { return fromMs_ + bar * stepMs_; }
    bool isOpen(int bar) const { return timeOf(bar + 1) > openFromMs_; }
    QRectF plot() const;
    double yOf(double value, const QRectF& area) const;
    void point(int bar);  // -1: at none
    void paintAxes(QPainter& painter, const QRectF& area) const;

    const Theme& theme_;
    std::vector<std::optional<double>> bars_;
    std::int64_t fromMs_ = 0;
    std::int64_t stepMs_ = 1;
    std::int64_t openFromMs_ = kNeverMs;
    // The upright axis, in whole units.
    double unit_ = 1;
    int lowest_ = 0;
    int highest_ = 1;
    int pointed_ = -1;
};

}  // namespace foreshard::ui
