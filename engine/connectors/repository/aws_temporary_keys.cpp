#include "engine/connectors/repository/aws_temporary_keys.h"

#include "engine/common/base/sha256.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/repository/aws_http_client.h"

#include <nlohmann/json.hpp>
#include <span>

namespace foreshard {
namespace {

using FieldReader = std::function<std::string(const char* name)>;

std::string firstLineOf(const std::string& text)
{
    return text.substr(0, text.find_first_of("\r\n"));
}

FieldReader jsonFields(const Bytes& text)
{
    return [json = nlohmann::json::parse(text, nullptr, false)](const char* name) {
        const auto found = json.find(name);
        return found != json.end() && found->is_string() ? found->get<std::string>() : "";
    };
}

// STS answers in XML, and the metadata services in JSON.
FieldReader replyFields(const S3Reply& reply)
{
    if (reply.body.find('{') < reply.body.find('<')) return jsonFields(reply.body);
    return [&reply](const char* name) { return reply.text(name); };
}

std::optional<TemporaryKeys> keysIn(const FieldReader& field)
{
    TemporaryKeys fresh{{field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken")}};
    if (fresh.keys.token.empty()) fresh.keys.token = field("Token");
    fresh.expiresMs = parseEventTime(field("Expiration")).value_or(fresh.expiresMs);
    return fresh.keys.areUsable() ? std::optional(fresh) : std::nullopt;
}

// `secret` is a part of the request that the server's reason may repeat.
Error keyRefusal(const S3Reply& reply, const std::string& secret)
{
    const FieldReader field = replyFields(reply);
    std::string reason = field("Message") + field("message");
    if (!secret.empty() && reason.find(secret) != std::string::npos)
        reason.replace(reason.find(secret), std::string::npos, "...");
    return Error{reply.isTransient() ? Errc::kBusy : Errc::kUnavailable,
                 "the reply has no keys, but status "
                     + describeStatus(reply.status, field("Code") + field("code"), reason)}
        .withAdvice("check that the role exists and trusts this machine or identity");
}

std::string roleForm(const std::string& action, const AwsRole& role)
{
    std::string form = "Action=" + action + "&Version=2011-06-15&RoleArn=" + uriEncoded(role.arn);
    form +=
        "&RoleSessionName=" + uriEncoded(role.sessionName.empty() ? "foreshard" : role.sessionName);
    if (!role.externalId.empty()) form += "&ExternalId=" + uriEncoded(role.externalId);
    if (!role.durationSeconds.empty())
        form += "&DurationSeconds=" + uriEncoded(role.durationSeconds);
    return form;
}

class KeyFetcher {
public:
    KeyFetcher(const AwsConfig& config, const std::atomic<bool>& ending)
        : config_(config), ending_(ending), http_(ending)
    {
    }

    Result<TemporaryKeys> fromSource(const AwsProvider& provider)
    {
        switch (provider.kind) {
            case AwsProvider::Kind::kKeys:
                break;
            case AwsProvider::Kind::kProcess:
                return fromProcess(provider.source).during("credential_process");
            case AwsProvider::Kind::kWebIdentity:
                return fromWebIdentity(provider.source, provider.roles.at(0))
                    .during("assume role " + provider.roles.at(0).arn + " with a web identity");
            case AwsProvider::Kind::kContainer:
                return fromContainer(provider.source).during("the container's role is unavailable");
            case AwsProvider::Kind::kInstance:
                return fromInstance(provider.source).during("the instance's role is unavailable");
        }
        return TemporaryKeys{provider.keys};
    }

    Result<TemporaryKeys> assume(const AwsRole& role, const S3Credentials& keys)
    {
        AwsHttpCall call = stsCall(roleForm("AssumeRole", role));
        const std::size_t scheme = call.url.find("://");
        const std::string place = call.url.substr(scheme == std::string::npos ? 0 : scheme + 3);
        const std::size_t slash = place.find('/');
        const S3Request request{call.method,
                                place.substr(0, slash),
                                place.substr(slash),
                                "",
                                config_.region(),
                                signingTimeNow(),
                                Sha256().addAll(call.payload).digest(),
                                "sts"};
        for (std::string& line : signedHeaders(request, keys))
            call.headers.push_back(std::move(line));
        return requestKeys(call, keys.token).during("assume role " + role.arn);
    }

private:
    Result<TemporaryKeys> requestKeys(const AwsHttpCall& call, const std::string& secret)
    {
        FS_TRY(const S3Reply reply, http_.send(call));
        const std::optional<TemporaryKeys> keys = keysIn(replyFields(reply));
        if (reply.succeeded() && keys) return *keys;
        return keyRefusal(reply, secret);
    }

    AwsHttpCall stsCall(Bytes form) const
    {
        return {"POST",
                config_.endpoint("sts", config_.region()) + '/',
                {"Content-Type: application/x-www-form-urlencoded"},
                {std::move(form)}};
    }

    Result<TemporaryKeys> fromProcess(const std::string& command) const
    {
        constexpr char kAdvice[] = "run it as this user to see its messages";
        const Result<Bytes> output = readSecretFromCommand(command, ending_);
        if (!output.ok()) return output.error().withAdvice(kAdvice);
        if (const auto keys = keysIn(jsonFields(*output))) return *keys;
        return Error{Errc::kUnavailable,
                     "its output is not JSON with AccessKeyId and SecretAccessKey"}
            .withAdvice(kAdvice);
    }

    // Kubernetes replaces token files while a pod runs, so they are read for each request.
    Result<TemporaryKeys> fromWebIdentity(const std::string& file, const AwsRole& role)
    {
        FS_TRY(const Bytes text, readSecretFile(file, "the web identity's token file"));
        const std::string token = firstLineOf(text);
        return requestKeys(stsCall(roleForm("AssumeRoleWithWebIdentity", role)
                                   + "&WebIdentityToken=" + uriEncoded(token)),
                           token);
    }

    Result<TemporaryKeys> fromContainer(const std::string& url)
    {
        constexpr char kTokenFile[] = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
        std::string token = config_.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
        if (const std::string file = config_.variable(kTokenFile); !file.empty()) {
            FS_TRY(token, readSecretFile(file, kTokenFile));
        }
        token = firstLineOf(token);
        AwsHttpCall call{.method = "GET", .url = url, .isLocal = url.starts_with("http://")};
        if (!token.empty()) call.headers = {"Authorization: " + token};
        return requestKeys(call, token);
    }

    // Uses IMDSv2, or version 1 with a service that refuses to open a session.
    Result<TemporaryKeys> fromInstance(const std::string& url)
    {
        FS_TRY(const S3Reply session,
               http_.send({.method = "PUT",
                           .url = url + "/latest/api/token",
                           .headers = {"X-aws-ec2-metadata-token-ttl-seconds: 300"},
                           .isLocal = true}));
        AwsHttpCall call{.method = "GET",
                         .url = url + "/latest/meta-data/iam/security-credentials/",
                         .isLocal = true};
        if (session.succeeded())
            call.headers = {"X-aws-ec2-metadata-token: " + firstLineOf(session.body)};
        else if (session.isTransient() || config_.isEnabled("ec2_metadata_v1_disabled"))
            return keyRefusal(session, {});
        FS_TRY(const S3Reply role, http_.send(call));
        if (!role.succeeded()) return keyRefusal(role, {});
        call.url += firstLineOf(role.body);
        return requestKeys(call, {});
    }

    const AwsConfig& config_;
    const std::atomic<bool>& ending_;
    AwsHttpClient http_;
};

}  // namespace

Result<TemporaryKeys> fetchAwsKeys(const AwsProvider& provider, const AwsConfig& config,
                                   const std::atomic<bool>& ending)
{
    KeyFetcher fetcher(config, ending);
    FS_TRY(TemporaryKeys fresh, fetcher.fromSource(provider));
    const std::size_t assumed = provider.kind == AwsProvider::Kind::kWebIdentity ? 1 : 0;
    for (const AwsRole& role : std::span(provider.roles).subspan(assumed)) {
        FS_TRY(fresh, fetcher.assume(role, fresh.keys));
    }
    return fresh;
}

}  // namespace foreshard
