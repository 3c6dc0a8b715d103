#include "ui/cluster/machines_view.h"

#include "engine/common/model/maintenance.h"
#include "ui/bridge/partition_texts.h"
#include "ui/cluster/autoscale_panel.h"
#include "ui/cluster/invitation_dialog.h"
#include "ui/cluster/join_dialog.h"
#include "ui/cluster/machine_log_panel.h"
#include "ui/cluster/machine_process_buttons.h"
#include "ui/cluster/stop_preparation_button.h"
#include "ui/models/text_rows_model.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"

#include <QScrollBar>
#include <QTabWidget>

#include <algorithm>

namespace foreshard::ui {

MachinesView::MachinesView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      panel_(new ClusterPanel(theme, tr("Machines"), this)),
      model_(new TextRowsModel(machineHeaders(), this)),
      table_(makePlainTable(model_, tr("Machines of the cluster"), panel_)),
      tabs_(new QTabWidget(this)),
      log_(new MachineLogPanel(bridge, theme, this)),
      autoscale_(new AutoscalePanel(bridge, theme, this))
{
    model_->setNumberColumns({MachineRow::kPartitions, MachineRow::kShards, MachineRow::kLoad,
                              MachineRow::kCpu, MachineRow::kMemory, MachineRow::kDiskFree,
                              MachineRow::kResident, MachineRow::kSpilled});
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    panel_->addTable(table_);
    table_->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Fixed);
    table_->horizontalHeader()->setStretchLastSection(false);
    usage_ = panel_->addNote();
    usage_->setAccessibleName(tr("Usage"));
    note_ = panel_->addNote();
    addButtons();
    prepare_ = new StopPreparationButton(bridge, *panel_);
    process_ = new MachineProcessButtons(bridge, *panel_);
    QVBoxLayout* column = makePageColumn(this);
    column->setSpacing(space::kUnit);
    column->addWidget(panel_);
    tabs_->setObjectName(QStringLiteral("machineTabs"));
    tabs_->setDocumentMode(true);
    tabs_->tabBar()->setDrawBase(false);
    tabs_->tabBar()->setAccessibleName(tr("Details"));
    tabs_->addTab(log_, tr("Log"));
    tabs_->addTab(autoscale_, tr("Autoscaling"));
    autoscale_->column().addStretch(1);
    column->addWidget(tabs_, 1);
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            [this] { updateButtons(); });
    connect(table_, &QTableView::activated, this, [this] {
        if (const auto node = selectedRow().node) bridge_.selectNode(node->id);
    });
    refreshWhileVisible(this, bridge_, theme_, [this] { refresh(); });
}

void MachinesView::addButtons()
{
    add_ = panel_->addButton(tr("Add a machine\u2026"), [this] {
        auto* dialog = findChild<JoinDialog*>();
        if (dialog == nullptr) dialog = new JoinDialog(bridge_, theme_, this);
        dialog->show();
        dialog->raise();
    });
    invite_ = panel_->addButton(tr("Invite\u2026"), [this] {
        auto* dialog = findChild<InvitationDialog*>();
        if (dialog == nullptr) dialog = new InvitationDialog(bridge_, this);
        dialog->show();
        dialog->raise();
    });
    drain_ = panel_->addButton(tr("Drain"), [this] {
        if (const auto node = selectedRow().node) bridge_.send(DrainCommand{node->id}, {});
    });
    cordon_ = panel_->addButton(tr("Cordon"), [this] {
        if (const auto node = selectedRow().node)
            bridge_.send(CordonCommand{node->id, node->cordoned}, {});
    });
    remove_ = panel_->addButton(tr("Remove"), [this] {
        if (const auto machine = selectedRow().machine)
            bridge_.send(RemoveMachineCommand{machine->name}, {});
    });
}

MachineRow MachinesView::selectedRow() const
{
    const QModelIndexList cells = table_->selectionModel()->selectedIndexes();
    return cells.isEmpty() ? MachineRow{} : rows_.at(static_cast<std::size_t>(cells.front().row()));
}

// Of the selected machine, or else of the leader.
void MachinesView::showDetails()
{
    MachineRow row = selectedRow();
    prepare_->setMachine(row.machine ? row.machine->name : std::string());
    process_->setMachine(row.machine ? row.machine->name : std::string());
    for (const MachineRow& other : rows_)
        if (!row.machine && other.machine && other.machine->leads) row = other;
    log_->setMachine(row.machine ? row.machine->name : std::string());
    QString usage;
    if (bridge_.snapshot() && bridge_.live() && !(row.machine && row.needsAction))
        usage = usageText(row.machine ? row.machine->usage : bridge_.snapshot()->usage);
    if (row.machine && !row.cells[MachineRow::kVersion].isEmpty())
        usage += u' ' + tr("Version %1.").arg(row.cells[MachineRow::kVersion]);
    usage_->setVisible(!usage.isEmpty());
    usage_->setText(
        tr("%1: %2").arg(row.machine ? plainText(row.machine->name) : tr("Process"), usage));
}

void MachinesView::updateButtons()
{
    showDetails();
    const MachineRow row = selectedRow();
    const bool cluster = bridge_.newest() && !bridge_.newest()->machines.empty();
    const QString locked = changeObstacle(bridge_);
    const QString noNode =
        row.node ? QString() : tr("Select a row with a node to drain or cordon it.");
    QString stays;
    if (!row.machine)
        stays = tr("Select a machine to drain, cordon or remove it.");
    else if (row.machine->leads)
        stays = tr("To remove the leader, first let another machine take over in the Raft tab.");
    else if (row.machine->leaving)
        stays = tr("This machine is removed as soon as its shards have moved.");
    add_->setVisible(cluster);
    invite_->setVisible(cluster && bridge_.newest()->servesLogs);
    enableUnless(*invite_, {locked});
    remove_->setVisible(cluster);
    enableUnless(*add_, {locked});
    enableUnless(*drain_, {locked, noNode});
    enableUnless(*cordon_, {locked, noNode});
    enableUnless(*remove_, {locked, stays});
    cordon_->setText(row.node && row.node->cordoned ? tr("Uncordon") : tr("Cordon"));
    const bool partition = isOnePartition(bridge_.newest().get());
    drain_->setHidden(partition);
    cordon_->setHidden(partition);
    const QString single =
        partition ? tr(
            "This node is the partition's operator thread. Choose All partitions to manage the "
            "machines.")
                  : tr("This job runs in one process, and its nodes are threads.") + u' ' + noNode;
    // The table has room for only the beginning of a reason.
    const bool isUnsafe =
        row.machine && bridge_.snapshot() && !row.cells[MachineRow::kMaintenance].isEmpty()
        && stopVerdictOf(*bridge_.snapshot(), row.machine->name).safety == StopSafety::kUnsafe;
    const QString ofMachine = isUnsafe ? row.cells[MachineRow::kMaintenance] : stays;
    note_->setText(!locked.isEmpty() ? locked : cluster ? ofMachine : single);
}

void MachinesView::showRows(std::vector<MachineRow> rows)
{
    const QString selected = selectedRow().cells.value(MachineRow::kName);
    std::vector<QStringList> texts;
    QList<QColor> inks;
    int reselect = -1;
    for (const MachineRow& row : rows) {
        if (row.cells[MachineRow::kName] == selected) reselect = static_cast<int>(texts.size());
        std::ranges::replace(texts.emplace_back(row.cells), QString(), unknownText());
        inks << (row.needsAction ? theme_.tokens().failed : theme_.tokens().text);
    }
    model_->setRowInks(std::move(inks));
    model_->setRows(std::move(texts));
    rows_ = std::move(rows);
    // The selection follows the machine, not the row number.
    table_->selectionModel()->select(model_->index(reselect, 0), QItemSelectionModel::ClearAndSelect
                                                                     | QItemSelectionModel::Rows);
    // A version that all machines share is shown below the table.
    const auto unused = [this](int column) {
        QSet<QString> values{QString()};
        for (const MachineRow& row : rows_)
            values.insert(row.cells[column]);
        return values.size() <= (column == MachineRow::kVersion ? 2 : 1);
    };
    for (int column = MachineRow::kState; column < MachineRow::kColumns; ++column)
        table_->setColumnHidden(column, unused(column));
    fitColumns(*table_);
    // A fixed width keeps the columns still while the load changes.
    for (const auto& [column, widest] :
         {std::pair{MachineRow::kLoad, "0.000 %"}, {MachineRow::kCpu, "000 %"}}) {
        const int width =
            fontMetrics().horizontalAdvance(QLatin1String(widest)) + 2 * space::kAroundPanel;
        table_->setColumnWidth(column, std::max(width, table_->columnWidth(column)));
    }
    constexpr int kRowsInSight = 6;
    table_->setFixedHeight(table_->horizontalHeader()->sizeHint().height()
                           + std::min(model_->rowCount(), kRowsInSight) * table_->rowHeight(0)
                           + table_->horizontalScrollBar()->sizeHint().height());
}

void MachinesView::refresh()
{
    const SnapshotPtr& snapshot = bridge_.snapshot();
    panel_->setTitle(snapshot && snapshot->machines.empty() ? tr("Nodes") : tr("Machines"));
    // An old "safe to stop" could cost the last machine.
    const bool isKnown =
        bridge_.live() && (bridge_.rewound() || bridge_.linkState() != LinkState::kLost);
    showRows(snapshot ? machineRows(*snapshot, isKnown) : std::vector<MachineRow>());
    updateButtons();
    tabs_->setTabVisible(tabs_->indexOf(autoscale_), autoscale_->hasFigures());
    autoscale_->refresh();
}

void MachinesView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

}  // namespace foreshard::ui
