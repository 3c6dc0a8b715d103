#include "app/console/console.h"

#include "app/console/workbench/local_sql.h"
#include "engine/server/host/program_paths.h"
#include "ui/bridge/console_settings.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/window/status/desktop_notice.h"
#include "ui/workbench/workbench.h"

#include <QApplication>
#include <QDeadlineTimer>
#include <QStandardPaths>

namespace foreshard {
namespace {

constexpr char kGeometryKey[] = "window/geometry";
constexpr char kThemeKey[] = "window/theme";
constexpr char kViewsKey[] = "window/views";  // the page of each open entry

std::unique_ptr<ui::ClusterWindow> makeWindow(ui::Theme& theme, const Console::Options& options)
{
    QSettings kept = ui::consoleSettings();
    // Otherwise the first view would bring back the theme that it was closed with.
    if (options.view.persist && options.theme)
        kept.setValue(kThemeKey, ui::themeKindName(*options.theme));
    const QString keptTheme = options.view.persist ? kept.value(kThemeKey).toString() : QString();
    theme.apply(*qApp,
                options.theme.value_or(keptTheme.isEmpty() ? ui::ThemeKind::kSystem
                                                           : ui::themeKindFromName(keptTheme)));
    auto window = std::make_unique<ui::ClusterWindow>(theme, options.view.readOnly);
    if (options.view.persist) window->restoreGeometry(kept.value(kGeometryKey).toByteArray());
    return window;
}

}  // namespace

LocalJobs::Options userJobOptions(const QString& keys)
{
    return {QStandardPaths::writableLocation(QStandardPaths::GenericDataLocation)
                + QStringLiteral("/foreshard"),
            QString::fromStdString(commandLineProgram()), keys.toStdString()};
}

Console::Console(Options options)
    : options_(std::move(options)),
      list_(options_.jobs),
      window_(makeWindow(theme_, options_)),
      open_(*window_, theme_, list_, options_.view,
            {[this](const ui::SavedCluster& cluster) { actions_.remedy(cluster); },
             std::bind_front(&Console::editJob, this)}),
      actions_(*window_, theme_, list_, open_, options_.view.readOnly,
               std::bind_front(&Console::editJob, this))
{
    window_->setEmbeddedJobs([this] { return list_.jobs().runningInConsole(); });
    QObject::connect(&window_->tree(), &ui::EntryTree::workbenchChosen, window_.get(),
                     [this] { window_->showWorkbench(workbench()); });
    QObject::connect(&jobTimer_, &QTimer::timeout, window_.get(), [this] { open_.followJobs(); });
    QObject::connect(&treeTimer_, &QTimer::timeout, window_.get(), [this] {
        refreshTree();
        if (options_.view.persist) saveSession();  // so that it survives a kill
    });
    jobTimer_.start(100);
    treeTimer_.start(500);
}

// The views use the backends.
Console::~Console() { window_.reset(); }

Status Console::start(const std::optional<ui::SavedCluster>& named)
{
    const QVariantMap views =
        options_.view.persist ? ui::consoleSettings().value(kViewsKey).toMap() : QVariantMap();
    Status outcome;
    for (const ui::SavedCluster& one : named ? std::vector{*named} : ui::clustersLeftOpen()) {
        const QString& asked = options_.view.startView;
        const Status opened =
            open_.open(one, asked.isEmpty() ? views[one.where].toString() : asked);
        if (!opened.ok()) outcome = opened;
    }
    if (named && !outcome.ok()) return outcome;
    if (!outcome.ok()) window_->showError(outcome.error());
    if (options_.view.persist) unsaved_.emplace(options_.jobs.root + QStringLiteral("/unsaved"));
    if (unsaved_ && !unsaved_->left().isEmpty()) {
        ui::restoreWork(workbench(), unsaved_->left());
        if (!named) window_->showWorkbench(*workbench_);
    }
    refreshTree();
    return {};
}

ui::Workbench& Console::workbench()
{
    if (workbench_ != nullptr) return *workbench_;
    ui::WorkbenchHost host{makeSqlService(options_.jobs.root), options_.view.readOnly};
    host.clusters = [this] { return list_.deployTargets(); };
    host.asker = [this](const ui::SavedCluster& cluster) {
        const OpenEntry* entry = open_.find(cluster);
        return entry != nullptr ? entry->backend->link->asker() : ui::AskEngine();
    };
    host.version = [this](const ui::SavedCluster& cluster) {
        const OpenEntry* entry = open_.find(cluster);
        const auto snapshot = entry != nullptr ? entry->backend->bridge->newest() : nullptr;
        return snapshot ? snapshot->job.version : 0U;
    };
    host.deploy = [this](const ui::SavedCluster& cluster, const ui::JobDraft& draft,
                         std::uint32_t edited, QWidget* owner,
                         const ui::WorkbenchHost::Deployed& done) {
        const Status opened = open_.open(cluster);
        window_->showWorkbench(*workbench_);
        if (!opened.ok()) return done(opened.error());
        open_.find(cluster)->actions->deploy(draft, edited, owner, done);
    };
    workbench_ = new ui::Workbench(theme_, list_.jobs(), std::move(host), window_.get());
    window_->setCloseCheck([this] {
        const bool discards = workbench_->confirmDiscard();
        if (discards) discarded_ = ui::unsavedWorkOf(*workbench_);
        return discards;
    });
    QObject::connect(workbench_, &ui::Workbench::saved, workbench_,
                     [this](const ui::SavedCluster& job, bool started) {
                         if (started) open_.openOrReport(job);
                     });
    QObject::connect(workbench_, &ui::Workbench::deployed, workbench_,
                     [this](const ui::SavedCluster& cluster) { open_.openOrReport(cluster); });
    return *workbench_;
}

void Console::editJob(const ui::JobDraft& draft, const std::optional<ui::SavedCluster>& origin)
{
    window_->showWorkbench(workbench());
    workbench_->edit(draft, origin);
}

void Console::refreshTree()
{
    open_.followConnections();
    std::vector<ui::SavedCluster> listed = list_.all();
    listed.emplace_back();  // the demo
    for (const OpenEntry& entry : open_.all())
        if (entry.view != nullptr
            && std::ranges::none_of(listed, std::bind_front(ui::isSameEntry, entry.cluster)))
            listed.push_back(entry.cluster);
    std::vector<ui::TreeEntry> entries;
    for (const ui::SavedCluster& cluster : listed) {
        const OpenEntry* open = open_.find(cluster);
        entries.push_back(
            list_.describe(cluster, open != nullptr ? open->backend->bridge.get() : nullptr));
        const auto notice = watch_.observe(entries.back(), QDeadlineTimer::current().deadline());
        if (!notice) continue;
        QApplication::alert(window_.get());
        if (options_.view.persist) ui::showDesktopNotice(notice->title, notice->text);
    }
    window_->setEntries(std::move(entries));
}

void Console::keepUnsaved()
{
    if (!unsaved_ || workbench_ == nullptr) return;
    const ui::UnsavedWork work = ui::unsavedWorkOf(*workbench_);
    const Status stored = unsaved_->store(work == discarded_ ? ui::UnsavedWork() : work);
    if (!stored.ok() && !std::exchange(hasReportedUnsaved_, true))
        ui::showDesktopNotice(window_->windowTitle(), ui::errorText(stored.error()));
}

void Console::saveSession()
{
    keepUnsaved();
    std::vector<ui::SavedCluster> clusters;
    QVariantMap views;
    for (const OpenEntry& entry : open_.all()) {
        if (entry.view == nullptr || entry.cluster.kind == ui::ClusterKind::kDemo) continue;
        // The last one is shown at the next start.
        clusters.insert(entry.view == window_->current() ? clusters.end() : clusters.begin(),
                        entry.cluster);
        views[entry.cluster.where] = entry.view->currentView();
    }
    // Another console may share the settings, so only a change is written.
    const QVariantList session{views, window_->saveGeometry(), ui::themeKindName(theme_.kind()),
                               clusters.empty() ? QString() : clusters.back().where};
    if (std::exchange(savedSession_, session) == session) return;
    ui::noteLeftOpen(clusters);
    QSettings kept = ui::consoleSettings();
    kept.setValue(kViewsKey, views);
    kept.setValue(kGeometryKey, window_->saveGeometry());
    kept.setValue(kThemeKey, ui::themeKindName(theme_.kind()));
}

bool Console::shutDown()
{
    if (options_.view.persist) saveSession();
    window_.reset();
    const bool stopped = list_.jobs().shutDown();
    return open_.closeBackends() && stopped;
}

}  // namespace foreshard
