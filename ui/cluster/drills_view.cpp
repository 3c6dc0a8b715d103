#include "ui/cluster/drills_view.h"

#include "ui/bridge/partition_texts.h"
#include "ui/cluster/drill_texts.h"
#include "ui/cluster/wrapped_rows.h"
#include "ui/models/text_rows_model.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QComboBox>

namespace foreshard::ui {
namespace {

std::optional<std::uint32_t> selectedTarget(DrillScope scope, const EngineBridge& bridge)
{
    if (scope == DrillScope::kNode && bridge.selectedNode()) return bridge.selectedNode()->value;
    if (scope == DrillScope::kPartition) return bridge.selectedPartition();
    for (const ShardSnapshot& shard : bridge.newest()->shards) {
        if (shard.id != bridge.selectedShard()) continue;
        if (scope == DrillScope::kNode) return shard.node.value;
        if (scope == DrillScope::kShard) return shard.id.value;
    }
    return std::nullopt;
}

}  // namespace

DrillsView::DrillsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      kind_(new QComboBox(this)),
      target_(new QComboBox(this)),
      run_(new QPushButton(tr("Run drill"), this)),
      results_(new TextRowsModel({tr("Time (UTC)"), tr("Drill"), tr("Recovery target"),
                                  tr("Forecast"), tr("Measured"), tr("Outcome")},
                                 this))
{
    QVBoxLayout* column = makePageColumn(this);
    column->addWidget(buildForm());
    column->addWidget(buildResults(), 1);
    connect(kind_, &QComboBox::currentIndexChanged, this, [this] {
        // The same number would mean another kind of target.
        const QSignalBlocker quiet(target_);
        target_->clear();
        targets_.clear();
        presetTarget();
    });
    connect(target_, &QComboBox::currentIndexChanged, this, [this] { refreshForm(); });
    connect(run_, &QPushButton::clicked, this, [this] { bridge_.send(chosen(), {}); });
    connect(&bridge_, &EngineBridge::selectionChanged, this, [this] {
        if (isVisible()) presetTarget();
    });
    refreshWhileVisible(this, bridge_, theme_, [this] { refresh(); });
}

QWidget* DrillsView::buildForm()
{
    auto* panel = new ClusterPanel(theme_, tr("Run a drill"), this);
    offerDrills(false);
    target_->setPlaceholderText(tr("Choose a target"));
    auto* row = new QHBoxLayout;
    for (const auto& [name, box] : {std::pair{tr("Drill"), kind_}, {tr("Target"), target_}}) {
        box->setAccessibleName(name);
        box->setMinimumWidth(space::kCardWidth);
        box->setSizeAdjustPolicy(QComboBox::AdjustToContents);
        row->addWidget(new QLabel(name, panel));
        row->addWidget(box);
        row->addSpacing(space::kBetweenCards);
    }
    row->addWidget(run_);
    row->addStretch(1);
    panel->column().addLayout(row);
    explanation_ = panel->addNote();
    return panel;
}

QWidget* DrillsView::buildResults()
{
    constexpr int kNameColumn = 1;
    constexpr int kNameWidth = 164;
    constexpr int kOutcomeColumn = 5;
    auto* panel = new ClusterPanel(theme_, tr("Drill results"), this);
    results_->setNumberColumns({2, 3, 4});
    table_ = makePlainTable(results_, tr("Drills, newest first"), panel);
    for (int column = 0; column < kOutcomeColumn; ++column) {
        const QString header =
            results_->headerData(column, Qt::Horizontal, Qt::DisplayRole).toString();
        table_->setColumnWidth(column,
                               fontMetrics().horizontalAdvance(header) + 2 * space::kAroundPanel);
    }
    table_->setColumnWidth(kNameColumn, kNameWidth);
    table_->horizontalHeader()->setSectionResizeMode(kOutcomeColumn, QHeaderView::Stretch);
    wrapRows(table_, {kNameColumn, kOutcomeColumn});
    empty_ = makeEmptyLabel(tr("No drills yet. Run one to compare the measured recovery time with "
                               "its target and forecast."),
                            panel);
    panel->addTable(table_);
    panel->column().addWidget(empty_, 1);
    return panel;
}

void DrillsView::offerDrills(bool partitioned)
{
    const QSignalBlocker quietKind(kind_);
    const QSignalBlocker quietTarget(target_);
    partitioned_ = partitioned;
    kind_->clear();
    target_->clear();
    targets_.clear();
    for (const DrillCommand& drill : offeredDrills(partitioned))
        kind_->addItem(drillInfo(drill, partitioned).name);
}

DrillCommand DrillsView::chosen() const
{
    DrillCommand drill =
        offeredDrills(partitioned_).at(static_cast<std::size_t>(kind_->currentIndex()));
    drill.node = NodeId{target_->currentData().toUInt()};
    return drill;
}

void DrillsView::presetTarget()
{
    refreshForm();
    if (!bridge_.newest()) return;
    if (const auto selected = selectedTarget(drillInfo(chosen(), partitioned_).scope, bridge_))
        target_->setCurrentIndex(target_->findData(*selected));
    refreshForm();
}

void DrillsView::refreshForm()
{
    if (isWholeCluster(bridge_.newest().get()) != partitioned_) offerDrills(!partitioned_);
    const DrillInfo info = drillInfo(chosen(), partitioned_);
    QString obstacle = changeObstacle(bridge_);
    if (const SnapshotPtr& snapshot = bridge_.newest()) {
        if (obstacle.isEmpty()) obstacle = drillObstacle(chosen().kind, *snapshot);
        if (auto targets = drillTargets(info.scope, *snapshot); targets != targets_) {
            // A target that has disappeared is never replaced by another one.
            const QSignalBlocker quiet(target_);
            const QVariant kept = target_->currentData();
            targets_ = std::move(targets);
            target_->clear();
            for (const std::uint32_t target : targets_)
                target_->addItem(drillTargetName(info.scope, target, *snapshot), target);
            const bool only = targets_.size() == 1 && !kept.isValid();
            target_->setCurrentIndex(only ? 0 : target_->findData(kept));
        }
    }
    enableUnless(*run_,
                 {obstacle, target_->currentIndex() < 0 ? tr("Choose a target") : QString()});
    explanation_->setText(info.explanation + u' ' + obstacle);
}

void DrillsView::refresh()
{
    refreshForm();
    std::vector<QStringList> rows;
    QList<QColor> inks;
    if (const SnapshotPtr& snapshot = bridge_.snapshot()) {
        for (auto drill = snapshot->drills.rbegin(); drill != snapshot->drills.rend(); ++drill) {
            rows.push_back(drillRow(*drill, *snapshot));
            inks << (drillFailed(*drill) ? theme_.tokens().failed : theme_.tokens().text);
        }
    }
    table_->setColumnHidden(2, partitioned_);  // the target does not cover the loss of a machine
    table_->setVisible(!rows.empty());
    empty_->setVisible(rows.empty());
    results_->setRowInks(std::move(inks));
    results_->setRows(std::move(rows));
}

void DrillsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
    presetTarget();
}

}  // namespace foreshard::ui
