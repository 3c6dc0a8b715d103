#include "engine/connectors/repository/aws_provider.h"

#include "engine/connectors/format/readable.h"

#include <optional>
#include <strings.h>

namespace foreshard {
namespace {

using ProviderKind = AwsProvider::Kind;
using FoundProvider = std::optional<Result<AwsProvider>>;  // nothing: the chain continues

constexpr std::size_t kChainedRolesMax = 8;
constexpr char kKeysAdvice[] =
    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or unset both and use a profile or a role";

Error missingKeys(const std::string& cause, const std::string& advice)
{
    return Error{Errc::kInvalid, "s3: has no credentials: " + cause}.withAdvice(advice);
}

Result<AwsProvider> givenKeys(const S3Credentials& keys, const std::string& part)
{
    if (keys.areUsable()) return AwsProvider{.keys = keys};
    return missingKeys(part + " is missing, or contains a space or line break", kKeysAdvice);
}

FoundProvider fromVariables(const AwsConfig& config)
{
    const S3Credentials keys{config.variable("AWS_ACCESS_KEY_ID"),
                             config.variable("AWS_SECRET_ACCESS_KEY"),
                             config.variable("AWS_SESSION_TOKEN")};
    if (keys.keyId.empty()) return {};
    return givenKeys(keys, "a variable");
}

FoundProvider fromWebIdentity(const AwsConfig& config)
{
    const std::string file = config.setting("web_identity_token_file");
    const AwsRole role{config.setting("role_arn"), config.setting("role_session_name")};
    if (file.empty()) return {};
    if (role.arn.empty()) return missingKeys("the web identity has no role", "set AWS_ROLE_ARN");
    return AwsProvider{ProviderKind::kWebIdentity, file, {}, {role}};
}

// Without TLS, keys may come only from this machine or from the agents of ECS and EKS.
bool isTrustedKeyUrl(std::string_view url)
{
    constexpr std::string_view kPlain = "http://";
    if (!url.starts_with(kPlain)) return url.starts_with("https://");
    url.remove_prefix(kPlain.size());
    std::string_view host = url.substr(0, url.find('/'));
    const std::size_t colon = host.find_last_not_of("0123456789");
    if (colon != std::string_view::npos && host[colon] == ':') host = host.substr(0, colon);
    if (host.starts_with("127.")) return host.find_first_not_of("0123456789.") == Bytes::npos;
    return host == "localhost" || host == "[::1]" || host == "169.254.170.2"
           || host == "169.254.170.23" || host == "[fd00:ec2::23]";
}

FoundProvider fromContainer(const AwsConfig& config)
{
    const std::string path = config.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    const std::string url = path.empty() ? config.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                                         : "http://169.254.170.2" + path;
    if (url.empty()) return {};
    if (isTrustedKeyUrl(url)) return AwsProvider{ProviderKind::kContainer, url};
    return missingKeys("the container's keys would cross the network unencrypted",
                       "use https:// or a loopback address in AWS_CONTAINER_CREDENTIALS_FULL_URI");
}

FoundProvider fromInstance(const AwsConfig& config)
{
    if (config.isEnabled("ec2_metadata_disabled")) return {};
    std::string url = config.setting("ec2_metadata_service_endpoint");
    const std::string mode = config.setting("ec2_metadata_service_endpoint_mode");
    const bool isIpv6 = ::strcasecmp(mode.c_str(), "ipv6") == 0;
    if (url.empty()) url = isIpv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
    if (url.ends_with('/')) url.pop_back();
    return AwsProvider{ProviderKind::kInstance, url};
}

// Ignores the profile's role.
FoundProvider ownKeysOf(const AwsConfig& config, const std::string& profile)
{
    const auto value = [&](const char* key) { return config.value(profile, key); };
    const S3Credentials keys{value("aws_access_key_id"), value("aws_secret_access_key"),
                             value("aws_session_token")};
    if (!keys.keyId.empty()) return givenKeys(keys, "a key of profile " + readable(profile));
    if (const std::string command = value("credential_process"); !command.empty())
        return AwsProvider{ProviderKind::kProcess, command};
    if (value("sso_session").empty() && value("sso_start_url").empty()) return {};
    return missingKeys("profile " + readable(profile) + " uses single sign-on",
                       "select a profile whose credential_process is `aws configure "
                       "export-credentials --profile "
                           + readable(profile) + '`');
}

FoundProvider fromProfile(const AwsConfig& config, const std::string& profile, std::size_t depth);

FoundProvider sourceOfRole(const AwsConfig& config, const std::string& profile, std::size_t depth)
{
    const auto value = [&](const char* key) { return config.value(profile, key); };
    if (const std::string file = value("web_identity_token_file"); !file.empty())
        return AwsProvider{ProviderKind::kWebIdentity, file};
    if (const std::string source = value("source_profile"); !source.empty()) {
        // As in the AWS tools, keys end a chain even if their profile names a further role.
        const bool ends = source == profile || !config.value(source, "aws_access_key_id").empty();
        return ends ? ownKeysOf(config, source) : fromProfile(config, source, depth + 1);
    }
    const std::string source = value("credential_source");
    if (source == "EcsContainer") return fromContainer(config);
    if (source == "Ec2InstanceMetadata") return fromInstance(config);
    return source == "Environment" ? fromVariables(config) : std::nullopt;
}

FoundProvider fromProfile(const AwsConfig& config, const std::string& profile, std::size_t depth)
{
    const auto value = [&](const char* key) { return config.value(profile, key); };
    if (value("role_arn").empty()) return ownKeysOf(config, profile);
    const std::string role = "the role of profile " + readable(profile);
    if (depth == kChainedRolesMax)
        return missingKeys(role + " is in a loop or a chain of over 8", "correct source_profile");
    const bool needsCode = !value("mfa_serial").empty();
    FoundProvider found = needsCode ? std::nullopt : sourceOfRole(config, profile, depth);
    if (found && found->ok())
        found->value().roles.push_back({value("role_arn"), value("role_session_name"),
                                        value("external_id"), value("duration_seconds")});
    // Login tools assume the role themselves, and store its keys in the same profile.
    if (!found) found = ownKeysOf(config, profile);
    if (found) return found;
    if (needsCode) return missingKeys(role + " needs an MFA code", "use a credential_process");
    return missingKeys("there are no keys with which to assume " + role,
                       "check its source_profile, credential_source or web_identity_token_file");
}

}  // namespace

Result<AwsProvider> chooseAwsProvider(const AwsConfig& config)
{
    const std::string profile = config.profileName();
    const FoundProvider variables = fromVariables(config);
    if (variables && config.value(profile, "credential_source") != "Environment") return *variables;
    // As in botocore, a profile's role precedes the web identity, and its keys follow it.
    const bool isProfileKnown = profile == "default" || config.hasProfile(profile);
    if (config.value(profile, "role_arn").empty() && config.fileStatus().ok() && isProfileKnown)
        if (const FoundProvider found = fromWebIdentity(config)) return *found;
    if (const FoundProvider found = fromProfile(config, profile, 0)) return *found;
    // The machine's role must not silently replace a profile that was meant.
    if (!config.fileStatus().ok())
        return config.fileStatus()
            .error()
            .withCode(Errc::kInvalid)
            .during("s3: has no credentials");
    if (!isProfileKnown)
        return missingKeys("profile " + readable(profile) + " is not in " + config.fileNames(),
                           "correct AWS_PROFILE");
    for (const auto provider : {fromVariables, fromContainer, fromInstance})
        if (const FoundProvider found = provider(config)) return *found;
    return noAwsCredentials(config, "AWS_EC2_METADATA_DISABLED is set");
}

Error noAwsCredentials(const AwsConfig& config, const std::string& instance)
{
    return missingKeys("profile " + readable(config.profileName()) + " has none in "
                           + config.fileNames() + ", and " + instance,
                       kKeysAdvice);
}

}  // namespace foreshard
