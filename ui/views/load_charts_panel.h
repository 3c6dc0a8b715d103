#pragma once
// One chart of the Charts page: title, values in words, lines over time, a shared cursor. The only
// place that knows Qt Charts; lines are replaced whole, never appended to.
#include "ui/theme/theme.h"
#include "ui/views/load_charts_overlay.h"

#include <QFrame>

#include <optional>
#include <vector>

class QChart;
class QChartView;
class QGraphicsLineItem;
class QGraphicsRectItem;
class QLabel;
class QLineSeries;
class QValueAxis;

namespace foreshard::ui {

class LoadChartsPanel final : public QFrame {
    Q_OBJECT
public:
    enum class Ink {
        kActual,
        kPredicted,
        kAccent,
        kFaint
    };
    struct Line {
        Ink ink = Ink::kActual;
        bool dashed = false;
    };

    LoadChartsPanel(const Theme& theme, const QString& title, std::vector<Line> lines,
                    QWidget* parent);

    void setTitle(const QString& title);
    // Values in words; our own text, may be markup.
    void setWords(const QString& words, const QString& spoken);
    // Takes the time range and the outages, and clears the lines. `withFuture` extends the axis
    // to the right of "now" while the range ends at the present.
    void setTime(const EngineBridge& bridge, bool withFuture = false);
    void setOutlook(ChartOutlook outlook) { overlay_->edit().outlook = std::move(outlook); }
    const ChartOverlay* overlay() const { return overlay_; }
    void setLine(std::size_t line, const std::vector<ChartPoint>& points);
    void setBand(const std::vector<ChartPoint>& low, const std::vector<ChartPoint>& high);
    // Of the upright axis, which starts at zero and is cut in `steps`.
    void setHighest(double value, int steps = 4);
    void setCursor(WallMillis timeMs);  // 0 hides it
    // A second cursor that stays where it was put; 0 hides it.
    void setPinned(WallMillis timeMs);
    // From where on something is an alert; 0: nowhere.
    void setLimit(double value);

Q_SIGNALS:
    void cursorMoved(qint64 timeMs);  // 0 when the pointer has left
    void timePressed(qint64 timeMs);
    void rangeDragged(qint64 fromMs, qint64 toMs);

protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    void buildChart();
    void placePlot();
    void placeLines();
    void placeUpright(QGraphicsLineItem& line, WallMillis timeMs) const;
    WallMillis timeAt(double x) const;  // 0: beside the plot
    void drag(double x);
    void release(double x);
    void fitTicks();
    void applyTheme();

    const Theme& theme_;
    std::vector<Line> lines_;
    QLabel* title_;
    QLabel* words_;
    QChart* chart_;  // owned by view_
    QChartView* view_;
    QValueAxis* timeAxis_;
    QValueAxis* valueAxis_;
    std::vector<QLineSeries*> series_;
    QGraphicsLineItem* cursor_;
    QGraphicsLineItem* pinned_;
    ChartOverlay* overlay_;
    QGraphicsRectItem* range_;
    struct {
        WallMillis cursorMs = 0;
        WallMillis pinnedMs = 0;
        std::optional<double> pressedX;
    } hand_;
    int valueSteps_ = 4;
};

}  // namespace foreshard::ui
