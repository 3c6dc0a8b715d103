#include "engine/cluster/etcd/etcd_refusal.h"

#include <algorithm>
#include <array>

namespace foreshard {
namespace {

bool mentions(std::string_view text, std::string_view part)
{
    return text.find(part) != std::string_view::npos;
}

// The body is never quoted: a proxy's error page may repeat the request, including the password.
const char* explainHttpStatus(const HttpResponse& reply)
{
    if (mentions(reply.body, "CommonName")) {
        return "with users and roles enabled, etcd's JSON gateway refuses a client certificate "
               "that has a common name: use a certificate without a CN, and set "
               "FORESHARD_ETCD_CREDENTIALS to a file that contains USER:PASSWORD";
    }
    if (reply.status == 404) {
        return "the JSON gateway is off, or this is not the client port of etcd 3.4 or later: set "
               "`enable-grpc-gateway: true` in etcd's configuration, and check the port";
    }
    if (reply.status >= 500) return "etcd or a proxy is failing: see the log of that server";
    return "the reply is not from etcd's JSON gateway: check the scheme, the port and any proxy";
}

}  // namespace

bool needsEtcdLogin(std::string_view message)
{
    // The gRPC codes are ambiguous, so etcd's own client also compares texts. "permission denied"
    // is included because the credentials file may name another user by now.
    constexpr std::array kCauses = {"user name is empty", "invalid auth token",
                                    "revision of auth store is old", "revision in header is old",
                                    "permission denied"};
    return std::any_of(kCauses.begin(), kCauses.end(),
                       [message](const char* cause) { return mentions(message, cause); });
}

std::string explainEtcdRefusal(const HttpResponse& reply, const std::string& message)
{
    const std::string status = "HTTP status " + std::to_string(reply.status) + ": ";
    if (message.empty()) return status + explainHttpStatus(reply);
    if (mentions(message, "authentication failed"))
        return status + message + ": correct USER:PASSWORD in the credentials file";
    if (mentions(message, "permission denied")) {
        return status + message
               + ": run `etcdctl role grant-permission ROLE --prefix readwrite /foreshard/` for a "
                 "role of the user";
    }
    return reply.status == 200 ? message : status + message;
}

}  // namespace foreshard
