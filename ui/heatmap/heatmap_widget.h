#pragma once
// The heatmap as a widget: a row per shard, time to the right, the brighter the more. A press
// chooses a cell, a drag zooms to what it covers, Esc or Backspace goes back to all; arrows move
// the chosen cell, Enter asks for its moment. It draws a HeatmapGrid and decides nothing.
#include "ui/heatmap/heatmap_painter.h"
#include "ui/theme/theme.h"

#include <QAbstractScrollArea>
#include <QImage>

#include <optional>

namespace foreshard::ui {

class HeatmapWidget final : public QAbstractScrollArea {
    Q_OBJECT

public:
    struct Cell {
        std::size_t row = 0;
        std::size_t column = 0;
        friend bool operator==(const Cell&, const Cell&) = default;
    };
    static constexpr int kLabels = 156;  // left of the cells
    static constexpr int kTimes = 20;   // above them

    explicit HeatmapWidget(const Theme& theme, QWidget* parent = nullptr);

    // The grid outlives the widget.
    void show(const HeatmapGrid& grid);
    // The row of the shard that all views have chosen; it comes into sight.
    void selectRow(std::optional<std::size_t> row);
    // Viewport rectangle; empty when it is out of sight.
    QRectF rectOf(Cell cell) const;
    std::optional<Cell> cellAt(QPointF at) const;
    std::optional<Cell> cell() const { return cell_; }
    // How many columns have room.
    std::size_t columnsWanted() const;
    QString textOf(Cell cell) const;

Q_SIGNALS:
    void rowChosen(std::size_t row);
    void momentWanted(qint64 wallMs);
    void zoomWanted(std::size_t firstRow, std::size_t lastRow, qint64 fromMs, qint64 toMs);
    void allWanted();

protected:
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void mouseDoubleClickEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    bool viewportEvent(QEvent* event) override;

private:
    double rowHeight() const;
    double columnWidth() const;
    std::size_t rows() const;
    void choose(Cell cell);
    void fitScrollBar();

    const Theme& theme_;
    const HeatmapGrid* grid_ = nullptr;
    QImage cells_;  // a pixel each
    std::optional<Cell> cell_;
    std::optional<QPointF> pressedAt_;
    QPointF pointer_;
};

}  // namespace foreshard::ui
