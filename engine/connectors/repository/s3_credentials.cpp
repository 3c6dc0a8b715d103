#include "engine/connectors/repository/s3_credentials.h"

#include "engine/common/base/time.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/readable.h"

#include <algorithm>
#include <cctype>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kProcessInterval = 2s;
constexpr std::int64_t kRenewalMarginMs = 300'000;

// Either keys or the command that prints them.
struct AwsProfile {
    S3Credentials keys;
    std::string command;
};

struct ExpiringKeys {
    S3Credentials keys;
    std::int64_t expiresMs = 0;
};

// The key id and the token become HTTP headers.
bool areUsableKeys(const S3Credentials& keys)
{
    const std::string sent = keys.keyId + keys.token;
    return !keys.keyId.empty() && !keys.secret.empty()
           && std::all_of(sent.begin(), sent.end(), [](char c) { return c > ' ' && c <= '~'; });
}

std::string withoutBlanks(std::string_view text)
{
    constexpr std::string_view kBlanks = " \t\r";
    text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    return std::string(text.substr(0, text.find_last_not_of(kBlanks) + 1));
}

// The section is [NAME] in the credentials file and [profile NAME] in the config file.
AwsProfile parseAwsProfile(std::string_view text, const std::string& name)
{
    std::map<std::string, std::string> values;
    bool selected = false;
    for (const std::string_view raw : splitAt(text, '\n')) {
        const std::string line = withoutBlanks(raw);
        const std::size_t equals = line.find('=');
        if (line.starts_with('[')) {
            const std::string section = withoutBlanks(line.substr(1, line.find(']') - 1));
            selected = section == name || section == "profile " + name;
        } else if (selected && equals != std::string::npos) {
            std::string key = withoutBlanks(line.substr(0, equals));
            for (char& c : key)
                c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
            values[key] = withoutBlanks(line.substr(equals + 1));
        }
    }
    AwsProfile profile;
    profile.keys = {values["aws_access_key_id"], values["aws_secret_access_key"],
                    values["aws_session_token"]};
    if (profile.keys.keyId.empty()) profile.command = values["credential_process"];
    return profile;
}

Error missingS3Credentials(const std::string& why)
{
    return {Errc::kInvalid,
            "s3: has no credentials: " + why
                + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or unset both and set "
                  "AWS_SHARED_CREDENTIALS_FILE and AWS_PROFILE"};
}

Result<AwsProfile> readAwsProfile()
{
    std::string name(environmentValue("AWS_PROFILE"));
    if (name.empty()) name = "default";
    std::string searched;
    for (const auto& [variable, usual] : {std::pair{"AWS_SHARED_CREDENTIALS_FILE", "credentials"},
                                          std::pair{"AWS_CONFIG_FILE", "config"}}) {
        std::string path(environmentValue(variable));
        if (path.empty()) path.append(environmentValue("HOME")).append("/.aws/").append(usual);
        const std::string label = readable(path, path.size());
        const Result<Bytes> text = readSecretFile(path, label);
        if (!text.ok() && text.error().code != Errc::kNotFound)
            return Error{Errc::kInvalid, "s3: has no credentials: " + text.error().message};
        AwsProfile profile = text.ok() ? parseAwsProfile(*text, name) : AwsProfile{};
        if (areUsableKeys(profile.keys) || !profile.command.empty()) return profile;
        searched.append(searched.empty() ? "" : " or ").append(label);
    }
    return missingS3Credentials("profile " + readable(name)
                                + " has neither valid keys nor a credential_process in "
                                + searched);
}

Result<AwsProfile> configuredAwsProfile()
{
    if (S3CredentialSource::isRenewable()) return readAwsProfile();
    AwsProfile profile;
    profile.keys.keyId = environmentValue("AWS_ACCESS_KEY_ID");
    profile.keys.secret = environmentValue("AWS_SECRET_ACCESS_KEY");
    profile.keys.token = environmentValue("AWS_SESSION_TOKEN");
    if (areUsableKeys(profile.keys)) return profile;
    return missingS3Credentials("a variable is missing, or contains a space or line break");
}

Result<ExpiringKeys> runCredentialProcess(const std::string& command,
                                          const std::atomic<bool>& ending)
{
    FS_TRY(const Bytes output, readSecretFromCommand(command, ending));
    const auto json = nlohmann::json::parse(output, nullptr, false);
    const auto text = [&json](const char* name) {
        const auto found = json.find(name);
        return found != json.end() && found->is_string() ? found->get<std::string>() : "";
    };
    ExpiringKeys fresh{
        {text("AccessKeyId"), text("SecretAccessKey"), text("SessionToken")},
        parseEventTime(text("Expiration")).value_or(std::numeric_limits<std::int64_t>::max())};
    if (areUsableKeys(fresh.keys)) return fresh;
    return Error{Errc::kUnavailable, "its output is not JSON with AccessKeyId and SecretAccessKey"};
}

}  // namespace

Status S3CredentialSource::check()
{
    FS_TRY_STATUS(configuredAwsProfile());
    return {};
}

bool S3CredentialSource::isRenewable() { return environmentValue("AWS_ACCESS_KEY_ID").empty(); }

Result<S3Credentials> S3CredentialSource::current(const std::atomic<bool>& ending)
{
    FS_TRY(const AwsProfile profile, configuredAwsProfile());
    if (profile.command.empty()) return profile.keys;
    return fromProcess(profile.command, ending);
}

Result<S3Credentials> S3CredentialSource::fromProcess(const std::string& command,
                                                      const std::atomic<bool>& ending)
{
    const std::lock_guard lock(mutex_);
    if (std::chrono::steady_clock::now() < nextRun_) return cached_;
    const std::int64_t nowMs = std::chrono::system_clock::now().time_since_epoch() / 1ms;
    const bool accepted = !invalidated_.exchange(false) && cached_.ok();
    if (accepted && nowMs < renewAtMs_) return cached_;
    const Result<ExpiringKeys> fresh = runCredentialProcess(command, ending);
    nextRun_ = std::chrono::steady_clock::now() + kProcessInterval;
    if (fresh.ok()) {
        cached_ = fresh->keys;
        const std::int64_t leftMs = std::max(fresh->expiresMs, nowMs) - nowMs;
        renewAtMs_ = nowMs + leftMs - std::min(kRenewalMarginMs, leftMs / 2);
    } else if (!accepted) {
        cached_ = Error{Errc::kUnavailable, "credential_process: " + fresh.error().message
                                                + ": run it as this user to see its messages"};
    }
    return cached_;
}

}  // namespace foreshard
