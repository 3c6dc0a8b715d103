#include "app/console/console.h"

#include "app/console/jobs/job_directory.h"
#include "app/console/open_backend.h"
#include "app/host/program_paths.h"
#include "ui/bridge/console_settings.h"
#include "ui/start/start_page.h"
#include "ui/theme/formatting.h"
#include "ui/window/status_message_bar.h"
#include "ui/window/tour.h"

#include <QApplication>
#include <QMenu>
#include <QStandardPaths>

#include <cstdio>
#include <unistd.h>

namespace foreshard {
namespace {

// By then the window has painted, and has loaded the libraries that it needs for that.
constexpr std::uint64_t kSnapshotsBeforeModel = 3;

// Saves the window and ends with 0, or 1 when the picture cannot be written.
void takePicture(QWidget& window, const QString& path)
{
    if (window.grab().save(path)) return QCoreApplication::exit(0);
    std::fprintf(stderr,
                 "foreshard-console: save the screenshot %s: the folder is missing or read-only, "
                 "or the extension is not an image format: choose another file\n",
                 qPrintable(path));
    QCoreApplication::exit(1);
}

void savePictureLater(QWidget& window, const QCommandLineParser& parser)
{
    if (!parser.isSet(QStringLiteral("screenshot"))) return;
    const double seconds = parser.value(QStringLiteral("after")).toDouble();
    const QString path = parser.value(QStringLiteral("screenshot"));
    QTimer::singleShot(static_cast<int>(seconds * 1000), &window,
                       [&window, path] { takePicture(window, path); });
}

// Once, to whom it is new.
void offerTour(ui::MainWindow& view)
{
    QSettings kept = ui::consoleSettings();
    const QString seen = QStringLiteral("tour/seen");
    if (kept.value(seen).toBool()) return;
    kept.setValue(seen, true);
    view.tour().begin();
}

QString keysOf(const QCommandLineParser& parser)
{
    const QString keys = parser.value(QStringLiteral("keys"));
    return keys.isEmpty() ? qEnvironmentVariable("FORESHARD_KEYS") : keys;
}

// Nothing while the job changes between the two.
std::optional<ui::SavedCluster> linkOf(const ui::JobStatus& job)
{
    if (job.active() && job.state != ui::JobState::kRunning) return std::nullopt;
    if (job.endpoint.empty())
        return ui::SavedCluster{ui::ClusterKind::kOpen, QString::fromStdString(job.data)};
    return ui::SavedCluster{ui::ClusterKind::kConnect, QString::fromStdString(job.endpoint)};
}

}  // namespace

LocalJobs::Options userJobOptions(const QString& keys)
{
    return {QStandardPaths::writableLocation(QStandardPaths::GenericDataLocation)
                + QStringLiteral("/foreshard"),
            QString::fromStdString(commandLineProgram()), keys.toStdString()};
}

Console::Console(Showing showing)
    : showing_(std::move(showing)), keys_(keysOf(showing_.parser)), jobs_(userJobOptions(keys_))
{
    const QString kept = ui::consoleSettings().value(QStringLiteral("window/theme")).toString();
    const bool own =
        showing_.options.persist && showing_.kind == ui::ThemeKind::kSystem && !kept.isEmpty();
    theme_.apply(showing_.application, own ? ui::themeKindFromName(kept) : showing_.kind);
    window_ = std::make_unique<ui::ClusterWindow>(theme_);
    QObject::connect(window_.get(), &ui::ClusterWindow::removed, window_.get(),
                     [this](const ui::EngineBridge* bridge) {
                         const auto gone = std::ranges::find_if(tabs_, [bridge](const Tab& tab) {
                             return tab.backend->bridge.get() == bridge;
                         });
                         gone->view = nullptr;
                         if (closeBackend(*gone->backend)) tabs_.erase(gone);
                     });
    window_->setEmbeddedJobs([this] { return jobs_.runningInConsole(); });
    QObject::connect(&timer_, &QTimer::timeout, window_.get(), [this] { watch(); });
    timer_.start(100);
}

Status Console::open(ui::SavedCluster cluster)
{
    cluster = ui::asRemembered(cluster);
    if (cluster.kind == ui::ClusterKind::kStream) {
        FS_TRY(cluster, startAsJob(cluster));
    }
    if (cluster.kind == ui::ClusterKind::kJob) {
        FS_TRY_STATUS(jobs_.load(cluster));
        cluster = jobs_.status(cluster).entry;
        // Its tab may still have an earlier name or mode.
        for (const Tab& tab : tabs_)
            if (tab.view != nullptr && tab.cluster.where == cluster.where) cluster = tab.cluster;
    }
    const auto showsIt = [&cluster](const Tab& tab) {
        return tab.view != nullptr && tab.cluster == cluster;
    };
    if (std::ranges::any_of(tabs_, showsIt) && window_->showCluster(cluster)) return {};
    if (window_->full())
        return Error{Errc::kBusy,
                     "open another cluster: the limit of open clusters is reached: close one"};
    FS_TRY(Tab linked, link(cluster));
    Tab& tab = tabs_.emplace_back(std::move(linked));
    ui::MainWindow::Options options = showing_.options;
    options.cluster = cluster;
    if (cluster.kind == ui::ClusterKind::kDemo && options.startView.isEmpty())
        options.startView = QStringLiteral("forecast");
    // Only the tabs of the last start return to the view that was left open.
    if (options.startView.isEmpty() && window_->isVisible())
        options.startView = QStringLiteral("overview");
    ui::MainWindow& view = window_->add(*tab.backend->bridge, options);
    equip(tab, view);
    // To look only this once changes nothing of what was saved.
    if (options.persist) ui::saveCluster(ui::asRemembered({cluster.kind, cluster.where}));
    if (options.persist && cluster.kind == ui::ClusterKind::kDemo) offerTour(view);
    return {};
}

Result<ui::SavedCluster> Console::startAsJob(const ui::SavedCluster& stream)
{
    FS_TRY(ui::JobDraft draft, jobs_.load(stream));
    draft.data = jobs_.unusedDataDirectory(draft.name);
    FS_TRY(ui::SavedCluster job, jobs_.save(draft));
    ui::forgetCluster(stream);
    FS_TRY_STATUS(jobs_.start(job.where, {}));
    return job;
}

Result<Console::Tab> Console::link(const ui::SavedCluster& cluster)
{
    const bool job = cluster.kind == ui::ClusterKind::kJob;
    const std::optional<ui::SavedCluster> linked = job ? linkOf(jobs_.status(cluster)) : cluster;
    if (linked) {
        auto backend = openBackend(*linked, keys_);
        if (backend.ok()) return Tab{cluster, *linked, std::move(*backend)};
        if (!job) return backend.error();
    }
    // There is nothing to read yet, so the tab waits for the engine.
    const ui::SavedCluster awaited{ui::ClusterKind::kConnect,
                                   QString::fromStdString(defaultEndpointOf(cluster.where))};
    FS_TRY(auto backend, openBackend(awaited, keys_));
    return Tab{cluster, linked.value_or(awaited), std::move(backend)};
}

void Console::equip(Tab& tab, ui::MainWindow& view)
{
    const ui::SavedCluster cluster = tab.cluster;
    const bool directory = cluster.kind == ui::ClusterKind::kOpen;
    // A directory's bridge is always read-only, but the directory can be resumed.
    ui::Access access = tab.backend->bridge->access();
    access.readOnly = cluster.mode == ui::ClusterMode::kReadOnly && !directory;
    tab.view = &view;
    tab.actions = new ui::JobActions(jobContext(), access, &view);
    tab.bar = new ui::JobBar(*tab.actions, &view);
    if (cluster.kind == ui::ClusterKind::kConnect) tab.actions->stopThrough(*tab.backend->bridge);
    view.insertMenu(tab.actions->makeMenu());
    view.addToolBarBreak();
    view.addToolBar(tab.bar);
    tab.bar->hide();
    QObject::connect(
        tab.actions, &ui::JobActions::noted, &view, [&view](const QString& text, bool failed) {
            failed ? view.messages().showError(text, text) : view.messages().showNews(text);
        });
    QObject::connect(
        tab.actions, &ui::JobActions::opened, &view,
        [this, &view, cluster, directory](const ui::SavedCluster& job) {
            openFrom(view, job,
                     directory && isSamePlace(jobs_.status(job).data, cluster.where.toStdString()));
        });
    QObject::connect(&view, &ui::MainWindow::startRequested, &view, [this] { ask(window_.get()); });
    QObject::connect(
        &view, &ui::MainWindow::connectRequested, &view,
        [this, &view, directory](const QString& endpoint) {
            if (directory)
                openFrom(view,
                         {ui::ClusterKind::kConnect, endpoint, {}, ui::ClusterMode::kReadOnly},
                         true);
        });
}

void Console::openFrom(ui::MainWindow& view, const ui::SavedCluster& cluster, bool closesView)
{
    const Status status = open(cluster);
    if (status.ok() && closesView) window_->remove(view);
    if (status.ok()) return;
    const QString problem = ui::engineText(status.error().message);
    view.messages().showError(problem, problem);
}

// Each run gets a new view, because reprocessing invalidates what the old one has shown.
void Console::followJob(Tab& tab)
{
    const ui::JobStatus status = jobs_.status(tab.cluster);
    tab.actions->setTarget(status);
    tab.bar->showStatus(status);
    if (tab.cluster.kind != ui::ClusterKind::kJob) return;
    const std::optional<ui::SavedCluster> wanted = linkOf(status);
    if (wanted != tab.linked && tab.backend->bridge->snapshotsSeen() > 0) tab.linked = {};
    // A dialog or menu of the view may be running an event loop.
    if (QApplication::activeModalWidget() != nullptr || QApplication::activePopupWidget() != nullptr
        || QApplication::mouseButtons() != Qt::NoButton)
        return;
    if (!QFile::exists(tab.cluster.where)) return closeDeleted(tab);
    if (!wanted || (wanted == tab.linked && status.entry == tab.cluster)) return;
    Result<Tab> next = link(status.entry);
    if (!next.ok()) return;
    ui::MainWindow::Options options = showing_.options;
    options.cluster = status.entry;
    options.startView = tab.view->currentView();
    ui::MainWindow& view = window_->replace(*tab.view, *next->backend->bridge, options);
    tab = std::move(*next);
    equip(tab, view);
}

// The start page takes the place of the last tab.
void Console::closeDeleted(Tab& tab)
{
    ui::MainWindow* view = std::exchange(tab.view, nullptr);
    view->hide();
    QTimer::singleShot(0, view, [this, view] {
        if (window_->clusters().size() == 1) ask(window_.get());
        window_->remove(*view);
    });
}

bool Console::reopen()
{
    QString problem;
    for (const ui::SavedCluster& cluster : ui::clustersLeftOpen())
        if (const Status status = open(cluster); !status.ok())
            problem = ui::engineText(status.error().message);
    if (tabs_.empty()) return false;
    if (!problem.isEmpty()) window_->current().messages().showError(problem, problem);
    return true;
}

bool Console::ask(QWidget* parent)
{
    for (QString problem;;) {
        ui::StartPage page(jobContext(), parent);
        page.showProblem(problem);
        if (page.exec() != QDialog::Accepted || !page.chosen()) return false;
        const Status status = open(*page.chosen());
        if (status.ok() && showing_.options.persist)
            ui::saveCluster(ui::asRemembered(*page.chosen()));
        if (status.ok()) return true;
        problem = ui::engineText(status.error().message);
    }
}

void Console::watch()
{
    if (showing_.stopAsked != 0) {
        if (QWidget* dialog = QApplication::activeModalWidget())
            dialog->close();
        else
            window_->closeUnasked();
        return;
    }
    for (Tab& tab : tabs_) {
        if (tab.view != nullptr) followJob(tab);
        Backend& backend = *tab.backend;
        const bool seen =
            backend.bridge && backend.bridge->snapshotsSeen() >= kSnapshotsBeforeModel;
        if (!seen || !std::exchange(backend.modelWaits, false)) continue;
        // Only one that is asked elsewhere can be refused.
        const Status started = backend.engine->startPredictor();
        FS_CHECK(started.ok());
    }
}

int Console::show()
{
    const QCommandLineParser& parser = showing_.parser;
    // The window brings back the theme it was closed with; what was asked for now wins.
    if (parser.isSet(QStringLiteral("theme")) && theme_.kind() != showing_.kind)
        theme_.apply(showing_.application, showing_.kind);
    const QStringList size = parser.value(QStringLiteral("size")).split(QLatin1Char('x'));
    if (size.size() == 2) window_->resize(size[0].toInt(), size[1].toInt());
    window_->show();
    savePictureLater(*window_, parser);
    return QApplication::exec();
}

int Console::run()
{
    // Closing the page is not the end: a window follows.
    QGuiApplication::setQuitOnLastWindowClosed(false);
    const bool shows = !tabs_.empty() || reopen() || ask(nullptr);
    QGuiApplication::setQuitOnLastWindowClosed(true);
    const int code = shows ? show() : 0;
    if (showing_.options.persist) ui::noteLeftOpen(window_->clusters());
    timer_.stop();
    window_.reset();
    bool closed = jobs_.shutDown();
    for (Tab& tab : tabs_)
        closed = closeBackend(*tab.backend) && closed;
    if (closed) return code;
    std::fflush(nullptr);
    _exit(code);
}

}  // namespace foreshard
