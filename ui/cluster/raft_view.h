#pragma once
// The Raft view: the members of the control log, who led when, the log's changes of the shard map,
// and the resulting map.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

#include <array>

class QLabel;
class QStackedWidget;
class QTableView;

namespace foreshard::ui {

class ClusterPanel;
class MemberPanel;
class RaftLogModel;
class TermStrip;
class TextRowsModel;

class RaftView final : public QWidget {
    Q_OBJECT
public:
    explicit RaftView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

protected:
    void showEvent(QShowEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

private:
    enum Number {
        kTerm,
        kCommit,
        kApplied,
        kLeader,
        kNumbers
    };

    QWidget* buildNumbers();
    QWidget* buildLeaders();
    QWidget* buildLog();
    QWidget* buildChanges();
    void showChanges(WallMillis untilMs);
    QWidget* buildMap();
    void showShardPanels();
    void showNumbers(const ClusterSnapshot& snapshot);
    void showMap(const ClusterSnapshot& snapshot);
    void refresh();

    EngineBridge& bridge_;
    const Theme& theme_;
    MemberPanel* members_;
    RaftLogModel* log_;
    TextRowsModel* map_;
    TermStrip* strip_;
    std::array<QLabel*, kNumbers> numbers_{};
    QLabel* quorum_ = nullptr;
    QLabel* failover_ = nullptr;
    QLabel* termSummary_ = nullptr;
    QWidget* owners_ = nullptr;
    ClusterPanel* logPanel_ = nullptr;
    ClusterPanel* mapPanel_ = nullptr;
    QTableView* logTable_ = nullptr;
    QStackedWidget* pages_ = nullptr;
    struct {
        ClusterPanel* panel = nullptr;
        TextRowsModel* rows = nullptr;
    } changes_;  // of a partitioned cluster, whose control log has no shard map
};

}  // namespace foreshard::ui
