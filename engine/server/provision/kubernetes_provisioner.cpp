// `kubernetes:`: patches the scale subresource of a StatefulSet.
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/provision/provisioner.h"

#include <algorithm>
#include <curl/curl.h>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

constexpr Nanos kApiTimeout = 30s;
constexpr std::size_t kApiReplyBytesMax = 1U << 20U;
constexpr std::size_t kApiMessageBytesMax = 400;

struct ApiReply {
    long status = 0;
    Bytes body;
};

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

std::size_t collectApiReply(char* data, std::size_t, std::size_t bytes, void* body)
{
    return static_cast<Bytes*>(body)->append(data, bytes).size() <= kApiReplyBytesMax ? bytes : 0;
}

Result<ApiReply> patchScale(const StatefulSetAddress& address, std::uint32_t count, Nanos timeout)
{
    const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
        curl_slist_append(nullptr, "Content-Type: application/merge-patch+json"),
        curl_slist_free_all);
    const std::unique_ptr<CURL, void (*)(CURL*)> handle(curl_easy_init(), curl_easy_cleanup);
    if (!headers || !handle) return Error{Errc::kUnavailable, "libcurl cannot start a request"};
    if (!address.tokenFile.empty()) {
        // Read for every request, because the kubelet rotates the token.
        FS_TRY(const std::string token, firstLineOf(address.tokenFile));
        curl_slist_append(headers.get(), ("Authorization: Bearer " + token).c_str());
    }
    const std::string url = address.server + "/apis/apps/v1/namespaces/" + address.nameSpace
                            + "/statefulsets/" + address.name + "/scale";
    const std::string patch = R"({"spec":{"replicas":)" + std::to_string(count) + "}}";
    ApiReply reply;
    CURL* const easy = handle.get();
    curl_easy_setopt(easy, CURLOPT_URL, url.c_str());
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, "PATCH");
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, patch.c_str());
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "foreshard");
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, long{timeout / 1ms});
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, collectApiReply);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, &reply.body);
    if (!address.caFile.empty()) {
        curl_easy_setopt(easy, CURLOPT_CAINFO, address.caFile.c_str());
        curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
    }
    if (const CURLcode code = curl_easy_perform(easy); code != CURLE_OK)
        return Error{Errc::kUnavailable, "no reply from " + address.server + " ("
                                             + curl_easy_strerror(code)
                                             + "): check the server and its CA certificate"};
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &reply.status);
    return reply;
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

Status checkApiReply(const ApiReply& reply)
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
    ~KubernetesProvisioner() override
    {
        if (library_ == CURLE_OK) curl_global_cleanup();
    }

    Status scale(std::uint32_t count) override
    {
        FS_TRY(const StatefulSetAddress address, withServiceAccount(options_.spec.statefulSet));
        const std::string task = "scale StatefulSet " + address.nameSpace + '/' + address.name;
        const Nanos timeout = std::min(options_.timeout, kApiTimeout);
        FS_TRY(const ApiReply reply, patchScale(address, count, timeout).during(task));
        return checkApiReply(reply).during(task);
    }

private:
    ProvisionerOptions options_;
    CURLcode library_ = curl_global_init(CURL_GLOBAL_DEFAULT);
};

}  // namespace

std::unique_ptr<Provisioner> makeKubernetesProvisioner(ProvisionerOptions options)
{
    return std::make_unique<KubernetesProvisioner>(std::move(options));
}

}  // namespace foreshard
