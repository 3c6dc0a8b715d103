// `kubernetes:`: patches the scale subresource of a StatefulSet.
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/common/http/http_client.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/provision/provisioner.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

constexpr Nanos kApiTimeout = 30s;
constexpr std::size_t kApiMessageBytesMax = 400;

Result<std::string> firstLineOf(const std::string& path)
{
    FS_TRY(const Bytes text, readSecretFile(path, path));
    return text.substr(0, text.find_first_of("\r\n"));
}

Result<StatefulSetAddress> withServiceAccount(StatefulSetAddress address)
{
    if (!address.server.empty()) return address;
    std::string host(environmentValue("KUBERNETES_SERVICE_HOST"));
    const std::string port(environmentValue("KUBERNETES_SERVICE_PORT"));
    if (host.empty() || port.empty())
        return Error{Errc::kInvalid,
                     "the leader does not run in a Kubernetes pod: add "
                     "?server=URL&token=/FILE&cacert=/FILE to the provisioner setting"};
    if (host.find(':') != std::string::npos) host = '[' + host + ']';
    address.server = "https://" + host + ':' + port;
    const std::string account = "/var/run/secrets/kubernetes.io/serviceaccount/";
    if (address.tokenFile.empty()) address.tokenFile = account + "token";
    if (address.caFile.empty()) address.caFile = account + "ca.crt";
    if (address.nameSpace.empty()) {
        FS_TRY(address.nameSpace, firstLineOf(account + "namespace"));
    }
    return address;
}

Result<HttpResponse> patchScale(const StatefulSetAddress& address, std::uint32_t count,
                                Nanos timeout)
{
    HttpRequest request{.method = "PATCH",
                        .url = address.server + "/apis/apps/v1/namespaces/" + address.nameSpace
                               + "/statefulsets/" + address.name + "/scale",
                        .headers = {"Content-Type: application/merge-patch+json"},
                        .body = {R"({"spec":{"replicas":)" + std::to_string(count) + "}}"},
                        .tls = {.authority = address.caFile},
                        .limits = {.total = timeout}};
    if (!address.tokenFile.empty()) {
        // Read for every request, because the kubelet rotates the token.
        FS_TRY(const std::string token, firstLineOf(address.tokenFile));
        request.headers.push_back("Authorization: Bearer " + token);
    }
    Result<HttpResponse> reply = HttpClient().send(request);
    if (reply.ok()) return reply;
    return Error{Errc::kUnavailable, "no reply from " + address.server + " ("
                                         + reply.error().message
                                         + "): check the server and its CA certificate"};
}

const char* adviceForApiStatus(long status)
{
    switch (status) {
        case 401:
            return "check the token";
        case 403:
            return "allow the service account to patch statefulsets/scale";
        case 404:
            return "check the namespace and the name";
        default:
            return "check the API server";
    }
}

Status checkApiReply(const HttpResponse& reply)
{
    const auto document = nlohmann::json::parse(reply.body, nullptr, false);
    const auto textOf = [&document](const char* key) {
        const auto field = document.find(key);
        return field != document.end() && field->is_string() ? field->get<std::string>() : "";
    };
    if (reply.status == 200 && textOf("kind") == "Scale") return {};
    const std::string message = printable(textOf("message").substr(0, kApiMessageBytesMax));
    return Error{Errc::kUnavailable, "HTTP " + std::to_string(reply.status) + " ("
                                         + (message.empty() ? "not a Kubernetes reply" : message)
                                         + "): " + adviceForApiStatus(reply.status)};
}

class KubernetesProvisioner final : public Provisioner {
public:
    explicit KubernetesProvisioner(ProvisionerOptions options) : options_(std::move(options)) {}

    Status scale(std::uint32_t count) override
    {
        FS_TRY(const StatefulSetAddress address, withServiceAccount(options_.spec.statefulSet));
        const std::string task = "scale StatefulSet " + address.nameSpace + '/' + address.name;
        const Nanos timeout = std::min(options_.timeout, kApiTimeout);
        FS_TRY(const HttpResponse reply, patchScale(address, count, timeout).during(task));
        return checkApiReply(reply).during(task);
    }

private:
    ProvisionerOptions options_;
};

}  // namespace

std::unique_ptr<Provisioner> makeKubernetesProvisioner(ProvisionerOptions options)
{
    return std::make_unique<KubernetesProvisioner>(std::move(options));
}

}  // namespace foreshard
