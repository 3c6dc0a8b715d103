#include "ui/start/start_page.h"

#include "ui/models/text_rows_model.h"
#include "ui/start/connect_dialog.h"
#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"
#include "ui/widgets/empty_label.h"
#include "ui/widgets/plain_table.h"

#include <QBoxLayout>
#include <QFileDialog>
#include <QShortcut>

namespace foreshard::ui {
namespace {

constexpr int kListRefreshMs = 500;

QString entryTypeText(const SavedCluster& entry)
{
    if (entry.kind == ClusterKind::kJob) return StartPage::tr("Job");
    if (entry.kind == ClusterKind::kConnect) return StartPage::tr("Cluster");
    if (entry.kind == ClusterKind::kStream) return StartPage::tr("Recent file");
    return entry.where.endsWith(u".fsrec") ? StartPage::tr("Recording")
                                           : StartPage::tr("Data directory");
}

// Adds what only the running engine knows.
void addEngineState(JobStatus& status, const ClusterSnapshot& live)
{
    if (status.entry.kind == ClusterKind::kConnect)
        status.state = live.state == EngineState::kFailed ? JobState::kFailed
                       : live.state == EngineState::kDone ? JobState::kStopped
                                                          : JobState::kRunning;
    for (const std::string& problem :
         {live.failure, live.source.problem, live.source.sight.waitingFor, live.sink.problem})
        if (status.error.empty()) status.error = problem;
}

QStringList entryRow(const JobStatus& status, const ClusterSnapshot* live)
{
    const SavedCluster& entry = status.entry;
    QString state = jobStateText(status);
    if (entry.kind == ClusterKind::kConnect && live == nullptr) state = StartPage::tr("No answer");
    if (entry.kind == ClusterKind::kOpen && status.state == JobState::kNew) state = unknownText();
    if (status.state == JobState::kRunning && !status.error.empty())
        state = StartPage::tr("Waiting");
    const QString place = entry.kind == ClusterKind::kJob      ? plainText(status.source)
                          : entry.kind == ClusterKind::kStream ? streamOf(entry.where).source
                                                               : entry.where;
    return {titleOf(entry),
            entryTypeText(entry),
            state,
            live != nullptr ? formatRate(live->recordsPerSecond) : unknownText(),
            live != nullptr ? sourceLagText(*live) : unknownText(),
            place};
}

}  // namespace

StartPage::StartPage(JobContext context, QWidget* parent)
    : QDialog(parent), context_(context), actions_(new JobActions(context, {}, this))
{
    setWindowTitle(tr("Foreshard"));
    setWindowIcon(applicationIcon());
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(QMargins() + space::kAroundPanel + space::kInCard);
    column->setSpacing(space::kBetweenCards);
    auto* title = new QLabel(tr("Jobs and clusters"), this);
    title->setFont(context.theme.title());
    column->addWidget(title);
    column->addLayout(buildWays());
    buildList();
    column->addWidget(table_, 1);
    column->addWidget(empty_, 1);
    column->addWidget(details_ = makeNote(tr("Details"), this));
    column->addWidget(message_ = makeNote(tr("Message"), this));
    column->addLayout(buildButtons());
    connect(actions_, &JobActions::opened, this, &StartPage::choose);
    connect(actions_, &JobActions::saved, this,
            [this](const SavedCluster& job) { refresh(job.where); });
    connect(actions_, &JobActions::deleted, this, [this] { refresh({}); });
    connect(actions_, &JobActions::noted, this,
            [this](const QString& text, bool failed) { showNote(*message_, text, failed); });
    connect(&timer_, &QTimer::timeout, this, [this] { refresh(selected().entry.where); });
    timer_.start(kListRefreshMs);
    resize(1100, 560);
    refresh({});
    if (!entries_.empty()) table_->setFocus();
}

void StartPage::showProblem(const QString& problem) { showNote(*message_, problem, true); }

QLayout* StartPage::buildWays()
{
    auto* row = new QHBoxLayout;
    QPushButton* create = makeActionButton(actions_->action(JobAct::kNew), this);
    create->setProperty("role", QStringLiteral("primary"));
    row->addWidget(create);
    const auto add = [this, row](const QString& text, auto act) {
        QPushButton* button = makeFormButton(text, this);
        row->addWidget(button);
        connect(button, &QPushButton::clicked, this, act);
        return button;
    };
    const auto inspect = [this](const QString& path) {
        if (!path.isEmpty()) choose({ClusterKind::kOpen, path, {}, ClusterMode::kReadOnly});
    };
    add(tr("Connect to a cluster\u2026"), [this] { askToConnect({}); });
    add(tr("Open a data directory\u2026"), [this, inspect] {
        inspect(QFileDialog::getExistingDirectory(this, tr("Data directory")));
    });
    add(tr("Open a recording\u2026"), [this, inspect] {
        inspect(QFileDialog::getOpenFileName(this, tr("Recording"), {}, tr("Recording (*.fsrec)")));
    });
    row->addStretch(1);
    add(tr("Start the demo"), [this] { choose({}); })
        ->setToolTip(
            tr("An embedded cluster on a synthetic stream. Its data is deleted when you quit."));
    return row;
}

void StartPage::buildList()
{
    model_ = new TextRowsModel(
        {tr("Name"), tr("Type"), tr("State"), tr("Rate"), tr("Lag"), tr("Source or address")},
        this);
    model_->setNumberColumns({3, 4});
    table_ = makePlainTable(model_, tr("Jobs and clusters"), this);
    table_->setSelectionMode(QAbstractItemView::SingleSelection);
    table_->setTextElideMode(Qt::ElideMiddle);
    int column = 0;
    for (const int width : {190, 115, 155, 125, 140})
        table_->setColumnWidth(column++, width);
    table_->horizontalHeader()->setStretchLastSection(true);
    empty_ =
        makeEmptyLabel(tr("No jobs yet. A job reads a file, Kafka or NATS, and keeps its results "
                          "up to date. Create one, or start the demo to see a cluster at work."),
                       this);
    connect(table_, &QTableView::activated, this, &StartPage::openSelected);
    connect(table_->selectionModel(), &QItemSelectionModel::currentRowChanged, this, [this] {
        showProblem({});
        followSelection();
    });
    auto* remove = new QShortcut(QKeySequence::Delete, table_);
    remove->setContext(Qt::WidgetShortcut);
    connect(remove, &QShortcut::activated, this, &StartPage::removeSelected);
}

QLayout* StartPage::buildButtons()
{
    auto* row = new QHBoxLayout;
    row->addWidget(open_ = makeFormButton(tr("Open"), this));
    for (const JobAct act : {JobAct::kStart, JobAct::kStop, JobAct::kEdit, JobAct::kDuplicate,
                             JobAct::kCopy, JobAct::kDelete}) {
        QPushButton* button = makeActionButton(actions_->action(act), this);
        connect(button, &QPushButton::pressed, this, [this] { showProblem({}); });
        buttons_.emplace_back(act, button);
        row->addWidget(button);
    }
    row->addWidget(connection_ = makeFormButton(tr("Edit the connection\u2026"), this));
    row->addWidget(forget_ = makeFormButton(tr("Remove from the list"), this));
    row->addStretch(1);
    connect(open_, &QPushButton::clicked, this, &StartPage::openSelected);
    connect(connection_, &QPushButton::clicked, this, [this] { askToConnect(selected().entry); });
    connect(forget_, &QPushButton::clicked, this, &StartPage::removeSelected);
    return row;
}

JobStatus StartPage::selected() const
{
    const auto row = static_cast<std::size_t>(table_->currentIndex().row());
    return row < entries_.size() ? entries_[row] : JobStatus{};
}

void StartPage::refresh(const QString& select)
{
    entries_ = context_.jobs.jobs();
    for (const SavedCluster& cluster : savedClusters())
        entries_.push_back(context_.jobs.status(cluster));
    std::vector<QStringList> rows;
    QList<QColor> inks;
    int current = 0;
    const Tokens& tokens = context_.theme.tokens();
    for (JobStatus& one : entries_) {
        if (one.entry.where == select) current = static_cast<int>(rows.size());
        if (one.entry.kind == ClusterKind::kConnect) one.endpoint = one.entry.where.toStdString();
        const auto live = one.endpoint.empty() ? nullptr : context_.jobs.watch(one.endpoint);
        if (live) addEngineState(one, *live);
        rows.push_back(entryRow(one, live.get()));
        inks << (!one.error.empty() ? tokens.failed : one.active() ? tokens.text : tokens.textSoft);
    }
    model_->setRowInks(inks);
    model_->setRows(std::move(rows));
    if (table_->currentIndex().row() != current) table_->selectRow(current);
    table_->setVisible(!entries_.empty());
    empty_->setVisible(entries_.empty());
    followSelection();
}

void StartPage::followSelection()
{
    const JobStatus status = selected();
    const bool job = status.entry.kind == ClusterKind::kJob;
    actions_->setTarget(status);
    for (const auto& [act, button] : buttons_)
        button->setVisible(actions_->action(act)->isVisible() && (job || button->isEnabled()));
    open_->setVisible(!entries_.empty());
    connection_->setVisible(status.entry.kind == ClusterKind::kConnect);
    forget_->setVisible(!entries_.empty() && !job);
    if (!status.error.empty()) return showNote(*details_, jobMessage(status.error), true);
    showNote(*details_, job ? tr("Job file: %1").arg(status.entry.where) + u'\n'
                                  + tr("Data directory: %1").arg(plainText(status.data))
                            : QString());
}

void StartPage::openSelected()
{
    const SavedCluster entry = selected().entry;
    if (entry.kind == ClusterKind::kStream && !context_.readOnly)
        return actions_->action(JobAct::kEdit)->trigger();
    if (!entry.where.isEmpty()) choose(entry);
}

void StartPage::removeSelected()
{
    if (selected().entry.kind == ClusterKind::kJob)
        return actions_->action(JobAct::kDelete)->trigger();
    forgetCluster(selected().entry);
    refresh({});
}

void StartPage::askToConnect(const SavedCluster& cluster)
{
    auto* dialog = new ConnectDialog(cluster, this);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    connect(dialog, &QDialog::accepted, this, [this, dialog, cluster] {
        // Otherwise the remembered mode and environment would replace the default ones.
        if (dialog->cluster().where == cluster.where) saveCluster(dialog->cluster());
        choose(dialog->cluster());
    });
    dialog->open();
}

void StartPage::choose(const SavedCluster& cluster)
{
    chosen_ = cluster;
    accept();
}

}  // namespace foreshard::ui
