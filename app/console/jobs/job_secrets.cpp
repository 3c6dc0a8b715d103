#include "app/console/jobs/job_secrets.h"

#include "app/console/jobs/job_text.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/password_text.h"
#include "engine/connectors/drivers/secrets.h"
#include "engine/query/pipeline/table/stored_plan.h"

#include <QUuid>

namespace foreshard {
namespace {

Result<ui::JobDraft> moveSecrets(ui::JobDraft draft, const StoreSecret& store)
{
    if (!sql::optionWithPassword(draft.query).empty())
        return Error{Errc::kInvalid,
                     "a table option contains a password, which the job file would store: use a "
                     "settings file, ~/.pgpass, or '${NAME}' for an environment variable"};
    for (std::string& source : draft.sources) {
        const std::string uri = splitName(source).second;
        FS_TRY(const std::string visible, withStoredSecrets(uri, ConnectorRole::kSource, store));
        source.replace(source.size() - uri.size(), uri.size(), visible);
    }
    for (std::string& uri : draft.sinks) {
        FS_TRY(uri, withStoredSecrets(uri, ConnectorRole::kSink, store));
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

Status checkSavedJobHasNoSecrets(ui::JobDraft job)
{
    constexpr std::string_view kLogin = "basic.auth.user.info=";
    // Renaming the parameter keeps the address valid.
    for (std::string& source : job.sources)
        if (const std::size_t at = source.find(kLogin); at != std::string::npos)
            source.replace(at, kLogin.size(), "registry.login=");
    return checkHasNoSecrets(job);
}

}  // namespace foreshard
