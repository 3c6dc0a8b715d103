#pragma once
// The changes of the shard map: what is under way, and what was done with its pause and the way
// back. One line with the newest change, which opens into a table. Qt thread only.
#include "ui/bridge/engine_bridge.h"

#include <QAbstractTableModel>
#include <QWidget>

#include <vector>

class QBoxLayout;
class QLabel;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class PlanTableModel final : public QAbstractTableModel {
    Q_OBJECT

public:
    enum Column {
        kWhat,
        kState,
        kActor,
        kTime,
        kColumns
    };
    struct Row {
        LogIndex plan = 0;  // 0: not committed yet
        QString what;
        QString state;
        QString actor;
        WallMillis wallMs = 0;
        QString obstacle;  // why it cannot be undone; empty: it can
        bool underWay = false;
        ShardId moving = kNoShard;  // whose move it is, not committed yet
        QString number = {};        // of `plan`, as it is shown
        friend bool operator==(const Row&, const Row&) = default;
    };

    using QAbstractTableModel::QAbstractTableModel;
    void show(const ClusterSnapshot& snapshot);
    const std::vector<Row>& rows() const { return rows_; }

    int rowCount(const QModelIndex& parent = {}) const override;
    int columnCount(const QModelIndex& parent = {}) const override;
    QVariant data(const QModelIndex& index, int role) const override;
    QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

private:
    std::vector<Row> rows_;  // newest first
};

class PlanTray final : public QWidget {
    Q_OBJECT

public:
    static constexpr int kLineHeight = 36;

    explicit PlanTray(EngineBridge& bridge, QWidget* parent = nullptr);

    const PlanTableModel& model() const { return *model_; }
    // Puts a control before the Undo button.
    void addControl(QWidget* control);

public Q_SLOTS:
    // The chosen one, or the newest that can be. What is under way is cancelled instead.
    void undo();

protected:
    void showEvent(QShowEvent* event) override;

private:
    void refresh();
    void showChosen();
    const PlanTableModel::Row* chosen() const;
    const PlanTableModel::Row* target() const;

    EngineBridge& bridge_;
    PlanTableModel* model_ = nullptr;
    QTableView* table_ = nullptr;
    QBoxLayout* line_ = nullptr;
    QLabel* newest_ = nullptr;
    QPushButton* open_ = nullptr;
    QPushButton* undo_ = nullptr;
};

}  // namespace foreshard::ui
