#include "app/console/entry_actions.h"

#include "app/console/clusters/connection_test.h"
#include "app/console/clusters/connections.h"
#include "ui/theme/formatting.h"
#include "ui/tree/new_cluster_dialog.h"
#include "ui/widgets/change_dialog.h"

#include <QFileDialog>
#include <QMenu>

namespace foreshard {
namespace {

Result<QString> tryConnection(const ui::ConnectRequest& request, const QString& defaultKeys)
{
    const QTemporaryDir scratch;
    ui::SavedCluster cluster = request.cluster;
    if (!request.invitation.empty()) {
        if (!scratch.isValid()) return Error{Errc::kIo, scratch.errorString().toStdString()};
        FS_TRY(cluster, acceptInvitation(request.invitation, cluster, scratch.path()));
    }
    FS_TRY(const ClusterSnapshot status,
           testConnection(resolveConnection(cluster, defaultKeys), 4s));
    if (status.machines.empty()) return QObject::tr("\u2713 The engine responds.");
    return QObject::tr("\u2713 The cluster responds. Machines: %1.").arg(status.machines.size());
}

ui::Change clusterStop(const QString& name)
{
    return {.title = QObject::tr("Stop the cluster %1").arg(name),
            .verb = QObject::tr("Stop"),
            .cost = QObject::tr("Its machines on this computer stop. The job and its state are "
                                "kept, and continue at the next start."),
            .disruptive = true};
}

ui::Change clusterDeletion(const ui::SavedCluster& cluster)
{
    return {QObject::tr("Delete the cluster %1").arg(ui::titleOf(cluster)), QObject::tr("Delete"),
            QObject::tr("Backups and your own files stay, as do sources, sinks, machines on other "
                        "computers and streams in your own broker."),
            QObject::tr("Its machines on this computer stop. The job, its state and its results "
                        "are deleted from %1. This cannot be undone.")
                .arg(cluster.where),
            true};
}

}  // namespace

EntryActions::EntryActions(ui::ClusterWindow& window, const ui::Theme& theme, EntryList& list,
                           OpenEntries& open, bool readOnly, EditJob editJob)
    : window_(window),
      theme_(theme),
      list_(list),
      open_(open),
      readOnly_(readOnly),
      editJob_(std::move(editJob))
{
    const auto on = [this](QAction* action, auto act) {
        QObject::connect(action, &QAction::triggered, &window_, act);
    };
    const auto inspect = [this](const QString& path) {
        if (!path.isEmpty()) open_.openOrReport({ui::ClusterKind::kOpen, path});
    };
    const ui::ConsoleActions& actions = window_.consoleActions();
    on(actions.newCluster, [this] { newCluster(); });
    on(actions.newJob, [this] { editJob_({}, {}); });
    on(actions.connectTo, [this] { askToConnect({ui::ClusterKind::kConnect}); });
    on(actions.demo, [this] { open_.openOrReport({}); });
    on(actions.openDirectory, [this, inspect] {
        inspect(QFileDialog::getExistingDirectory(&window_, QObject::tr("Data directory")));
    });
    on(actions.openRecording, [this, inspect] {
        inspect(QFileDialog::getOpenFileName(&window_, QObject::tr("Recording"), {},
                                             QObject::tr("Recording (*.fsrec)")));
    });
    QObject::connect(&window_, &ui::ClusterWindow::openRequested, &window_,
                     [this](const ui::SavedCluster& cluster) { openEntry(cluster); });
    QObject::connect(&window_.tree(), &ui::EntryTree::menuRequested, &window_,
                     [this](const ui::SavedCluster& one, QMenu* menu) { fillMenu(one, *menu); });
    QObject::connect(&window_.tree(), &ui::EntryTree::removalRequested, &window_,
                     [this](const ui::SavedCluster& cluster) { remove(cluster); });
}

// A click must not start a job, so a file of an earlier console opens in the editor.
void EntryActions::openEntry(const ui::SavedCluster& cluster)
{
    if (cluster.kind != ui::ClusterKind::kStream)
        open_.openOrReport(cluster);
    else if (const Result<ui::JobDraft> draft = list_.jobs().load(cluster); draft.ok())
        editJob_(*draft, cluster);
}

void EntryActions::newCluster()
{
    LocalClusters& clusters = list_.clusters();
    const QString name = clusters.unusedName(QStringLiteral("local"));
    ui::NewClusterHost host{
        [&clusters](const ui::NewCluster& wanted) { return clusters.create(wanted); },
        [&clusters](const ui::SavedCluster& one) {
            return clusters.status({one.where.toStdString()});
        },
        [this](const ui::SavedCluster& one) {
            const OpenEntry* entry = open_.find(one);
            return entry != nullptr ? entry->backend->bridge->newest() : nullptr;
        }};
    auto* dialog = new ui::NewClusterDialog(theme_, std::move(host), name, &window_);
    QObject::connect(dialog, &ui::NewClusterDialog::started, &window_,
                     [this](const ui::SavedCluster& cluster) {
                         ui::forgetCluster(cluster);  // the mode of a deleted one with this name
                         open_.openOrReport(cluster);
                     });
    QObject::connect(dialog, &ui::NewClusterDialog::jobRequested, &window_,
                     [this](const ui::SavedCluster& cluster) { editJob_({}, cluster); });
    dialog->open();
}

void EntryActions::askToConnect(const ui::SavedCluster& before)
{
    ui::ConnectHost host{
        [keys = list_.defaultKeys()](const ui::ConnectRequest& request) {
            return [request, keys](const WorkWatch&) { return tryConnection(request, keys); };
        },
        [this, before](const ui::ConnectRequest& request) { return connectTo(request, before); }};
    (new ui::ConnectDialog(std::move(host), before, &window_))->open();
}

Status EntryActions::connectTo(const ui::ConnectRequest& request, const ui::SavedCluster& before)
{
    ui::SavedCluster cluster = request.cluster;
    if (!request.invitation.empty()) {
        FS_TRY(cluster, acceptInvitation(request.invitation, cluster, list_.invitationRoot()));
        if (before.where.isEmpty()) {
            // A renewed invitation keeps the connection's name, mode and colour.
            const QString address = std::exchange(cluster.name, request.cluster.name);
            cluster = ui::asRemembered(cluster);
            if (cluster.name.isEmpty()) cluster.name = address;
        }
    } else if (before.where.isEmpty()) {
        cluster = ui::asRemembered(cluster);
    } else if (ownsKeys(cluster) && cluster.where != before.where) {
        return Error{Errc::kInvalid,
                     QObject::tr("This key folder holds an invitation, which sets the addresses. "
                                 "Paste a new invitation, or choose another key folder.")
                         .toStdString()};
    }
    FS_TRY_STATUS(open_.open(cluster));
    if (cluster.name.isEmpty()) cluster.name = open_.find(cluster)->cluster.name;
    // open() has filled the default settings with the remembered ones.
    FS_TRY_STATUS(open_.update(cluster));
    if (!ui::isSameEntry(before, cluster)) {
        open_.close(before);
        ui::forgetCluster(before);
    }
    ui::saveCluster(cluster);
    return {};
}

void EntryActions::remedy(const ui::SavedCluster& cluster)
{
    const std::optional<LocalFolder> folder = localFolderOf(cluster);
    if (!folder) return askToConnect(cluster);
    const ui::Change start{QObject::tr("Start the cluster %1").arg(ui::titleOf(cluster)),
                           QObject::tr("Start")};
    ui::confirmChange(&window_, accessTo(cluster), start,
                      [this, folder] { list_.clusters().start(*folder); });
}

ui::Access EntryActions::accessTo(const ui::SavedCluster& cluster)
{
    const OpenEntry* entry = open_.find(cluster);
    const ui::ClusterMode mode = entry != nullptr ? entry->cluster.mode : cluster.mode;
    return {readOnly_ || mode == ui::ClusterMode::kReadOnly, mode == ui::ClusterMode::kGuarded};
}

void EntryActions::fillMenu(const ui::SavedCluster& cluster, QMenu& menu)
{
    const ui::ClusterKind kind = cluster.kind;
    const bool isOwn = kind == ui::ClusterKind::kJob || kind == ui::ClusterKind::kLocalCluster;
    // The job's actions belong to its view, and ask their questions there.
    if (isOwn || open_.find(cluster) != nullptr) open_.openOrReport(cluster);
    const OpenEntry* entry = open_.find(cluster);
    if (entry == nullptr)
        menu.addAction(QObject::tr("Open"), &window_, [this, cluster] { openEntry(cluster); });
    for (QAction* action : entry != nullptr ? entry->jobMenu->actions() : QList<QAction*>())
        if (action->isEnabled() && action != entry->actions->action(ui::JobAct::kNew))
            menu.addAction(action);
    menu.addSeparator();
    if (const auto folder = localFolderOf(cluster); folder && !accessTo(cluster).readOnly)
        addClusterActions(cluster, *folder, menu);
    menu.addSeparator();
    if (kind == ui::ClusterKind::kConnect)
        menu.addAction(QObject::tr("Edit the connection\u2026"), &window_,
                       [this, cluster] { askToConnect(cluster); });
    if (!isOwn && kind != ui::ClusterKind::kDemo)
        menu.addAction(QObject::tr("Remove from the list"), &window_,
                       [this, cluster] { remove(cluster); });
    if (entry != nullptr)
        menu.addAction(QObject::tr("Close"), &window_, [this, cluster] { open_.close(cluster); });
}

void EntryActions::addClusterActions(const ui::SavedCluster& cluster, const LocalFolder& folder,
                                     QMenu& menu)
{
    const ui::LocalClusterStatus status = list_.clusters().status(folder);
    const auto add = [&](const QString& text, bool enabled, const auto& act) {
        QAction* action = menu.addAction(text, &window_, act);
        action->setEnabled(enabled && status.task == ui::ClusterTask::kNone);
        return action;
    };
    add(QObject::tr("Start the cluster"),
        status.running < status.machines || status.broker == false,
        [this, cluster] { remedy(cluster); });
    add(QObject::tr("Stop the cluster\u2026"), status.running > 0 || status.broker == true,
        [this, cluster, folder] {
            ui::confirmChange(&window_, accessTo(cluster), clusterStop(ui::titleOf(cluster)),
                              [this, folder] { list_.clusters().stop(folder); });
        });
    if (cluster.kind != ui::ClusterKind::kLocalCluster) return;
    add(QObject::tr("Delete the cluster\u2026"), true, [this, cluster] { remove(cluster); });
    const bool guarded = accessTo(cluster).guarded;
    QAction* guard = add(
        QObject::tr("Guarded: every change needs confirmation"), true, [this, cluster, guarded] {
            ui::SavedCluster next = cluster;
            next.mode = guarded ? ui::ClusterMode::kFree : ui::ClusterMode::kGuarded;
            ui::saveCluster(next);
            if (const Status updated = open_.update(next); !updated.ok())
                window_.showError(updated.error());
        });
    guard->setCheckable(true);
    guard->setChecked(guarded);
}

bool EntryActions::ownsKeys(const ui::SavedCluster& cluster) const
{
    return holdsInvitation(cluster.keys)
           && QFileInfo(cluster.keys).absolutePath() == QDir::cleanPath(list_.invitationRoot());
}

void EntryActions::remove(const ui::SavedCluster& cluster)
{
    if (cluster.kind == ui::ClusterKind::kLocalCluster) {
        return ui::confirmChange(&window_, accessTo(cluster), clusterDeletion(cluster), [=, this] {
            list_.clusters().remove({cluster.where.toStdString()});
        });
    }
    if (cluster.kind == ui::ClusterKind::kJob) {
        open_.openOrReport(cluster);
        if (const OpenEntry* entry = open_.find(cluster))
            entry->actions->action(ui::JobAct::kDelete)->trigger();
        return;
    }
    const ui::Change change{
        .title = QObject::tr("Remove the connection %1").arg(ui::titleOf(cluster)),
        .verb = QObject::tr("Remove"),
        .cost = QObject::tr("Its invitation is deleted from this computer, but is not revoked."),
        .disruptive = ownsKeys(cluster)};
    ui::confirmChange(&window_, {}, change, [this, cluster] {
        open_.close(cluster);
        ui::forgetCluster(cluster);
        if (ownsKeys(cluster)) QDir(cluster.keys).removeRecursively();
    });
}

}  // namespace foreshard
