#include "app/console/open_entries.h"

#include "app/console/clusters/connections.h"
#include "app/console/clusters/local_machines.h"
#include "app/console/jobs/job_directory.h"
#include "app/console/open_backend.h"
#include "ui/bridge/health/survivor.h"
#include "ui/bridge/sample_story.h"
#include "ui/theme/formatting.h"
#include "ui/window/status/status_message_bar.h"
#include "ui/window/status/status_panels.h"
#include "ui/workbench/workbench.h"

#include <QApplication>
#include <QDir>
#include <QMenu>

namespace foreshard {
namespace {

// By then the window has painted, and has loaded the libraries that it needs for that.
constexpr std::uint64_t kSnapshotsBeforeModel = 3;
// Longer than an election, or the restart of the machines for a new job.
constexpr qint64 kExplainSilenceAfterMs = 8000;
constexpr qint64 kExplainRemoteSilenceAfterMs = 2500;  // its key may have been revoked

// The engine of a running job, or else its directory. Nothing while it changes between the two.
std::optional<ui::SavedCluster> linkOf(const ui::JobStatus& job)
{
    if (job.active() && job.state != ui::JobState::kRunning) return std::nullopt;
    if (job.endpoint.empty())
        return ui::SavedCluster{ui::ClusterKind::kOpen, QString::fromStdString(job.data)};
    return ui::SavedCluster{ui::ClusterKind::kConnect, QString::fromStdString(job.endpoint)};
}

// A dialog or menu of a view may be running an event loop.
bool mayDeleteViews()
{
    return QApplication::activeModalWidget() == nullptr
           && QApplication::activePopupWidget() == nullptr
           && QApplication::mouseButtons() == Qt::NoButton;
}

// The folder remains if it has backups or the user's files.
bool isDeleted(const LocalFolder& folder)
{
    return !QFile::exists(QString::fromStdString(folder.path)) || !folder.isInUse().ok();
}

void startWaitingModel(Backend& backend)
{
    if (backend.bridge->snapshotsSeen() < kSnapshotsBeforeModel) return;
    if (!std::exchange(backend.modelWaits, false)) return;
    // Only a remote predictor can be refused.
    const Status started = backend.engine->startPredictor();
    FS_CHECK(started.ok());
}

}  // namespace

OpenEntries::OpenEntries(ui::ClusterWindow& window, const ui::Theme& theme, EntryList& list,
                         ui::MainWindow::Options options, Hooks hooks)
    : window_(window),
      theme_(theme),
      list_(list),
      options_(std::move(options)),
      hooks_(std::move(hooks))
{
    const auto release = [this](const ui::EngineBridge* bridge) {
        const auto gone = std::ranges::find_if(entries_, [bridge](const OpenEntry& one) {
            return one.backend->bridge.get() == bridge;
        });
        gone->view = nullptr;
        if (closeBackend(*gone->backend)) entries_.erase(gone);
    };
    QObject::connect(&window_, &ui::ClusterWindow::removed, &window_, release);
}

OpenEntry* OpenEntries::find(const ui::SavedCluster& cluster)
{
    for (OpenEntry& entry : entries_)
        if (entry.view != nullptr && ui::isSameEntry(entry.cluster, cluster)) return &entry;
    return nullptr;
}

Status OpenEntries::open(ui::SavedCluster cluster, const QString& startView)
{
    cluster = ui::asRemembered(cluster);
    if (const auto folder = localFolderOf(cluster); folder && cluster.name.isEmpty())
        cluster.name = QDir(QString::fromStdString(folder->path)).dirName();
    if (cluster.kind == ui::ClusterKind::kStream) {
        FS_TRY(cluster, startAsJob(cluster));
    }
    if (cluster.kind == ui::ClusterKind::kJob) {
        // A damaged file opens, so that the job can be deleted.
        if (!QFile::exists(cluster.where)) FS_TRY_STATUS(list_.jobs().load(cluster));
        cluster = list_.jobs().status(cluster).entry;
    }
    if (const OpenEntry* entry = find(cluster)) {
        window_.showCluster(cluster);
        entry->view->showView(startView);
        return {};
    }
    if (window_.full())
        return Error{Errc::kBusy,
                     "open another cluster: the limit of open clusters is reached: close one"};
    FS_TRY(OpenEntry linked, link(cluster));
    OpenEntry& entry = entries_.emplace_back(std::move(linked));
    equip(entry, window_.add(*entry.backend->bridge, prepare(entry, startView)));
    if (!options_.persist) return {};
    // Opening it read-only once does not change the saved mode.
    if (cluster.kind != ui::ClusterKind::kLocalCluster)
        ui::saveCluster(ui::asRemembered({.kind = cluster.kind,
                                          .where = cluster.where,
                                          .name = cluster.name,
                                          .keys = cluster.keys}));
    return {};
}

bool OpenEntries::openOrReport(const ui::SavedCluster& cluster, const QString& startView)
{
    const Status status = open(cluster, startView);
    if (!status.ok()) window_.showError(status.error());
    return status.ok();
}

Status OpenEntries::update(const ui::SavedCluster& cluster)
{
    OpenEntry* entry = find(cluster);
    return entry == nullptr || entry->cluster == cluster ? Status{} : relink(*entry, cluster);
}

void OpenEntries::close(const ui::SavedCluster& cluster)
{
    if (OpenEntry* entry = find(cluster)) window_.remove(*std::exchange(entry->view, nullptr));
}

Result<ui::SavedCluster> OpenEntries::startAsJob(const ui::SavedCluster& stream)
{
    LocalJobs& jobs = list_.jobs();
    FS_TRY(ui::JobDraft draft, jobs.load(stream));
    draft.data = jobs.unusedDataDirectory(draft.name);
    FS_TRY(ui::SavedCluster job, jobs.save(draft));
    ui::forgetCluster(stream);
    FS_TRY_STATUS(jobs.start(job.where, {}));
    return job;
}

Result<OpenEntry> OpenEntries::link(const ui::SavedCluster& cluster, const QString& catalogJob)
{
    const QString keys = list_.defaultKeys();
    if (isConnection(cluster)) {
        const ui::SavedCluster resolved = resolveConnection(cluster, keys);
        FS_TRY(auto backend, openBackend(resolved, resolved.keys, catalogJob));
        OpenEntry entry{cluster, resolved, std::move(backend)};
        entry.job = catalogJob;
        return entry;
    }
    const bool job = cluster.kind == ui::ClusterKind::kJob;
    const std::optional<ui::SavedCluster> linked =
        job ? linkOf(list_.jobs().status(cluster)) : cluster;
    if (linked) {
        auto backend = openBackend(*linked, keys);
        if (backend.ok()) return OpenEntry{cluster, *linked, std::move(*backend)};
        if (!job) return backend.error();
    }
    // There is nothing to read yet, so the view waits for the engine.
    const ui::SavedCluster awaited{ui::ClusterKind::kConnect,
                                   QString::fromStdString(defaultEndpointOf(cluster.where))};
    FS_TRY(auto backend, openBackend(awaited, keys));
    return OpenEntry{cluster, linked.value_or(awaited), std::move(backend)};
}

Status OpenEntries::relink(OpenEntry& entry, const ui::SavedCluster& cluster)
{
    FS_TRY(OpenEntry next, link(cluster, entry.job));
    ui::MainWindow& view = window_.replace(*entry.view, *next.backend->bridge,
                                           prepare(next, entry.view->currentView()));
    entry = std::move(next);
    equip(entry, view);
    return {};
}

void OpenEntries::openJob(const ui::SavedCluster& cluster, const QString& job)
{
    OpenEntry* const entry = find(cluster);
    if (entry == nullptr) return;
    const bool leavesList = entry->view->currentView() == QLatin1String("jobs") && !job.isEmpty();
    if (std::exchange(entry->job, job) != job)
        if (const Status linked = relink(*entry, cluster); !linked.ok())
            return window_.showError(linked.error());
    if (leavesList) entry->view->showView(QStringLiteral("overview"));
}

ui::MainWindow::Options OpenEntries::prepare(OpenEntry& entry, const QString& startView)
{
    auto hooks = std::make_shared<ui::ConsoleHooks>();
    hooks->openDemo = [this](const QString& scenario) {
        close({});
        const QString name =
            scenario.endsWith(u"-cluster") ? QObject::tr("Sample cluster") : QString();
        QTimer::singleShot(0, &window_,
                           [=, this] { openOrReport({.where = scenario, .name = name}); });
    };
    hooks->openJob = [this, cluster = entry.cluster](const QString& job) {
        QTimer::singleShot(0, &window_, [=, this] { openJob(cluster, job); });
    };
    if (const std::optional<LocalFolder> folder = localFolderOf(entry.cluster))
        addMachineHooks(*hooks, *folder, list_.program());
    entry.backend->bridge->hooks() = std::move(hooks);
    ui::MainWindow::Options options = options_;
    options.cluster = entry.cluster;
    options.startView = startView;
    const bool isSample = dynamic_cast<ui::SampleStory*>(entry.backend->story.get()) != nullptr;
    const bool isDemo = entry.cluster.kind == ui::ClusterKind::kDemo;
    if (startView.isEmpty())
        options.startView = QLatin1String(isSample ? "board" : isDemo ? "forecast" : "overview");
    return options;
}

void OpenEntries::equip(OpenEntry& entry, ui::MainWindow& view)
{
    const ui::SavedCluster cluster = entry.cluster;
    const bool directory = cluster.kind == ui::ClusterKind::kOpen;
    // A directory's bridge is always read-only, but the directory can be resumed.
    ui::Access access = entry.backend->bridge->access();
    access.readOnly = cluster.mode == ui::ClusterMode::kReadOnly && !directory;
    entry.view = &view;
    entry.actions = new ui::JobActions({theme_, list_.jobs(), options_.readOnly}, access, &view);
    entry.bar = new ui::JobBar(*entry.actions, &view);
    if (isConnection(cluster)) entry.actions->stopThrough(*entry.backend->bridge);
    entry.actions->setTarget(list_.jobs().status(cluster));
    entry.jobMenu = entry.actions->makeMenu();
    view.insertMenu(entry.jobMenu);
    view.addToolBarBreak();
    view.addToolBar(entry.bar);
    entry.bar->hide();
    QObject::connect(
        entry.actions, &ui::JobActions::noted, &view, [&view](const QString& text, bool failed) {
            failed ? view.messages().showError(text, text) : view.messages().showNews(text);
        });
    const auto showJob = [this, cluster, directory](const ui::SavedCluster& job) {
        if (openOrReport(job) && directory
            && isSamePlace(list_.jobs().status(job).data, cluster.where.toStdString()))
            close(cluster);
    };
    QObject::connect(entry.actions, &ui::JobActions::opened, &view, showJob);
    QObject::connect(entry.actions, &ui::JobActions::editRequested, &view, hooks_.editJob);
    QObject::connect(entry.actions, &ui::JobActions::lineRequested, &view, [this](int line) {
        if (auto* workbench = window_.findChild<ui::Workbench*>()) workbench->showLine(line);
    });
    const auto showEngine = [this, cluster](const QString& endpoint) {
        if (openOrReport({ui::ClusterKind::kConnect, endpoint, {}, ui::ClusterMode::kReadOnly}))
            close(cluster);
    };
    if (directory) QObject::connect(&view, &ui::MainWindow::connectRequested, &view, showEngine);
    QObject::connect(&view.emptyPage(), &ui::StatusEmptyPage::remedyRequested, &view,
                     [this, cluster] { hooks_.remedy(cluster); });
}

void OpenEntries::followJobs()
{
    for (OpenEntry& entry : entries_) {
        if (entry.view == nullptr) continue;
        startWaitingModel(*entry.backend);
        followJob(entry);
    }
}

// Each run gets a new view, because reprocessing invalidates what the old one has shown.
void OpenEntries::followJob(OpenEntry& entry)
{
    const ui::JobStatus status = list_.jobs().status(entry.cluster);
    entry.actions->setTarget(status);
    entry.bar->showStatus(status);
    if (entry.cluster.kind != ui::ClusterKind::kJob) return;
    if (!entry.backend->bridge->newest())
        entry.view->emptyPage().explain(
            {status.active() ? QString() : QObject::tr("The job is not running")});
    const std::optional<ui::SavedCluster> wanted = linkOf(status);
    if (wanted != entry.linked && entry.backend->bridge->snapshotsSeen() > 0) entry.linked = {};
    if (!mayDeleteViews()) return;
    if (!QFile::exists(entry.cluster.where)) return close(entry.cluster);
    if (wanted && (wanted != entry.linked || status.entry != entry.cluster))
        static_cast<void>(relink(entry, status.entry));  // tried again with the next call
}

void OpenEntries::followConnections()
{
    for (OpenEntry& entry : entries_)
        if (entry.view != nullptr && isConnection(entry.cluster)) followConnection(entry);
}

void OpenEntries::followConnection(OpenEntry& entry)
{
    const ui::EngineBridge& bridge = *entry.backend->bridge;
    const bool connected = bridge.linkState() == ui::LinkState::kConnected && bridge.newest();
    // After a failure, the machines that are already stored still serve.
    if (connected) static_cast<void>(rememberMachines(entry.linked.keys, *bridge.newest()));
    std::optional<ui::LocalClusterStatus> local;
    if (const auto folder = localFolderOf(entry.cluster)) local = list_.clusters().status(*folder);
    if (mayDeleteViews()) {
        if (entry.cluster.kind == ui::ClusterKind::kLocalCluster
            && isDeleted({entry.cluster.where.toStdString()}))
            return close(entry.cluster);
        const bool hasStopped = local && local->isStopped() && bridge.newest();
        // The job may have been dropped or renamed, and only the cluster's status tells.
        const bool hasLostJob = !entry.job.isEmpty() && bridge.linkState() == ui::LinkState::kLost
                                && bridge.dataAgeMs() > kExplainSilenceAfterMs;
        if (hasLostJob) return openJob(entry.cluster, {});
        // The machines that have joined since are dialled only when the others are lost.
        if (!connected
            && (hasStopped
                || resolveConnection(entry.cluster, list_.defaultKeys()) != entry.linked))
            static_cast<void>(relink(entry, entry.cluster));
    }
    explainSilence(entry, local);
}

void OpenEntries::explainSilence(OpenEntry& entry,
                                 const std::optional<ui::LocalClusterStatus>& local)
{
    const ui::EngineBridge& bridge = *entry.backend->bridge;
    const bool busy = local && local->task != ui::ClusterTask::kNone;
    const bool stopped = local && local->isStopped();
    const bool silent = !bridge.newest()
                        || (ui::conditionOf(bridge) == ui::Condition::kLost
                            && bridge.dataAgeMs() > (local ? kExplainSilenceAfterMs
                                                           : kExplainRemoteSilenceAfterMs));
    QString problem = local ? ui::engineText(local->error, 1000) : QString();
    if (problem.isEmpty() && silent && !busy && !stopped && !ui::lacksLeader(bridge))
        problem = list_.whyNoAnswer(entry.cluster);
    if (bridge.newest()) {
        if (std::exchange(entry.reported, problem) != problem && !problem.isEmpty())
            entry.view->messages().showError(problem, problem);
        return;
    }
    QString remedy = QObject::tr("Edit the connection\u2026");
    if (local) remedy = bridge.readOnly() ? QString() : QObject::tr("Start the cluster");
    ui::StatusEmptyPage::Explanation shown;
    if (busy)
        shown = {
            list_.describe(entry.cluster, nullptr).state,
            QObject::tr("Machines running: %1 of %2").arg(local->running).arg(local->machines)};
    else if (stopped)
        shown = {QObject::tr("The cluster is stopped"), problem, remedy};
    else if (ui::lacksLeader(bridge))
        shown = {QObject::tr("The job appears here when a leader is elected"), problem,
                 local ? remedy : QString()};
    else if (!problem.isEmpty())
        shown = {QObject::tr("No engine is responding"), problem, remedy};
    entry.view->emptyPage().explain(shown);
}

bool OpenEntries::closeBackends()
{
    bool closed = true;
    for (OpenEntry& entry : entries_)
        closed = closeBackend(*entry.backend) && closed;
    return closed;
}

}  // namespace foreshard
