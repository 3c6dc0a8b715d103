#include "app/console/workbench/unsaved_file.h"

#include "engine/common/env/real/files/posix_disk.h"

#include <QDir>
#include <QJsonDocument>
#include <QJsonObject>
#include <QSaveFile>
#include <QUuid>

namespace foreshard {
namespace {

constexpr int kUnsavedVersion = 1;

// Empty for a damaged file, or one of another version.
ui::UnsavedWork readUnsaved(const QString& path)
{
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) return {};
    const QJsonObject json = QJsonDocument::fromJson(file.readAll()).object();
    if (json[u"version"].toInt() != kUnsavedVersion) return {};
    ui::UnsavedWork work{.version = static_cast<std::uint32_t>(json[u"job_version"].toInteger()),
                         .name = json[u"name"].toString(),
                         .adHoc = json[u"ad_hoc"].toString()};
    if (json[u"sql"].isString()) work.sql = json[u"sql"].toString();
    const int kind = json[u"kind"].toInt();
    if (kind > 0 && kind <= static_cast<int>(ui::ClusterKind::kLocalCluster))
        work.origin =
            ui::asRemembered({static_cast<ui::ClusterKind>(kind), json[u"where"].toString()});
    return work;
}

QByteArray unsavedText(const ui::UnsavedWork& work)
{
    QJsonObject json;
    json[u"version"] = kUnsavedVersion;
    json[u"job_version"] = qint64{work.version};
    json[u"name"] = work.name;
    json[u"ad_hoc"] = work.adHoc;
    if (work.sql) json[u"sql"] = *work.sql;
    if (work.origin) {
        json[u"kind"] = static_cast<int>(work.origin->kind);
        json[u"where"] = work.origin->where;
    }
    return QJsonDocument(json).toJson();
}

// Null: a running console has the file.
std::unique_ptr<QLockFile> lockUnsaved(const QString& path)
{
    auto lock = std::make_unique<QLockFile>(path + QStringLiteral(".lock"));
    lock->setStaleLockTime(0);
    return lock->tryLock() ? std::move(lock) : nullptr;
}

}  // namespace

UnsavedFile::UnsavedFile(const QString& folder) : folder_(folder)
{
    const QDir all(folder);
    const QStringList pattern{QStringLiteral("*.json")};
    for (const QFileInfo& one : all.entryInfoList(pattern, QDir::Files, QDir::Time)) {
        path_ = one.filePath();
        lock_ = lockUnsaved(path_);
        if (lock_) stored_ = left_ = readUnsaved(path_);
        if (!left_.isEmpty()) return;
    }
    lock_.reset();
    path_ = all.filePath(QUuid::createUuid().toString(QUuid::Id128) + QStringLiteral(".json"));
}

Status UnsavedFile::store(const ui::UnsavedWork& work)
{
    if (std::exchange(stored_, work) == work) return {};
    if (work.isEmpty()) {
        QFile::remove(path_);
        return {};
    }
    PosixDisk disk;
    disk.keepPrivate(folder_.toStdString());
    FS_TRY_STATUS(disk.createDirectories(folder_.toStdString()));
    if (!lock_) lock_ = lockUnsaved(path_);
    QSaveFile file(path_);
    if (file.open(QIODevice::WriteOnly) && file.write(unsavedText(work)) >= 0 && file.commit())
        return {};
    return Error{Errc::kIo, "keep the unsaved SQL in " + folder_.toStdString() + ": "
                                + file.errorString().toStdString() + ": save the job"};
}

}  // namespace foreshard
