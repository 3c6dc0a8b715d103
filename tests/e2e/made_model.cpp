#include "tests/e2e/made_model.h"

#include "tests/e2e/program.h"

#include <QCryptographicHash>
#include <QDir>
#include <QFile>
#include <QJsonArray>
#include <QJsonDocument>

namespace foreshard::e2e {
namespace {

const QString kMaker = QStringLiteral(FORESHARD_BIN_DIR "/../tests/model_maker");
const QString kShipped =
    QStringLiteral(FORESHARD_SOURCE_DIR "/resources/model/shard_predictor.json");

QString modelIn(const QString& folder) { return folder + QStringLiteral("/made.pt"); }

bool writeManifest(const QString& folder, QJsonObject manifest)
{
    QFile model(modelIn(folder));
    if (!model.open(QIODevice::ReadOnly)) return false;
    manifest[QStringLiteral("sha256")] = QString::fromLatin1(
        QCryptographicHash::hash(model.readAll(), QCryptographicHash::Sha256).toHex());
    const QByteArray json = QJsonDocument(manifest).toJson();
    QFile beside(folder + QStringLiteral("/made.json"));
    return beside.open(QIODevice::WriteOnly) && beside.write(json) == json.size();
}

bool makeIn(const QStringList& folders, const QStringList& whats)
{
    QJsonObject manifest = readJson(kShipped);
    QJsonArray golden = manifest[QStringLiteral("golden_output")].toArray();
    QStringList arguments;
    for (qsizetype i = 0; i < folders.size(); ++i)
        arguments << modelIn(folders[i]) << whats[i] << QString::number(golden.size());
    if (golden.isEmpty() || runOther(kMaker, arguments).exitCode != 0) return false;
    for (QJsonValueRef number : golden)
        number = 0.0;
    manifest[QStringLiteral("golden_output")] = golden;
    for (const QString& folder : folders)
        if (!writeManifest(folder, manifest)) return false;
    return true;
}

}  // namespace

QString makeModel(const QString& folder, const QString& what)
{
    return makeIn({folder}, {what}) ? modelIn(folder) : QString{};
}

QStringList makeModels(const QString& folder, const QStringList& whats)
{
    QStringList folders;
    QStringList models;
    for (qsizetype i = 0; i < whats.size(); ++i) {
        folders << folder + u'/' + QString::number(i);
        models << modelIn(folders.last());
        if (!QDir().mkpath(folders.last())) return {};
    }
    return makeIn(folders, whats) ? models : QStringList{};
}

}  // namespace foreshard::e2e
