#include "app/console/jobs/job_checks.h"

#include "app/console/jobs/embedded_job.h"
#include "app/console/jobs/job_log.h"
#include "app/console/jobs/job_secrets.h"
#include "app/console/jobs/job_text.h"
#include "app/links/stream_preview.h"
#include "engine/common/base/error_reason.h"
#include "engine/common/env/real/posix_file_tree.h"
#include "engine/common/env/real/private_file.h"
#include "engine/common/env/zmq/endpoint_probe.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/job.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/broker/broker_source.h"
#include "engine/connectors/sink/real/targets.h"
#include "engine/connectors/source/file_names.h"
#include "engine/connectors/source/shop_stream.h"
#include "engine/connectors/source/synth.h"
#include "engine/job/directory/sink_change.h"
#include "engine/job/directory/sink_output.h"

#include <QDateTime>
#include <QElapsedTimer>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>
#include <QTemporaryDir>

namespace foreshard {
namespace {

constexpr qint64 kConnectPatienceMs = 8000;
constexpr qint64 kTroublePatienceMs = 2000;
constexpr int kPlanPatienceMs = 120'000;
constexpr std::size_t kSampleBytes = 128U << 10U;

Status checkNotStandardInput(const SourceUri& uri)
{
    if (uri.path != "-") return {};
    return Error{Errc::kInvalid, "a job cannot read standard input: choose a file or a named pipe"};
}

// A folder or pattern is represented by its first file. Pipes are not read: that would take rows.
Result<ui::StreamPreview> previewFiles(const std::string& path, const ui::FileForm& form)
{
    const auto tree = makePosixFileTree();
    if (tree->kindOf(path) == FileTree::Kind::kOther) return ui::StreamPreview{};
    std::string first = path;
    if (const FilePattern pattern = FilePattern::of(*tree, path); pattern.many) {
        FS_TRY(FileTree::Listing listing, tree->list(pattern.folders));
        std::erase_if(listing.files, [&pattern](const FileFacts& file) {
            return file.size == 0 || !pattern.matches(file.path);
        });
        if (listing.files.empty())
            return Error{Errc::kNotFound, "no file matches: check the folder or pattern"};
        first = std::ranges::min_element(listing.files, {}, &FileFacts::path)->path;
    }
    return form.format.empty() ? previewStream(first) : previewStream(first, form);
}

Result<Bytes> sampleOf(Source& source)
{
    Bytes sample;
    std::string trouble;
    QElapsedTimer clock;
    clock.start();
    while (sample.size() < kSampleBytes
           && clock.elapsed() < (trouble.empty() ? kConnectPatienceMs : kTroublePatienceMs)) {
        FS_TRY(const Source::Batch batch,
               source.read(kSampleBytes, Instant{} + Nanos{clock.nsecsElapsed()}));
        for (const RecordView& record : batch.parsed.records)
            if (!isEmpty(record.reason)) sample += record.raw;
        if (batch.end) return sample;
        if (batch.sight) trouble = batch.sight->waitingFor;
        std::this_thread::sleep_for(20ms);
    }
    if (!sample.empty()) return sample;
    return Error{Errc::kUnavailable,
                 trouble.empty() ? "the server did not answer: check its address" : trouble};
}

Result<Bytes> sampleBroker(const std::string& source, const SourceUri& uri)
{
    FS_TRY(BrokerAddress address, addressForSampling(source));
    address.options.emplace("format", "json");
    StreamSchema schema;
    schema.keyField = uri.kind == SourceKind::kNats ? "_subject" : "_key";
    if (uri.format == RecordFormatKind::kLines)
        schema.pattern = "(?P<" + schema.keyField + ">.)";
    else
        address.options.emplace("keep", "_timestamp");
    schema.source = publicUri(address);
    const SourceHelp help{
        .wallNow = [] { return WallMillis{QDateTime::currentMSecsSinceEpoch()}; }};
    FS_TRY(const auto reader,
           openBrokerSource(uriWithSettings(address), {schema, {}, 0, true, help}));
    return sampleOf(*reader);
}

Result<Bytes> sampleGenerator(const SourceUri& uri)
{
    StreamSchema schema;
    schema.source = "synth:" + uri.name + "?rate=0&count=1000";
    for (const auto& [name, value] : uri.parameters)
        if (name != "rate" && name != "count")
            schema.source.append("&").append(name).append("=").append(value);
    PosixDisk disk;
    FS_TRY(const auto reader, openSource(schema, disk, {}, 0, nullptr, true));
    FS_TRY(const Bytes rows, sampleOf(*reader));
    Bytes header;
    const auto name = [&header](const auto& columns) {
        for (const auto& column : columns)
            header.append(header.empty() ? "" : ",").append(column);
    };
    if (uri.name == "shop")
        name(ShopStream::kColumns);
    else
        name(SynthGenerator::kColumns);
    return header + (uri.name == "shop" ? "\n" : ",payload\n") + rows;
}

// A position in the temporary job file would not help the user.
Error dryRunError(const QJsonObject& answer, const QString& file)
{
    const QString message = answer[u"message"].toString();
    const QString shown = message.startsWith(file) ? answer[u"detail"].toString() : message;
    const auto reason = named<ErrorReason>(answer[u"reason"].toString().toStdString());
    return {Errc::kInvalid, shown.toStdString(), reason.value_or(ErrorReason::kUnspecified)};
}

Result<ui::JobPlan> dryRun(const QString& program, const QString& file, bool reprocess)
{
    QStringList arguments{QStringLiteral("run"), QStringLiteral("--dry-run"),
                          QStringLiteral("--json"), QStringLiteral("--config"), file};
    if (reprocess) arguments << QStringLiteral("--reprocess");
    QProcess process;
    process.start(program, arguments);
    if (!process.waitForFinished(kPlanPatienceMs) || process.exitStatus() != QProcess::NormalExit)
        return Error{Errc::kIo, "check the job with " + program.toStdString() + ": "
                                    + process.errorString().toStdString()
                                    + ": check the installation"};
    const QJsonObject answer = QJsonDocument::fromJson(process.readAllStandardOutput()).object();
    if (answer.isEmpty())
        return Error{Errc::kInvalid, lastMessageIn(process.readAllStandardError())};
    if (!answer[u"ok"].toBool()) return dryRunError(answer, file);
    const QString action = answer[u"action"].toString();
    if (action == u"reprocess")
        return ui::JobPlan{ui::JobNeed::kReprocess, answer[u"partial"].toBool()};
    if (action == u"apply") return ui::JobPlan{ui::JobNeed::kApply};
    return ui::JobPlan{action == u"resume" ? ui::JobNeed::kResume : ui::JobNeed::kStart};
}

}  // namespace

Result<BrokerAddress> addressForSampling(const std::string& source)
{
    FS_TRY(BrokerAddress address, parseBrokerAddress(source));
    for (const char* option : {"group", "consumer", "start"})
        address.options.erase(option);
    return address;
}

std::string uriWithSettings(BrokerAddress address)
{
    std::string whole = publicUri(address);
    if (!address.settingsFile.empty()) address.settings["settings"] = address.settingsFile;
    for (const auto& [name, value] : address.settings)
        whole.append(whole.find('?') == std::string::npos ? "?" : "&").append(name).append("=") +=
            QByteArray::fromStdString(value).toPercentEncoding().toStdString();
    return whole;
}

Result<ui::StreamPreview> previewSource(const std::string& source, ui::FileForm form)
{
    if (source.starts_with('/')) return previewFiles(source, {});
    FS_TRY(const SourceUri uri, parseSourceUri(source));
    FS_TRY_STATUS(checkNotStandardInput(uri));
    if (uri.kind == SourceKind::kFile) {
        form.format = source.substr(0, source.find(':'));
        return previewFiles(uri.path, form);
    }
    if (uri.kind == SourceKind::kPushed) {
        FS_TRY_STATUS(checkEndpoint("listen on", uri.path));
        return ui::StreamPreview{};
    }
    const bool generated = uri.kind == SourceKind::kSynth;
    FS_TRY(const Bytes sample, generated ? sampleGenerator(uri) : sampleBroker(source, uri));
    if (sample.empty()) return ui::StreamPreview{};
    form.format = generated || uri.format == RecordFormatKind::kCsv ? "csv"
                  : uri.format == RecordFormatKind::kLines          ? "lines"
                                                                    : "jsonl";
    return previewSample(sample, form);
}

Status testSinkConnection(const ui::JobDraft& draft, const std::string& sink)
{
    FS_TRY(SinkUri uri, resolveSinkUri(sink));
    if (uri.kind == SinkUri::Kind::kNull) return {};
    if (uri.kind == SinkUri::Kind::kZmq) {
        if (listenerAt(uri.target) == Listener::kPeer) return {};
        return Error{Errc::kUnavailable, "no sink service answers at this endpoint: start it"};
    }
    SinkSettings settings;
    settings.dataDirectory = draft.data;
    if (!draft.sources.empty())
        settings.schema.source = withoutSecrets(splitName(draft.sources.front()).second);
    settings.schema.keyField = "key";
    if (draft.usesSql()) {
        RunWords words;
        words.sql = draft.query;
        words.sqlFile = draft.sqlFile;
        FS_TRY(settings.schema, streamSchema(words));
        FS_TRY_STATUS(chooseOutput(settings.schema, uri));
    }
    PosixDisk disk;
    FS_TRY(const auto numbers, streamNumbersOf(disk, draft.data));
    FS_TRY_STATUS(checkAddable(disk, settings, uri, numbers));
    if (!isOnDisk(uri)
        || QFileInfo(QFileInfo(QString::fromStdString(uri.target)).path()).isWritable())
        return {};
    return Error{Errc::kReadOnly, "the sink's folder is read-only: choose another one"};
}

Result<ui::JobPlan> planJob(const QString& program, const ui::JobDraft& draft, bool reprocess)
{
    const QTemporaryDir folder;
    if (!folder.isValid())
        return Error{Errc::kIo, "create a temporary folder: " + folder.errorString().toStdString()
                                    + ": set TMPDIR to a folder with free space"};
    FS_TRY(const ui::JobDraft job, withSecretsIn(folder.path().toStdString(), draft));
    for (const std::string& source : job.sources)
        FS_TRY_STATUS(checkNotStandardInput(*parseSourceUri(splitName(source).second)));
    FS_TRY(const std::string text, formatJob(job));
    const QString file = folder.filePath(QStringLiteral("job.toml"));
    FS_TRY_STATUS(writePrivate(file.toStdString(), text));
    FS_TRY(const ui::JobPlan plan, dryRun(program, file, reprocess));
    if (!job.background) FS_TRY_STATUS(embeddedWordsOf(text));
    if (plan.need != ui::JobNeed::kStart) return plan;
    // The engine waits for a server that is down, but a wrong file would end the job at once.
    for (const std::string& sink : job.sinks)
        if (const SinkUri uri = *parseSinkUri(sink);
            isOnDisk(uri) && !uri.target.starts_with(job.data + '/'))
            FS_TRY_STATUS(testSinkConnection(job, sink));
    return ui::JobPlan{};
}

}  // namespace foreshard
