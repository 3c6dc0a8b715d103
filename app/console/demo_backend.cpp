#include "app/console/demo_backend.h"

#include "app/host/run_options.h"
#include "app/links/network_link.h"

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

}  // namespace

Status startDemo(const QString& scenario, Backend& backend)
{
    RunWords words;
    words.scenario = scenario.isEmpty() ? scenarios().front().name : scenario.toStdString();
    FS_TRY_STATUS(useScenario(words));
    removeLeftFolders();
    backend.folder = std::make_unique<QTemporaryDir>(
        QDir::temp().filePath(QStringLiteral("%1%2-XXXXXX").arg(kFolders).arg(getpid())));
    if (!backend.folder->isValid()) {
        return Error{Errc::kReadOnly, "create a temporary folder for the engine: "
                                          + backend.folder->errorString().toStdString()
                                          + ": set TMPDIR to a folder with free space"};
    }
    backend.data = words.data = backend.folder->path().toStdString();
    FS_TRY(EngineHostOptions options, engineOptions(words));
    backend.modelWaits = options.predictorWaits = true;
    FS_TRY(backend.engine, EngineHost::start(std::move(options)));
    backend.scenario = std::make_unique<ScenarioPlayer>(*backend.engine, words.source);
    FS_TRY(backend.link, NetworkLink::embedded(backend.engine->network()));
    return {};
}

}  // namespace foreshard
