#pragma once
// The board of all jobs: their partitions on the machines, moved as those of one job are. Qt thread
// only.
#include "ui/board/shard_board.h"

class QAbstractItemModel;
class QLabel;

namespace foreshard::ui {

class AllJobsView final : public QWidget {
    Q_OBJECT

public:
    AllJobsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);
    ~AllJobsView() override;
    AllJobsView(const AllJobsView&) = delete;
    AllJobsView& operator=(const AllJobsView&) = delete;

    // Null until the view is shown with a catalog.
    ShardBoard* board() const { return board_.get(); }
    // For saving the page as a table.
    std::unique_ptr<QAbstractItemModel> partitionRows() const;

protected:
    void showEvent(QShowEvent* event) override;

private:
    class Link;

    void refresh();
    void showHint(const QString& preview);

    EngineBridge& bridge_;
    const Theme& theme_;
    QLabel* hint_;
    std::unique_ptr<Link> link_;
    std::unique_ptr<EngineBridge> picture_;
    std::unique_ptr<ShardBoard> board_;
};

}  // namespace foreshard::ui
