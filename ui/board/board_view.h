#pragma once
// The board page: the board or its table twin, a line that says what a gesture would do, and the
// actions on shards and nodes with their menus. Qt thread only.
#include "ui/board/board_bar.h"
#include "ui/board/plan_draft.h"
#include "ui/board/plan_tray.h"
#include "ui/board/shard_board.h"
#include "ui/models/shard_table_model.h"

#include <QAction>
#include <QWidget>

#include <functional>
#include <optional>

class QLabel;
class QMenu;
class QSortFilterProxyModel;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class BoardView final : public QWidget {
    Q_OBJECT

public:
    BoardView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);
    ~BoardView() override;

    ShardBoard& board() const { return *board_; }
    PlanDraft& draft() const { return *draft_; }
    BoardBar& bar() const { return *bar_; }
    bool showsTable() const;
    void setStale(bool stale);

    // For the menu bar and the palette; empty in read-only mode but for the table toggle.
    QList<QAction*> shardActions() const { return shardActions_; }
    QAction* tableAction() const { return actions_.table; }
    QAction* filterAction() const { return actions_.filter; }
    void applyTheme();

public Q_SLOTS:
    void setTable(bool table);
    void checkpointChosen();
    void showIntervalMenu(QPoint global);
    void showSplitMenu(QPoint global);
    // The first of the chosen shards takes over the others.
    void mergeChosen();

Q_SIGNALS:
    void whyRequested(foreshard::ShardId shard);
    void killRequested(foreshard::NodeId node);
    // Something is about to be drafted or chosen on the board: nobody should do so unseen.
    void seenWanted();

protected:
    bool event(QEvent* event) override;

private:
    void buildBar();
    void buildBoard();
    void buildTable();
    void buildActions();
    void showShardMenu(QPoint global);
    void showNodeMenu(NodeId node, QPoint global);
    void showPreview(const QString& text, bool possible);
    std::vector<ShardId> chosen() const;
    void selectRowOfSelection();

    EngineBridge& bridge_;
    const Theme& theme_;
    ShardBoard* board_ = nullptr;
    ShardTableModel* model_ = nullptr;
    QSortFilterProxyModel* sorted_ = nullptr;
    QTableView* table_ = nullptr;
    BoardBar* bar_ = nullptr;
    QStackedWidget* stack_ = nullptr;
    QLabel* hint_ = nullptr;
    PlanDraft* draft_ = nullptr;
    PlanTray* plans_ = nullptr;
    struct {
        QAction* table = nullptr;
        QAction* filter = nullptr;
        QAction* move = nullptr;
        QAction* stage = nullptr;
        QAction* checkpoint = nullptr;
        QAction* interval = nullptr;
        QAction* split = nullptr;
        QAction* merge = nullptr;
        QAction* balance = nullptr;
        QAction* undo = nullptr;
    } actions_;
    QList<QAction*> shardActions_;
};

}  // namespace foreshard::ui
