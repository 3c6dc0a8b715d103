#include "app/console/open_backend.h"

#include "app/console/demo_backend.h"
#include "app/console/jobs/quit_signals.h"
#include "app/links/archive_link.h"
#include "app/links/console_insight.h"
#include "app/links/network_link.h"
#include "app/links/recording.h"
#include "engine/common/model/endpoint_list.h"

#include <QDeadlineTimer>
#include <QVariant>

#include <filesystem>
#include <thread>

namespace foreshard {
namespace {

// The machines that a demo's cluster has added exit a moment after its first one.
void removeDemoFolder(QTemporaryDir& folder)
{
    const QDeadlineTimer deadline(5s);
    while (!folder.remove() && !deadline.hasExpired())
        std::this_thread::sleep_for(50ms);
}

Status openLink(const ui::SavedCluster& cluster, const QString& keys, const QString& job,
                Backend& backend)
{
    const std::string where = cluster.where.toStdString();
    if (cluster.kind == ui::ClusterKind::kDemo) return startDemo(cluster.where, backend);
    if (cluster.kind == ui::ClusterKind::kConnect) {
        const QuitSignalsBlocked blocked;
        FS_TRY_STATUS(checkEndpointList("--connect", where));
        FS_TRY(backend.link, NetworkLink::remote(where, cluster.mode == ui::ClusterMode::kReadOnly,
                                                 keys.toStdString(), job.toStdString()));
        return {};
    }
    if (std::filesystem::is_regular_file(where)) {
        FS_TRY(backend.link, RecordingLink::open(where));
        return {};
    }
    backend.data = where;
    FS_TRY(backend.link, ArchiveLink::open(where));
    return {};
}

void buildBridge(Backend& backend, ui::ClusterKind kind)
{
    backend.bridge = std::make_unique<ui::EngineBridge>(*backend.link);
    ui::EngineBridge* bridge = backend.bridge.get();
    bridge->insight() = consoleInsight(backend.data, backend.link->asker());
    if (kind != ui::ClusterKind::kConnect) return;
    // An engine elsewhere may turn out to have its files here.
    QObject::connect(bridge, &ui::EngineBridge::figuresChanged, bridge, [&backend] {
        const std::string here = backend.link->directoryHere();
        if (here == backend.data) return;
        backend.data = here;
        backend.bridge->insight() = consoleInsight(here, backend.link->asker());
    });
}

}  // namespace

Result<std::unique_ptr<Backend>> openBackend(const ui::SavedCluster& cluster, const QString& keys,
                                             const QString& job)
{
    auto backend = std::make_unique<Backend>();
    FS_TRY_STATUS(openLink(cluster, keys, job, *backend));
    buildBridge(*backend, cluster.kind);
    if (backend->story)
        backend->bridge->setProperty("demoStory", QVariant::fromValue(backend->story.get()));
    return backend;
}

bool closeBackend(Backend& backend)
{
    backend.bridge.reset();
    backend.link.reset();
    backend.story.reset();
    backend.scenario.reset();
    const bool closed = !backend.engine || backend.engine->close();
    if (backend.folder) removeDemoFolder(*backend.folder);
    backend.folder.reset();
    return closed;
}

}  // namespace foreshard
