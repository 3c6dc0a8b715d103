#include "engine/server/monitor/metrics_server.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/zmq/peer_door.h"
#include "engine/common/env/zmq/zmq_receiver.h"
#include "engine/common/model/endpoint.h"

#include <array>
#include <cerrno>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t kClientsMax = 32;
constexpr std::size_t kRequestBytesMax = 8192;
constexpr std::chrono::seconds kPatience{10};
constexpr std::chrono::seconds kReadyFor{5};
constexpr int kLookAgainMs = 500;
constexpr BytesView kEndOfHead = "\r\n\r\n";

Bytes response(const std::string& status, const std::string& body)
{
    return "HTTP/1.1 " + status + "\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8"
           + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\nConnection: close\r\n\r\n"
           + body;
}

bool mustWait() { return errno == EAGAIN || errno == EINTR; }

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
        UniqueFd wake(::eventfd(0, EFD_CLOEXEC));
        if (!wake.valid()) throw zmq::error_t(errno);
        return std::make_unique<MetricsServer>(PeerDoor::listenAt(endpoint), std::move(wake));
    } catch (const zmq::error_t& error) {
        return error.num() == EINVAL ? unusable : zmqError(error, "--metrics", address);
    }
}

MetricsServer::MetricsServer(UniqueFd listener, UniqueFd wake)
    : listener_(std::move(listener)),
      wake_(std::move(wake)),
      page_(response("503 Service Unavailable", "The engine is starting.\n")),
      thread_(startHelperThread("fs-metrics", [this] { run(); }))
{
}

MetricsServer::~MetricsServer()
{
    const int woken = ::eventfd_write(wake_.get(), 1);
    FS_CHECK(woken == 0);
    thread_.join();
}

void MetricsServer::publish(const std::string& page)
{
    SharedBytes whole = response("200 OK", page);
    const std::lock_guard lock(mutex_);
    page_ = std::move(whole);
}

void MetricsServer::withdraw()
{
    const std::lock_guard lock(mutex_);
    page_ = response("503 Service Unavailable", "The partition runs on another machine.\n");
}

void MetricsServer::setNotReady(std::string why)
{
    const std::lock_guard lock(mutex_);
    notReady_ = std::move(why);
}

void MetricsServer::run()
{
    std::vector<pollfd> items;
    // Without a free descriptor the listener stays ready: it is left out for a round.
    for (bool accepts = true;;) {
        items.assign({{wake_.get(), POLLIN, 0}, {accepts ? listener_.get() : -1, POLLIN, 0}});
        for (const Client& client : clients_) {
            const short wanted = client.answer.empty() ? POLLIN : POLLOUT;
            items.push_back({client.socket.get(), wanted, 0});
        }
        if (::poll(items.data(), items.size(), kLookAgainMs) < 0) continue;  // interrupted
        if (items[0].revents != 0) return;
        for (std::size_t i = 0; i < clients_.size(); ++i)
            if (items[2 + i].revents != 0 && !serve(clients_[i])) clients_[i].socket = UniqueFd();
        std::erase_if(clients_, [now = Clock::now()](const Client& client) {
            return !client.socket.valid() || now > client.deadline;
        });
        accepts = items[1].revents == 0 || accept();
    }
}

bool MetricsServer::accept()
{
    UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!socket.valid()) return mustWait() || errno == ECONNABORTED;
    if (clients_.size() == kClientsMax) clients_.pop_front();
    clients_.push_back({std::move(socket), Clock::now() + kPatience});
    return true;
}

bool MetricsServer::serve(Client& client)
{
    if (client.answer.empty()) {
        std::array<char, kRequestBytesMax> piece{};
        const ssize_t got =
            ::recv(client.socket.get(), piece.data(), piece.size() - client.request.size(), 0);
        if (got <= 0) return got < 0 && mustWait();
        client.request.append(piece.data(), static_cast<std::size_t>(got));
        if (client.request.find(kEndOfHead) == Bytes::npos)
            return client.request.size() < kRequestBytesMax;
        client.answer = answerTo(client.request);
        client.unsent = client.answer;
        if (client.request.starts_with("HEAD "))
            client.unsent =
                client.unsent.substr(0, client.unsent.find(kEndOfHead) + kEndOfHead.size());
    }
    const ssize_t put =
        ::send(client.socket.get(), client.unsent.data(), client.unsent.size(), MSG_NOSIGNAL);
    if (put < 0) return mustWait();
    client.unsent.remove_prefix(static_cast<std::size_t>(put));
    return !client.unsent.empty();
}

SharedBytes MetricsServer::answerTo(BytesView request)
{
    constexpr const char* kAdvice = "Use GET /metrics.\n";
    if (!request.starts_with("GET ") && !request.starts_with("HEAD "))
        return response("501 Not Implemented", kAdvice);
    const BytesView target = request.substr(request.find(' ') + 1);
    const BytesView path = target.substr(0, target.find_first_of(" ?"));
    if (path == "/readyz" && Clock::now() - leaderHeard_.load() > kReadyFor)
        return response("503 Service Unavailable", "No leader is known.\n");
    const std::lock_guard lock(mutex_);
    if (path == "/readyz" && !notReady_.empty())
        return response("503 Service Unavailable", notReady_ + '\n');
    if (path == "/healthz" || path == "/readyz") return response("200 OK", "ok\n");
    if (path != "/metrics") return response("404 Not Found", kAdvice);
    return page_;
}

}  // namespace foreshard
