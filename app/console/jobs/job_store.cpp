#include "app/console/jobs/job_store.h"

#include "app/console/jobs/job_directory.h"
#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "app/console/jobs/job_versions.h"
#include "engine/common/env/real/files/private_file.h"

#include <QCryptographicHash>
#include <QDir>
#include <QRegularExpression>
#include <QStandardPaths>

#include <algorithm>

namespace foreshard {
namespace {

constexpr qint64 kJobFileBytesMax = 1 << 20;

Result<std::string> readJobText(const QString& path)
{
    QFile file(path);
    if (!QFileInfo(path).isFile() || !file.open(QIODevice::ReadOnly)
        || file.size() > kJobFileBytesMax)
        return Error{Errc::kNotFound, "the job file is missing, unreadable or larger than 1 MiB"};
    return file.readAll().toStdString();
}

// "daily-reviews", then "daily-reviews-2".
QString fileStemOf(const std::string& name, int attempt)
{
    static const QRegularExpression kOther(QStringLiteral("[^a-z0-9]+"));
    QString stem = QString::fromStdString(name)
                       .toLower()
                       .split(kOther, Qt::SkipEmptyParts)
                       .join(u'-')
                       .left(32);
    if (stem.isEmpty()) stem = QStringLiteral("job");
    return attempt == 1 ? stem : stem + u'-' + QString::number(attempt);
}

QString socketFileOf(const QString& file)
{
    return file.section(u'.', 0, -2) + QStringLiteral(".sock");
}

}  // namespace

Result<ui::JobDraft> readJobFile(const QString& file)
{
    FS_TRY(const std::string text, readJobText(file).during(file.toStdString()));
    FS_TRY(ui::JobDraft job, parseJob(text).during(file.toStdString()));
    job.file = file;
    if (job.name.empty()) job.name = QFileInfo(file).completeBaseName().toStdString();
    return job;
}

QString logFileOf(const QString& file)
{
    return file.section(u'.', 0, -2) + QStringLiteral(".log");
}

std::string defaultEndpointOf(const QString& file)
{
    constexpr std::size_t kSocketPathMax = 100;
    const std::string beside = socketFileOf(file).toStdString();
    if (beside.size() <= kSocketPathMax && beside.find_first_of(", @") == std::string::npos)
        return "ipc://" + beside;
    const QByteArray hash =
        QCryptographicHash::hash(file.toUtf8(), QCryptographicHash::Sha256).toHex().left(16);
    return "ipc://"
           + QStandardPaths::writableLocation(QStandardPaths::RuntimeLocation).toStdString()
           + "/foreshard-" + hash.toStdString() + ".sock";
}

QStringList JobStore::files() const
{
    QStringList paths;
    for (const QFileInfo& file :
         QDir(folder()).entryInfoList({QStringLiteral("*.toml")}, QDir::Files))
        paths << file.filePath();
    return paths;
}

std::vector<ui::JobDraft> JobStore::jobsExcept(const QString& file) const
{
    std::vector<ui::JobDraft> jobs;
    for (const QString& other : files())
        if (const auto job = readJobFile(other); job.ok() && other != file) jobs.push_back(*job);
    return jobs;
}

bool JobStore::isDataOfAnother(const ui::JobDraft& draft) const
{
    const std::vector<ui::JobDraft> others = jobsExcept(draft.file);
    return std::ranges::any_of(others, [&draft](const ui::JobDraft& other) {
        return isSamePlace(other.data, draft.data);
    });
}

std::string JobStore::unusedDataDirectory(const std::string& name) const
{
    for (int attempt = 1;; ++attempt) {
        std::string data = root_.toStdString() + "/data/" + fileStemOf(name, attempt).toStdString();
        if (isMissingOrEmpty(data) && !isDataOfAnother({.data = data})) return data;
    }
}

bool JobStore::ownsData(const ui::JobDraft& job) const
{
    return job.data.starts_with('/') && job.data == job.createdData && !isDataOfAnother(job);
}

Status JobStore::check(const ui::JobDraft& draft) const
{
    if (draft.name.empty()) return Error{Errc::kInvalid, "the job has no name: enter one"};
    for (const ui::JobDraft& other : jobsExcept(draft.file))
        if (other.name == draft.name)
            return Error{Errc::kInvalid, "another job has this name: choose a different one"};
    if (draft.sources.empty() && !draft.usesSql())
        return Error{Errc::kInvalid, "the job has no source: choose one"};
    if (!draft.data.starts_with('/'))
        return Error{Errc::kInvalid, "the data directory needs an absolute path: choose one"};
    if (isDataOfAnother(draft))
        return Error{Errc::kInvalid,
                     "another job uses this data directory: choose a different one"};
    if (!draft.file.isEmpty()) {
        FS_TRY(const ui::JobDraft saved, readJobFile(draft.file));
        if (saved.text != draft.text)
            return Error{
                Errc::kStale,
                "the job file has changed since this form was opened: open the form again"};
        if (saved.data == draft.data) return {};
    }
    if (isMissingOrEmpty(draft.data) || isDataDirectory(draft.data)) return {};
    return Error{Errc::kInvalid,
                 "the data directory contains other files: choose a new or empty folder"};
}

Result<QString> JobStore::save(const ui::JobDraft& draft) const
{
    FS_TRY_STATUS(check(draft));
    // If this fails, the first write reports why.
    if (QDir().mkpath(folder()))
        QFile::setPermissions(folder(), QFile::ReadOwner | QFile::WriteOwner | QFile::ExeOwner);
    FS_TRY(ui::JobDraft job, withSecretsIn(folder().toStdString(), draft));
    if (job.file.isEmpty()) {
        for (int attempt = 1; attempt == 1 || QFile::exists(job.file); ++attempt)
            job.file = folder() + u'/' + fileStemOf(job.name, attempt) + QStringLiteral(".toml");
        QFile::remove(logFileOf(job.file));
        QDir(versionsFolderOf(job.file)).removeRecursively();
    } else if ((QFile::exists(logFileOf(job.file)) && !QFile::exists(versionsFolderOf(job.file)))
               || isRollback(job)) {
        // An earlier release has run the job, or its saved definition may never have been started.
        FS_TRY(const ui::JobDraft before, readJobFile(job.file));
        if (checkHasNoSecrets(before).ok()) FS_TRY_STATUS(recordJobVersion(before));
    }
    if (job.listen.empty()) job.listen = defaultEndpointOf(job.file);
    if (isMissingOrEmpty(job.data)) job.createdData = job.data;
    FS_TRY(const std::string text, formatJob(job));
    const QString target = QFileInfo(job.file).canonicalFilePath();  // of a symbolic link
    FS_TRY_STATUS(writePrivate((target.isEmpty() ? job.file : target).toStdString(), text));
    removeUnusedSecrets(draft.text);
    return job.file;
}

Status JobStore::addVersion(const ui::JobDraft& job) const
{
    const std::string before = textOfJobVersions(job.file);
    FS_TRY_STATUS(recordJobVersion(job));
    if (files().contains(job.file)) removeUnusedSecrets(before);
    return {};
}

Status JobStore::remove(const QString& file) const
{
    const Result<ui::JobDraft> job = readJobFile(file);
    if (job.ok() && ownsData(*job)) FS_TRY_STATUS(removeEngineFiles(job->data));
    if (QFile::exists(file) && !QFile::remove(file))
        return Error{Errc::kIo,
                     "the job file cannot be deleted: check the permissions of its folder"};
    QFile::remove(logFileOf(file));
    QFile::remove(socketFileOf(file));
    const std::string versions = textOfJobVersions(file);
    QDir(versionsFolderOf(file)).removeRecursively();
    if (job.ok()) removeUnusedSecrets(job->text + versions);
    return {};
}

// A duplicate shares the password files of its original.
void JobStore::removeUnusedSecrets(const std::string& formerText) const
{
    std::string current;
    for (const QString& file : files())
        if (const auto text = readJobText(file); text.ok())
            current += *text + textOfJobVersions(file);
    static const QRegularExpression kSecret(QStringLiteral("/[0-9a-f]{32}\\.secret"));
    for (auto all = kSecret.globalMatch(QString::fromStdString(formerText)); all.hasNext();) {
        const QString name = all.next().captured();
        if (current.find(name.toStdString()) == std::string::npos) QFile::remove(folder() + name);
    }
}

}  // namespace foreshard
