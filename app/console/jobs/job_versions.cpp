#include "app/console/jobs/job_versions.h"

#include "app/console/jobs/job_store.h"
#include "app/console/jobs/job_text.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/query/pipeline/table/stored_plan.h"
#include "engine/server/host/pipeline_options.h"

#include <QDateTime>
#include <QDir>

namespace foreshard {
namespace {

std::map<std::uint32_t, QFileInfo> versionFilesOf(const QString& file)
{
    std::map<std::uint32_t, QFileInfo> files;
    const QDir folder(versionsFolderOf(file));
    for (const QFileInfo& one : folder.entryInfoList({QStringLiteral("*.toml")}, QDir::Files))
        files[one.completeBaseName().toUInt()] = one;
    files.erase(0);
    return files;
}

// What decides the results and where they go.
ui::JobDraft withDefinition(ui::JobDraft job, const ui::JobDraft& from)
{
    const auto parts = [](auto& d) {
        return std::tie(d.sources, d.sinks, d.pattern, d.dialect, d.job, d.value, d.query,
                        d.sqlFile);
    };
    parts(job) = parts(from);
    return job;
}

std::string definitionText(const ui::JobDraft& job)
{
    ui::JobDraft flags = withDefinition({.text = "[run]\n"}, job);
    const std::string query = std::exchange(flags.query, {});
    const Result<std::string> file = formatJob(flags);
    const QString settings = QString::fromStdString(file.ok() ? *file : std::string());
    return query + '\n' + settings.section(QStringLiteral("[run]\n"), 1).toStdString();
}

std::string versionSummary(const std::vector<ui::LocalVersion>& earlier, const ui::JobDraft& now)
{
    if (earlier.empty()) return "first version";
    const auto same = std::ranges::find(earlier, now, &ui::LocalVersion::draft);
    if (same != earlier.end()) return "roll back to version " + std::to_string(same->shown.number);
    return earlier.back().draft.query != now.query ? "change query" : "change settings";
}

}  // namespace

QString versionsFolderOf(const QString& file)
{
    return file.section(u'.', 0, -2) + QStringLiteral(".versions");
}

std::vector<ui::LocalVersion> readJobVersions(const ui::JobDraft& job)
{
    std::vector<ui::LocalVersion> versions;
    for (const auto& [number, file] : versionFilesOf(job.file)) {
        const Result<ui::JobDraft> stored = readJobFile(file.filePath());
        if (!stored.ok()) continue;
        const ui::JobDraft draft = withDefinition(job, *stored);
        const JobVersion shown{number,
                               file.lastModified().toMSecsSinceEpoch(),
                               file.owner().toStdString(),
                               versionSummary(versions, draft),
                               0,
                               definitionText(draft)};
        versions.push_back({shown, draft});
    }
    return versions;
}

bool isRollback(const ui::JobDraft& job)
{
    const std::vector<ui::LocalVersion> versions = readJobVersions(job);
    return std::ranges::count(versions, job, &ui::LocalVersion::draft) > 0
           && versions.back().draft != job;
}

Status recordJobVersion(const ui::JobDraft& job)
{
    ui::JobDraft version = withDefinition({.text = "[run]\n"}, job);
    RunWords words;
    words.sqlFile = job.sqlFile;
    // The file may change, so the version has its text, unless that has a password.
    if (const auto sql = sqlTextOf(words); sql.ok() && sql::optionWithPassword(*sql).empty()) {
        version.query = *sql;
        version.sqlFile.clear();
    }
    FS_TRY(const std::string text, formatJob(version));
    std::map<std::uint32_t, QFileInfo> files = versionFilesOf(job.file);
    const std::uint32_t last = files.empty() ? 0 : files.rbegin()->first;
    if (last != 0) {
        const Result<ui::JobDraft> newest = readJobFile(files[last].filePath());
        if (newest.ok() && newest->text == text) return {};
    }
    const QString folder = versionsFolderOf(job.file);
    QDir().mkpath(folder);  // if this fails, the write reports why
    FS_TRY_STATUS(
        writePrivate(folder.toStdString() + '/' + std::to_string(last + 1) + ".toml", text));
    for (; files.size() >= kLocalVersionsMax; files.erase(files.begin()))
        QFile::remove(files.begin()->second.filePath());
    return {};
}

std::string textOfJobVersions(const QString& file)
{
    std::string text;
    for (const auto& [number, one] : versionFilesOf(file))
        if (const auto version = readJobFile(one.filePath()); version.ok()) text += version->text;
    return text;
}

}  // namespace foreshard
