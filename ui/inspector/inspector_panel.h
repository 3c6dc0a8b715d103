#pragma once
// Everything about the selected shard, shards or node: what one wants to know first as sentences,
// then figures, and the acts that can be done. Figures change in place; the layout never jumps. Qt
// thread only.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QBoxLayout;
class QFormLayout;
class QLabel;
class QPushButton;
class QStackedWidget;

namespace foreshard::ui {

class ForecastBand;

class InspectorPanel final : public QWidget {
    Q_OBJECT

public:
    InspectorPanel(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    void refresh();
    void applyTheme();
    // What a view has to say of something that is neither shard nor node, in their place while
    // `shown`. Takes ownership.
    void lend(QWidget* page);
    void showLent(bool shown);
    bool hasContent() const;

Q_SIGNALS:
    void contentChanged();
    void moveRequested();
    void intervalRequested(QPoint global);
    void checkpointRequested();
    void whyRequested();
    void killRequested(foreshard::NodeId node);
    void drainRequested(foreshard::NodeId node);
    void cordonRequested(foreshard::NodeId node);

private:
    struct Page {
        QWidget* widget = nullptr;
        QLabel* title = nullptr;
        QLabel* lead = nullptr;  // class or state, in words
        QLabel* big = nullptr;   // the one number that matters
        QLabel* bigNote = nullptr;
        QLabel* answer = nullptr;  // sentences
        QFormLayout* form = nullptr;
        QBoxLayout* acts = nullptr;  // below what scrolls
        QList<QLabel*> values;
    };

    Page makePage(const QStringList& names);
    void buildShardPage();
    void buildSeveralPage();
    void buildNodePage();
    void buildPartitionPage();
    void addActs(Page& page);
    ForecastBand* addBand(Page& page);
    void showShard(const ShardSnapshot& shard);
    void showSeveral(const ClusterSnapshot& snapshot);
    void showNode(const NodeSnapshot& node);
    void showPartition(const PartitionSnapshot& partition);

    EngineBridge& bridge_;
    const Theme& theme_;
    QStackedWidget* pages_ = nullptr;
    QWidget* empty_ = nullptr;
    QWidget* lent_ = nullptr;
    bool showsLent_ = false;
    Page shardPage_;
    ForecastBand* band_ = nullptr;
    Page severalPage_;
    Page nodePage_;
    ForecastBand* nodeBand_ = nullptr;
    QPushButton* cordon_ = nullptr;
    QPushButton* kill_ = nullptr;
    QList<QPushButton*> changing_;  // those that change something
    Page partitionPage_;
};

}  // namespace foreshard::ui
