#include "ui/views/jobs_view.h"

#include "ui/bridge/console_hooks.h"
#include "ui/cluster/cluster_panel.h"
#include "ui/models/text_rows_model.h"
#include "ui/overview/pipeline_graph.h"
#include "ui/theme/formatting.h"
#include "ui/widgets/plain_table.h"

#include <QComboBox>

#include <map>

namespace foreshard::ui {
namespace {

bool isInTrouble(const CatalogEntry& entry)
{
    return entry.hasJob() && (entry.state == "failing" || !entry.problem.empty());
}

QString kindTextOf(const CatalogEntry& entry)
{
    const std::map<std::string, QString> texts = {
        {"schema", QObject::tr("Schema")}, {"table", QObject::tr("Table")},
        {"view", QObject::tr("View")},     {"materialized view", QObject::tr("Materialized view")},
        {"sink", QObject::tr("Sink")},     {"function", QObject::tr("Function")},
        {"secret", QObject::tr("Secret")}, {"reprocessing", QObject::tr("Reprocessing")},
        {"job", QObject::tr("Job")}};
    return texts.contains(entry.kind) ? texts.at(entry.kind) : engineText(entry.kind);
}

QString healthTextOf(const CatalogEntry& entry)
{
    if (!entry.hasJob()) return {};
    if (entry.state == "failing") return QObject::tr("Failing");
    if (!entry.runs()) return QObject::tr("Starting");
    if (entry.isInError) return QObject::tr("In error");
    return entry.problem.empty() ? QObject::tr("Running") : QObject::tr("Waiting");
}

QString listTextOf(const std::vector<std::string>& names)
{
    QStringList texts;
    for (const std::string& name : names)
        texts.append(engineText(name));
    texts.removeDuplicates();
    return texts.join(QStringLiteral(", "));
}

// The figures of a job that does not run are unknown.
QString rateTextOf(const CatalogEntry& entry)
{
    return entry.runs() ? formatRate(static_cast<double>(entry.recordsPerSecond)) : unknownText();
}

QString lagTextOf(const CatalogEntry& entry)
{
    return entry.runs() ? formatAge(static_cast<std::int64_t>(entry.lagMs)) : unknownText();
}

}  // namespace

std::vector<PipelineNode> catalogNodesOf(const std::vector<CatalogEntry>& catalog)
{
    std::vector<PipelineNode> nodes;
    std::map<std::string, std::size_t> places;
    for (const CatalogEntry& entry : catalog) {
        if (entry.kind != "table" && entry.kind != "view" && !entry.hasJob()) continue;
        PipelineNode node;
        node.card.title = engineText(entry.name);
        node.card.details = {kindTextOf(entry)};
        node.card.state = healthTextOf(entry);
        node.card.failed = isInTrouble(entry);
        if (entry.hasJob()) {
            node.card.view = QString::fromStdString(entry.name);
            node.card.figures = {{QObject::tr("Lag"), lagTextOf(entry)}};
        }
        for (const std::string& name : entry.reads) {
            if (!places.contains(name)) continue;
            node.inputs.push_back(places.at(name));
            node.column = std::max(node.column, nodes[places.at(name)].column + 1);
        }
        places[entry.name] = nodes.size();
        nodes.push_back(std::move(node));
    }
    return nodes;
}

JobsView::JobsView(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : QWidget(parent),
      bridge_(bridge),
      theme_(theme),
      graph_(new PipelineGraph(theme, this)),
      rows_(new TextRowsModel({tr("Name"), tr("Kind"), tr("State"), tr("Machines"), tr("Records/s"),
                               tr("Lag"), tr("Problem")},
                              this)),
      table_(makePlainTable(rows_, tr("Jobs and objects"), this))
{
    auto* panel = new ClusterPanel(theme, tr("Jobs and objects"), this);
    open_ = panel->addButton(tr("Open the job"), [this] { openJob(selectedJob()); });
    note_ = panel->addNote();
    note_->setText(
        tr("Tables, views and sinks appear here when you create them with SQL, as an operator of "
           "--pg-listen."));
    panel->addTable(table_);
    table_->setMinimumHeight(8 * space::kRowHeight);
    graph_->setAccessibleName(tr("What reads what"));
    QVBoxLayout* column = makePageColumn(this);
    column->addWidget(panel, 1);
    column->addWidget(graph_);
    rows_->setNumberColumns({4, 5});
    connect(table_, &QTableView::activated, this, [this] { openJob(selectedJob()); });
    connect(table_->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            [this] { open_->setEnabled(!selectedJob().isEmpty()); });
    connect(graph_, &PipelineGraph::viewWanted, this,
            [this](const QString& name) { openJob(name); });
    refreshWhileVisible(this, bridge_, theme_, [this] { refresh(); });
}

void JobsView::showEvent(QShowEvent* event)
{
    QWidget::showEvent(event);
    refresh();
}

void JobsView::refresh()
{
    const SnapshotPtr now = bridge_.newest();
    if (!now) return;
    std::vector<QStringList> rows;
    QList<QColor> inks;
    for (const CatalogEntry& entry : now->catalog) {
        rows.push_back({engineText(entry.name), kindTextOf(entry), healthTextOf(entry),
                        listTextOf(entry.machines), entry.hasJob() ? rateTextOf(entry) : QString(),
                        entry.hasJob() ? lagTextOf(entry) : QString(), engineText(entry.problem)});
        inks.append(isInTrouble(entry) ? theme_.tokens().failed : theme_.tokens().text);
    }
    const bool hasNewRows = std::ssize(rows) != rows_->rowCount();
    rows_->setRowInks(inks);
    rows_->setRows(std::move(rows));
    if (hasNewRows) fitColumns(*table_);
    std::vector<PipelineNode> nodes = catalogNodesOf(now->catalog);
    graph_->setVisible(!nodes.empty());
    if (!nodes.empty()) graph_->setNodes(std::move(nodes));
    note_->setVisible(now->catalog.empty());
    open_->setEnabled(!selectedJob().isEmpty());
}

QString JobsView::selectedJob() const
{
    const SnapshotPtr now = bridge_.newest();
    const QModelIndexList selected = table_->selectionModel()->selectedIndexes();
    if (!now || selected.isEmpty() || selected.front().row() >= std::ssize(now->catalog)) return {};
    const CatalogEntry& entry = now->catalog[static_cast<std::size_t>(selected.front().row())];
    return entry.hasJob() ? QString::fromStdString(entry.name) : QString();
}

void JobsView::openJob(const QString& name)
{
    if (!name.isEmpty() && bridge_.hooks() && bridge_.hooks()->openJob)
        bridge_.hooks()->openJob(name);
}

QWidget* makeJobFilter(EngineBridge& bridge, QWidget* parent)
{
    auto* holder = new QWidget(parent);
    auto* box = new QComboBox(holder);
    box->setAccessibleName(QObject::tr("Job filter"));
    box->setToolTip(QObject::tr("Chooses the job that all pages show."));
    box->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    auto* row = new QHBoxLayout(holder);
    row->setContentsMargins(0, 2, space::kBetweenCards, 0);
    row->addWidget(box);
    QObject::connect(box, &QComboBox::activated, &bridge, [&bridge, box] {
        if (bridge.hooks() && bridge.hooks()->openJob)
            bridge.hooks()->openJob(box->currentData().toString());
    });
    auto refresh = [&bridge, holder, box, listed = QStringList()]() mutable {
        const SnapshotPtr& now = bridge.newest();
        QStringList names;
        for (std::size_t i = 0; now && i < now->catalog.size(); ++i)
            if (now->catalog[i].hasJob())
                names.append(QString::fromStdString(now->catalog[i].name));
        holder->setVisible(!names.isEmpty());
        if (std::exchange(listed, names) == names) return;
        box->clear();
        box->addItem(QObject::tr("Whole cluster"), QString());
        for (const QString& name : names)
            box->addItem(engineText(name.toStdString()), name);
        if (now)
            box->setCurrentIndex(std::max(0, box->findData(QString::fromStdString(now->jobName))));
    };
    refresh();
    QObject::connect(&bridge, &EngineBridge::snapshotChanged, holder, refresh);
    return holder;
}

}  // namespace foreshard::ui
