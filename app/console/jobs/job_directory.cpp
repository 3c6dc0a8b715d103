#include "app/console/jobs/job_directory.h"

#include "app/settings/config_text.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/job/job_traits.h"
#include "engine/job/archive/proof_range.h"
#include "engine/job/directory/sink_binding.h"
#include "engine/job/directory/sink_name.h"
#include "engine/job/directory/source_binding.h"
#include "engine/job/migration/migration.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <QDir>
#include <QRegularExpression>

#include <filesystem>

namespace foreshard {
namespace {

bool isEngineEntry(const QString& name)
{
    static const QRegularExpression kNames(QRegularExpression::anchoredPattern(QStringLiteral(
        "(FORMAT|SEAL|reserve|box|checkpoint|control|raft|member|rows|deadletter"
        "|incidents(\\.unreadable)?"
        "|reprocess\\.(building|committed|installing)"
        "|history\\.sqlite(\\.set-aside-\\d)?(-wal|-shm)?"
        "|source\\.(prefix|fingerprint|places|skipped|files\\.\\d+)"
        "|stream\\.(schema|sink(\\.\\d)?|numbers|secret|paired|members|migrated|repository|resink"
        "|edited)"
        ")(\\.tmp)?")));
    return kNames.match(name).hasMatch();
}

// The stored settings that the form has no field for.
std::string otherSettingsOf(const StreamSchema& schema)
{
    using Kind = ConfigValue::Kind;
    std::string text = "[run]\n";
    if (!schema.typeField.empty())
        text += formatConfigLine("type", {Kind::kString, {schema.typeField}}) + '\n';
    if (schema.recordBytesMax != StreamSchema{}.recordBytesMax)
        text += "record-max = " + std::to_string(schema.recordBytesMax) + '\n';
    if (traitsOf(schema).declaresTables) return text;
    ConfigValue options{Kind::kList, {}};
    for (const NamedSource& source : schema.sources)
        for (const std::string& option : source.options)
            if (!isImplicitWord(option)) options.texts.push_back(source.name + '.' + option);
    return options.texts.empty() ? text : text + formatConfigLine("set", options) + '\n';
}

bool writesSinkTable(const NamedOutput& output)
{
    return !output.materialized && output.goesToSink;
}

}  // namespace

bool isSamePlace(const std::string& one, const std::string& other)
{
    const auto resolved = [](const std::string& path) {
        std::error_code unknown;
        return std::filesystem::weakly_canonical(std::filesystem::absolute(path, unknown), unknown)
               / "";
    };
    return !resolved(one).empty() && resolved(one) == resolved(other);
}

bool isMissingOrEmpty(const std::string& folder)
{
    std::error_code unknown;
    return !std::filesystem::exists(folder, unknown) || std::filesystem::is_empty(folder, unknown);
}

bool isDataDirectory(const std::string& folder)
{
    std::error_code unknown;
    const DataDirectory data = folder;
    return std::filesystem::exists(data.schema(), unknown)
           || (std::filesystem::exists(data.formatStamp(), unknown)
               && std::filesystem::exists(data.lock(), unknown));
}

Result<ui::JobDraft> draftOfDirectory(const std::string& data)
{
    const QDir folder(QString::fromStdString(data));
    if (folder.exists(QStringLiteral("roster")))
        return Error{Errc::kUnsupported,
                     "the directory belongs to a cluster: start the machine's service instead"};
    PosixDisk disk;
    FS_TRY(const StreamSchema stored, schemaOf(disk, data));
    const StreamSchema schema = withLastPlaces(disk, data, stored);
    ui::JobDraft draft{
        .text = otherSettingsOf(schema),
        .name = folder.dirName().toStdString(),
        .data = folder.absolutePath().toStdString(),
        .pattern = schema.pattern,
        .dialect = schema.dialect,
        .job = {schema.lets, schema.where, schema.keyField, schema.timeField, schema.aggregates},
        .value = schema.valueField};
    std::erase_if(draft.dialect, isImplicitWord);
    for (const NamedSource& source : schema.sources)
        draft.sources.push_back(source.name + '=' + source.uri);
    if (draft.sources.empty()) draft.sources = {schema.source};
    for (const OperatorText& one : schema.operators)
        draft.job.operation.append(draft.job.operation.empty() ? "" : "\n").append(one.text);
    FS_TRY(const JobDescription job, describeJob(schema));
    if (!job.query.empty())
        draft = {.text = draft.text, .name = draft.name, .data = draft.data, .query = job.query};
    // The first sinks are those of the INSERT statements, which the SQL names itself.
    auto inserts = std::ranges::count_if(job.outputs, writesSinkTable);
    FS_TRY(const auto sinks, boundSinks(disk, data));
    for (const auto& [slot, sink] : sinks)
        if (inserts-- <= 0) draft.sinks.push_back(sinkWords(sink.uri, sink.mode));
    return draft;
}

Status removeEngineFiles(const std::string& data)
{
    if (!isDataDirectory(data)) return {};
    PosixDisk disk;
    const DataDirectory directory = data;
    FS_TRY(const auto lock, disk.lock(directory.lock()));
    const QDir folder(QString::fromStdString(data));
    for (const QString& name : folder.entryList())
        if (isEngineEntry(name)) FS_TRY_STATUS(removeTree(directory.at(name.toStdString())));
    FS_TRY_STATUS(disk.remove(directory.lock()));
    folder.rmdir(folder.absolutePath());
    return {};
}

}  // namespace foreshard
