#include "engine/server/monitor/metrics_server.h"

#include "engine/common/env/zmq/peer_door.h"
#include "engine/common/env/zmq/zmq_receiver.h"
#include "engine/common/model/endpoint.h"

#include <cerrno>
#include <sys/socket.h>
#include <utility>

namespace foreshard {
namespace {

using Clock = std::chrono::steady_clock;

constexpr unsigned kClientsMax = 32;
constexpr std::chrono::seconds kReadyFor{5};

}  // namespace

Result<std::unique_ptr<MetricsServer>> MetricsServer::listen(const std::string& address)
{
    if (address.empty()) return std::unique_ptr<MetricsServer>();
    const bool byName = address.starts_with("localhost:");
    const std::string endpoint =
        "tcp://" + (byName ? "127.0.0.1" + address.substr(address.find(':')) : address);
    const Error unusable{
        Errc::kInvalid,
        "--metrics " + address
            + ": invalid address: use a numeric address and port, such as 127.0.0.1:9464"};
    if (!checkEndpoint("--metrics", endpoint).ok()) return unusable;
    try {
        auto server = std::make_unique<MetricsServer>();
        FS_TRY_STATUS(server->open(PeerDoor::listenAt(endpoint)));
        return server;
    } catch (const zmq::error_t& error) {
        return error.num() == EINVAL ? unusable : zmqError(error, "--metrics", address);
    }
}

Status MetricsServer::open(const UniqueFd& listener)
{
    const auto onRequest = [](void* self, MHD_Connection* connection, const char* path,
                              const char* method, auto... /*versionAndBody*/) {
        Answer answer = static_cast<MetricsServer*>(self)->answerTo(method, path);
        return queueHttpResponse(connection, answer.status, std::move(answer.body),
                                 {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"},
                                  {"Connection", "close"}});
    };
    const auto onConnection = [](void* self, MHD_Connection* connection, void** /*state*/,
                                 MHD_ConnectionNotificationCode code) {
        static_cast<MetricsServer*>(self)->trackConnection(
            MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd,
            code == MHD_CONNECTION_NOTIFY_STARTED);
    };
    // A connection that has made room counts until the daemon has closed it.
    daemon_ = startHttpDaemon(listener, {.connectionsMax = 2 * kClientsMax,
                                         .context = this,
                                         .onRequest = onRequest,
                                         .onConnection = onConnection});
    if (daemon_ != nullptr) return {};
    return Error{Errc::kUnavailable, "--metrics: the server cannot start"}.withAdvice(
        "raise the limits on threads and open files");
}

void MetricsServer::publish(const std::string& page)
{
    const std::lock_guard lock(mutex_);
    page_ = {MHD_HTTP_OK, page};
}

bool MetricsServer::knowsLeader() const { return Clock::now() - leaderHeard_.load() <= kReadyFor; }

void MetricsServer::setNotReady(std::string why)
{
    const std::lock_guard lock(mutex_);
    notReady_ = std::move(why);
}

// The daemon reports a connection's end before it closes the socket, so no number here is reused.
void MetricsServer::trackConnection(int socket, bool isNew)
{
    if (!isNew) {
        std::erase(sockets_, socket);
        return;
    }
    if (sockets_.size() == kClientsMax) {
        ::shutdown(sockets_.front(), SHUT_RDWR);
        sockets_.pop_front();
    }
    sockets_.push_back(socket);
    FS_CHECK(sockets_.size() <= kClientsMax);
}

MetricsServer::Answer MetricsServer::answerTo(std::string_view method, std::string_view path)
{
    constexpr const char* kAdvice = "Use GET /metrics.\n";
    if (method != "GET" && method != "HEAD") return {MHD_HTTP_NOT_IMPLEMENTED, kAdvice};
    if (path == "/readyz" && !knowsLeader())
        return {MHD_HTTP_SERVICE_UNAVAILABLE, "No leader is known.\n"};
    const std::lock_guard lock(mutex_);
    if (path == "/readyz" && !notReady_.empty())
        return {MHD_HTTP_SERVICE_UNAVAILABLE, notReady_ + '\n'};
    if (path == "/healthz" || path == "/readyz") return {MHD_HTTP_OK, "ok\n"};
    if (path != "/metrics") return {MHD_HTTP_NOT_FOUND, kAdvice};
    return page_;
}

}  // namespace foreshard
