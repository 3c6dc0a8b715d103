#include "app/console/demo_backend.h"

#include "app/console/demo/demo_player.h"
#include "app/console/demo/sample_player.h"
#include "app/console/demo/shop_evening.h"
#include "app/console/jobs/quit_signals.h"
#include "app/links/network_link.h"
#include "engine/server/host/run_options.h"

#include <QDir>
#include <QFileInfo>

#include <unistd.h>

namespace foreshard {
namespace {

// Followed by the id of the process that owns the folder.
const QString kFolders = QStringLiteral("foreshard-console-");

// A console that was killed could not remove its engine's folder.
void removeLeftFolders()
{
    const QDir all(QDir::tempPath());
    for (const QString& name : all.entryList({kFolders + QStringLiteral("*-*")}, QDir::Dirs)) {
        const QString owner = name.mid(kFolders.size()).section(QLatin1Char('-'), 0, 0);
        if (owner.toLongLong() > 0 && !QFileInfo::exists(QStringLiteral("/proc/") + owner))
            QDir(all.filePath(name)).removeRecursively();
    }
}

Status makeDemoFolder(Backend& backend)
{
    removeLeftFolders();
    backend.folder = std::make_unique<QTemporaryDir>(
        QDir::temp().filePath(QStringLiteral("%1%2-XXXXXX").arg(kFolders).arg(getpid())));
    if (!backend.folder->isValid()) {
        return Error{Errc::kReadOnly, "create a temporary folder for the engine: "
                                          + backend.folder->errorString().toStdString()
                                          + ": set TMPDIR to a folder with free space"};
    }
    return {};
}

Status startDemoEngine(RunWords words, Backend& backend)
{
    backend.data = words.data = backend.folder->path().toStdString() + "/data";
    FS_TRY(EngineHostOptions options, engineOptions(words));
    backend.modelWaits = options.predictorWaits = true;
    FS_TRY(backend.engine, EngineHost::start(std::move(options)));
    FS_TRY(backend.link, NetworkLink::embedded(backend.engine->network()));
    return {};
}

Status startStory(bool onCluster, Backend& backend)
{
    const QuitSignalsBlocked blocked;
    const std::string folder = backend.folder->path().toStdString();
    const DemoPlayer::Endpoints endpoints{
        "ipc://" + folder + (onCluster ? "/m0/ctl.sock" : "/ctl.sock"),
        "ipc://" + folder + "/shop.sock"};
    std::unique_ptr<DemoCluster> cluster;
    if (onCluster) {
        FS_TRY(cluster, DemoCluster::start(folder, shop_evening::sql(endpoints.input)));
        FS_TRY(backend.link, NetworkLink::remote(endpoints.control, false));
    } else {
        FS_TRY(RunWords words, shop_evening::runWords(endpoints.input, folder + "/data"));
        words.listen = endpoints.control;
        FS_TRY_STATUS(startDemoEngine(std::move(words), backend));
    }
    FS_TRY(const auto player, DemoPlayer::start(endpoints, std::move(cluster)));
    backend.story = std::make_shared<ui::DemoStory>([player] { return player->state(); });
    return {};
}

Status startSample(bool onCluster, Backend& backend)
{
    const QuitSignalsBlocked blocked;
    const std::string folder = backend.folder->path().toStdString();
    FS_TRY(const auto player, SamplePlayer::start(folder, onCluster));
    backend.story = std::make_shared<ui::SampleStory>([player] { return player->state(); });
    if (onCluster) {
        FS_TRY(backend.link, NetworkLink::remote(player->controlEndpoint(), false));
        return {};
    }
    const RunSettings settings{{"query", {player->state().sql.toStdString()}},
                               {"data", {folder + "/data"}},
                               {"nodes", {"2"}},
                               {"shards", {"4"}}};
    FS_TRY(RunWords words, parseEngineOptions(settings));
    words.listen = player->controlEndpoint();
    return startDemoEngine(std::move(words), backend);
}

}  // namespace

Status startDemo(const QString& scenario, Backend& backend)
{
    RunWords words;
    words.scenario = scenario.isEmpty() ? ui::kSampleScenario : scenario.toStdString();
    FS_TRY_STATUS(makeDemoFolder(backend));
    if (words.scenario == ui::kSampleScenario || words.scenario == ui::kClusterSampleScenario)
        return startSample(words.scenario == ui::kClusterSampleScenario, backend);
    const bool onCluster = words.scenario == ui::kClusterDemoScenario;
    if (onCluster || words.scenario == kDailyPeakScenario) return startStory(onCluster, backend);
    FS_TRY_STATUS(useScenario(words));
    FS_TRY_STATUS(startDemoEngine(words, backend));
    backend.scenario = std::make_unique<ScenarioPlayer>(*backend.engine, words.source);
    return {};
}

}  // namespace foreshard
