#pragma once
// PartitionBoard shows machines as columns and partitions as cards, and lets the user aim a move
// with the pointer or the keyboard. It sends no commands. The table's cells hold each card's text
// for screen readers and for CSV export.
#include "engine/common/model/snapshot.h"
#include "ui/theme/theme.h"

#include <QTableWidget>

#include <optional>

namespace foreshard::ui {

class PartitionBoard final : public QTableWidget {
    Q_OBJECT

public:
    PartitionBoard(const Theme& theme, QWidget* parent);

    void showCluster(const ClusterSnapshot& snapshot, bool movable);
    // Null: no card is selected.
    const PartitionSnapshot* selected() const;
    // Starts a keyboard move of the selected partition.
    void beginMove();
    // What the move in progress would do; empty if there is none.
    QString moveHint() const;

Q_SIGNALS:
    void moveWanted(std::uint32_t partition, const std::string& machine);
    void openWanted();
    void hintChanged();

protected:
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void focusOutEvent(QFocusEvent* event) override;

private:
    struct Column {
        std::string machine;  // empty: partitions without a machine
        QString title;
        bool accepts = false;
        Ppm forecast = 0;
        std::vector<PartitionSnapshot> cards = {};
    };
    struct Aim {
        int column = -1;
        std::optional<QPoint> pointer = {};  // empty: by keyboard
    };

    static std::vector<Column> columnsOf(const ClusterSnapshot& snapshot);
    const PartitionSnapshot* cardAt(int row, int column) const;
    QRect cardRect(int row, int column) const;
    // Null unless the selected partition can move to the column that is aimed at.
    const Column* target() const;
    void fitCells();
    void aimAt(std::optional<Aim> aim);
    void drop();

    const Theme& theme_;
    std::vector<Column> columns_;
    bool movable_ = false;
    std::optional<QPoint> pressed_;
    std::optional<Aim> aim_;
};

}  // namespace foreshard::ui
