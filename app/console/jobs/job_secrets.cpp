#include "app/console/jobs/job_secrets.h"

#include "app/console/jobs/job_text.h"
#include "engine/common/env/real/private_file.h"
#include "engine/common/model/job.h"
#include "engine/common/model/password_text.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/source_uri.h"
#include "engine/connectors/sink/real/postgres_connection.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <QUuid>

#include <algorithm>

namespace foreshard {
namespace {

// Stores a text and returns the path of its file.
using StoreSecret = std::function<Result<std::string>(const std::string& text)>;

std::string percentEncoded(const std::string& text)
{
    return QByteArray::fromStdString(text).toPercentEncoding("/:,").toStdString();
}

void addParameter(std::string& uri, const std::string& name, const std::string& value)
{
    uri += (uri.find('?') == std::string::npos ? '?' : '&') + name + '=' + percentEncoded(value);
}

bool isSecretSetting(const BrokerSettings::value_type& setting)
{
    const auto ends = [&setting](const char* end) { return setting.first.ends_with(end); };
    return std::ranges::any_of(
        std::array{"password", "passphrase", "secret", "token", "key.pem", ".config"}, ends);
}

Result<std::string> brokerWithoutSecrets(const std::string& uri, const StoreSecret& store)
{
    FS_TRY(const BrokerAddress given, parseBrokerAddress(uri));
    if (std::ranges::none_of(given.settings, isSecretSetting)) return uri;
    FS_TRY(const BrokerAddress all, withSettingsFile(given));
    std::string visible = publicUri(given);
    std::string hidden;
    for (const auto& setting : all.settings) {
        const auto& [name, value] = setting;
        if (given.settings.contains(name) && !isSecretSetting(setting)) {
            addParameter(visible, name, value);
            continue;
        }
        const QByteArray bytes = QByteArray::fromStdString(value);
        if (bytes.contains('\n') || bytes != bytes.trimmed())
            return Error{Errc::kInvalid,
                         "the password cannot be stored: it has a line break, or a space at one "
                         "end: check it"};
        hidden.append(name).append("=").append(value) += '\n';
    }
    FS_TRY(const std::string path, store(hidden));
    addParameter(visible, "settings", path);
    return visible;
}

Result<std::string> postgresWithoutSecrets(const std::string& uri, const SinkUri& sink,
                                           const StoreSecret& store)
{
    std::string query;
    std::map<std::string, std::string> parameters;
    for (const auto& [name, value] : sink.parameters) {
        if (name == "table" || name == "form")
            parameters[name] = value;
        else
            query.append(query.empty() ? "" : "&").append(name).append("=").append(value);
    }
    FS_TRY(PostgresSettings settings, parsePostgres(sink.target, query));
    if (settings.contains("sslpassword"))
        return Error{Errc::kInvalid,
                     "sslpassword cannot be stored: put it in a PostgreSQL service file"};
    const auto password = settings.extract("password");
    if (!password) return uri;
    const QByteArray escaped =
        QByteArray::fromStdString(password.mapped()).replace('\\', "\\\\").replace(':', "\\:");
    FS_TRY(settings["passfile"], store("*:*:*:*:" + escaped.toStdString() + '\n'));
    PostgresSettings server;
    for (const char* name : {"service", "host", "port", "dbname"})
        server.insert(settings.extract(name));
    parameters.merge(settings);
    if (sink.mode != SinkMode::kCommitted) parameters["mode"] = nameOf(sink.mode);
    std::string visible = "postgres:" + publicConninfo(server);
    for (const auto& [name, value] : parameters)
        addParameter(visible, name, value);
    return visible;
}

// An address that is taken for a path would be stored with its password.
Status checkIsNoAddress(const std::string& path)
{
    // Making the path absolute may have shortened "://".
    const std::size_t scheme = path.find(":/");
    if (scheme == std::string::npos || !mayContainPassword(path.substr(scheme))) return {};
    return Error{Errc::kInvalid,
                 "a file's path looks like a server address with a password: choose the server's "
                 "type instead of a file"};
}

Result<ui::JobDraft> moveSecrets(ui::JobDraft draft, const StoreSecret& store)
{
    if (!sql::optionWithPassword(draft.query).empty())
        return Error{Errc::kInvalid,
                     "a table option contains a password, which the job file would store: use a "
                     "settings file, ~/.pgpass, or '${NAME}' for an environment variable"};
    for (std::string& source : draft.sources) {
        const std::string uri = splitName(source).second;
        FS_TRY(const SourceUri parsed, parseSourceUri(uri));
        if (parsed.kind == SourceKind::kFile) FS_TRY_STATUS(checkIsNoAddress(parsed.path));
        if (!isBrokerUri(uri)) continue;
        FS_TRY(const std::string visible, brokerWithoutSecrets(uri, store));
        source.replace(source.size() - uri.size(), uri.size(), visible);
    }
    for (std::string& uri : draft.sinks) {
        FS_TRY(const SinkUri sink, parseSinkUri(uri));
        if (isBrokerUri(uri)) {
            FS_TRY(uri, brokerWithoutSecrets(uri, store));
        } else if (sink.kind == SinkUri::Kind::kPostgres) {
            FS_TRY(uri, postgresWithoutSecrets(uri, sink, store));
        } else if (sink.kind != SinkUri::Kind::kZmq) {
            FS_TRY_STATUS(checkIsNoAddress(sink.target));
        }
    }
    if (draft.text.empty()) return draft;
    FS_TRY(RunSettings settings, runSettingsOf(draft.text));
    for (const std::string& uri : settings["checkpoints"])
        if (!uri.starts_with("dir:") && (mayContainPassword(uri) || uri.find("token=") != uri.npos))
            return Error{Errc::kInvalid,
                         "the checkpoint repository's address has a password: move it from the job "
                         "file to a settings file"};
    return draft;
}

}  // namespace

Result<ui::JobDraft> withSecretsIn(const std::string& folder, ui::JobDraft draft)
{
    return moveSecrets(std::move(draft), [&folder](const std::string& text) -> Result<std::string> {
        std::string path =
            folder + '/' + QUuid::createUuid().toString(QUuid::Id128).toStdString() + ".secret";
        FS_TRY_STATUS(writePrivate(path, text));
        return path;
    });
}

Status checkHasNoSecrets(const ui::JobDraft& draft)
{
    const auto refuse = [](const std::string&) -> Result<std::string> {
        return Error{
            Errc::kInvalid,
            "the job has a password that is not stored yet: save the job in its form first"};
    };
    FS_TRY_STATUS(moveSecrets(draft, refuse));
    return {};
}

}  // namespace foreshard
