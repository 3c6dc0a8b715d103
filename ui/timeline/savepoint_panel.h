#pragma once
// Lists the engine's savepoints with their disk cost, and creates, restores and releases them. The
// list always shows the present, whatever the time range.
#include "ui/bridge/engine_bridge.h"

#include <QFrame>

class QComboBox;
class QLabel;
class QLineEdit;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class SavepointPanel final : public QFrame {
    Q_OBJECT
public:
    explicit SavepointPanel(EngineBridge& bridge, QWidget* parent = nullptr);

    void refresh();
    // Under the name that was entered. Checkpoint 0 is the newest one when the command arrives.
    void pin(ShardId shard, CheckpointId checkpoint);

private:
    QLayout* buildControls();
    void listShards(const ClusterSnapshot& newest);
    void listSavepoints(const ClusterSnapshot& newest);
    void enableControls();
    ShardId chosenShard() const;
    const SavepointSnapshot* chosenSavepoint() const;
    void sendForChosen(SavepointAction action);

    EngineBridge& bridge_;
    QComboBox* shard_;
    QLineEdit* name_;
    QPushButton* create_;
    QPushButton* restore_;
    QPushButton* release_;
    QLabel* note_;
    TextRowsModel* model_;
    QTableView* table_;
    std::vector<ShardId> shards_;                // in the order of shard_
    std::vector<SavepointSnapshot> savepoints_;  // in the order of the table
    std::optional<ShardId> followed_;            // the selection that shard_ has last adopted
};

}  // namespace foreshard::ui
