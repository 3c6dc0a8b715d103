#pragma once
// Real etcd servers on this machine, and a way to one on which things go wrong.
#include "engine/common/base/check.h"
#include "engine/common/env/real/unique_fd.h"
#include "tests/support/reserved_port.h"

#include <QProcess>
#include <QTemporaryDir>

#include <arpa/inet.h>
#include <array>
#include <atomic>
#include <csignal>
#include <mutex>
#include <netinet/tcp.h>
#include <poll.h>
#include <string>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <thread>
#include <vector>

namespace foreshard::test {

inline sockaddr_in loopback(std::uint16_t port)
{
    return {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
}

// Listens on a free port, which `port` is then.
inline UniqueFd listenOn(std::uint16_t& port)
{
    UniqueFd fd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address = loopback(0);
    socklen_t size = sizeof address;
    auto* const plain = reinterpret_cast<sockaddr*>(&address);
    FS_CHECK(::bind(fd.get(), plain, size) == 0 && ::listen(fd.get(), 64) == 0);
    FS_CHECK(::getsockname(fd.get(), plain, &size) == 0);
    port = ntohs(address.sin_port);
    return fd;
}

inline std::string urlOf(std::uint16_t port, const std::string& scheme = "http")
{
    return scheme + "://127.0.0.1:" + std::to_string(port);
}

class EtcdServer {
public:
    EtcdServer()
    {
        process_.setStandardErrorFile(QProcess::nullDevice());
        process_.setChildProcessModifier([] { ::prctl(PR_SET_PDEATHSIG, SIGKILL); });
    }
    ~EtcdServer() { kill(); }
    EtcdServer(const EtcdServer&) = delete;
    EtcdServer& operator=(const EtcdServer&) = delete;

    // Does not wait until it answers. Later flags take the place of earlier ones.
    void start(const std::vector<std::string>& more = {})
    {
        std::vector<std::string> flags = {"--name=" + std::to_string(port),
                                          "--data-dir=" + data(),
                                          "--listen-client-urls=" + url(),
                                          "--advertise-client-urls=" + url(),
                                          "--listen-peer-urls=" + urlOf(peerPort),
                                          "--initial-advertise-peer-urls=" + urlOf(peerPort),
                                          "--heartbeat-interval=20",
                                          "--election-timeout=200"};
        flags.insert(flags.end(), more.begin(), more.end());
        QStringList arguments;
        for (const std::string& flag : flags)
            arguments << QString::fromStdString(flag);
        process_.start(QStringLiteral("etcd"), arguments);
        FS_CHECK(process_.waitForStarted());
    }
    void kill()
    {
        process_.kill();
        process_.waitForFinished();
    }
    std::string url() const { return urlOf(port, scheme); }
    std::string data() const { return folder_.path().toStdString() + "/data"; }

    std::uint16_t port = reservePort();
    std::uint16_t peerPort = reservePort();
    std::string scheme = "http";

private:
    QTemporaryDir folder_;
    QProcess process_;
};

class FaultyWay {
public:
    enum class Fault : std::uint8_t {
        kNone,
        kHangs,        // takes everything and says nothing
        kLosesAppend,  // the next one; then kNone
        kLosesAnswer,  // to the next append; then kNone
        kLosesAnswerAndHangs,
        kGarbles  // answers each request with the next of `garbage`
    };

    explicit FaultyWay(std::uint16_t to, Fault first = Fault::kNone,
                       std::vector<std::string> garbage = {})
        : fault(first),
          to_(to),
          garbage_(std::move(garbage)),
          listener_(listenOn(port_)),
          thread_([this] { accept(); })
    {
    }
    ~FaultyWay()
    {
        stopping_ = true;
        thread_.join();
    }
    FaultyWay(const FaultyWay&) = delete;
    FaultyWay& operator=(const FaultyWay&) = delete;

    std::string url() const { return urlOf(port_); }

    std::atomic<Fault> fault;
    std::atomic<std::size_t> garbled{0};

private:
    void accept()
    {
        std::vector<std::jthread> connections;
        while (!stopping_) {
            pollfd waiting{listener_.get(), POLLIN, 0};
            if (::poll(&waiting, 1, 20) != 1) continue;
            const int client = ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC);
            connections.emplace_back([this, client] { carry(UniqueFd(client)); });
        }
    }
    static void put(const UniqueFd& fd, const std::string& bytes)
    {
        const int on = 1;
        ::setsockopt(fd.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        ::send(fd.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    }
    // Empty: it is closed.
    static std::string get(const UniqueFd& fd)
    {
        std::string bytes(65536, '\0');
        const ssize_t size = ::recv(fd.get(), bytes.data(), bytes.size(), 0);
        return bytes.substr(0, size > 0 ? static_cast<std::size_t>(size) : 0);
    }
    void carry(const UniqueFd& client)
    {
        const UniqueFd server(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
        const sockaddr_in address = loopback(to_);
        if (::connect(server.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address))
            return;
        while (!stopping_) {
            std::array<pollfd, 2> ends = {{{client.get(), POLLIN, 0}, {server.get(), POLLIN, 0}}};
            if (::poll(ends.data(), 2, 20) < 1) continue;
            const bool asks = ends[0].revents != 0;
            const std::string bytes = get(asks ? client : server);
            if (bytes.empty() || (asks && spoils(bytes, client, server))) return;
            if (fault != Fault::kHangs) put(asks ? server : client, bytes);
        }
    }
    // True when that ends the connection.
    bool spoils(const std::string& request, const UniqueFd& client, const UniqueFd& server)
    {
        const Fault now = fault;
        if (now == Fault::kGarbles) {
            const std::string& body = garbage_[garbled++ % garbage_.size()];
            put(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: "
                            + std::to_string(body.size()) + "\r\n\r\n" + body);
            return true;
        }
        const bool isAppend = request.find("\"VALUE\"") != std::string::npos;
        if (now == Fault::kNone || now == Fault::kHangs || !isAppend) return false;
        if (now != Fault::kLosesAppend) {
            put(server, request);
            get(server);
        }
        fault = now == Fault::kLosesAnswerAndHangs ? Fault::kHangs : Fault::kNone;
        return true;
    }

    const std::uint16_t to_;
    const std::vector<std::string> garbage_;
    std::uint16_t port_ = 0;
    std::atomic<bool> stopping_{false};
    const UniqueFd listener_;
    std::thread thread_;
};

}  // namespace foreshard::test
