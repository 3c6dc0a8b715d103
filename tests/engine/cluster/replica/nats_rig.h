#pragma once
// A real nats-server, a hand in its streams, and a way to it on which answers are lost or forged.
#include "engine/connectors/broker/nats_client.h"
#include "tests/support/reserved_port.h"

#include <QProcess>
#include <QStandardPaths>
#include <QTemporaryDir>

#include <arpa/inet.h>
#include <atomic>
#include <fstream>
#include <functional>
#include <mutex>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace foreshard::test {

inline bool eventually(const std::function<bool()>& holds, Nanos within = 60s)
{
    const auto end = std::chrono::steady_clock::now() + within;
    for (; !holds(); std::this_thread::sleep_for(5ms))
        if (std::chrono::steady_clock::now() > end) return false;
    return true;
}

inline sockaddr_in loopback(int port)
{
    return {AF_INET, htons(static_cast<std::uint16_t>(port)), {htonl(INADDR_LOOPBACK)}, {}};
}

// The socket, and its port.
inline std::pair<int, int> listenAnywhere()
{
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address = loopback(0);
    socklen_t length = sizeof address;
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    FS_CHECK(::bind(fd, any, length) == 0 && ::listen(fd, 16) == 0);
    FS_CHECK(::getsockname(fd, any, &length) == 0);
    return {fd, ntohs(address.sin_port)};
}

inline std::string urlOf(int port) { return "nats://127.0.0.1:" + std::to_string(port); }

class NatsServer {
public:
    explicit NatsServer(const std::string& more = {})
    {
        std::ofstream(folder() + "/conf")
            << "listen: 127.0.0.1:" << port << "\nserver_name: n" << port
            << "\nmax_payload: 8192\njetstream { store_dir: \"" << folder() << "/store\" }\n"
            << more;
        start();
    }
    ~NatsServer() { kill(); }

    void start()
    {
        const QString found = QStandardPaths::findExecutable(QStringLiteral("nats-server"));
        process_.setStandardErrorFile(QProcess::nullDevice());
        process_.start(found.isEmpty() ? QStringLiteral("/usr/sbin/nats-server") : found,
                       {QStringLiteral("-c"), QString::fromStdString(folder() + "/conf")});
        FS_CHECK(process_.waitForStarted());
        FS_CHECK(eventually([this] { return connect().ok(); }));
    }
    void kill()
    {
        process_.kill();
        process_.waitForFinished();
    }
    Result<NatsClient> connect() const
    {
        return connectNats(*parseBrokerAddress("nats:" + urlOf(port) + "/-"));
    }
    std::string folder() const { return folder_.path().toStdString(); }

    const int port = reservePort();

private:
    QTemporaryDir folder_;
    QProcess process_;
};

// One stream of a cluster's replica.
class StreamHand {
public:
    StreamHand(const NatsServer& server, std::uint64_t cluster, std::size_t stream)
        : client_(server.connect().value())
    {
        char name[64];
        std::snprintf(name, sizeof name, "FS_%016lx_BOX_%zu", cluster, stream);
        name_ = name;
        std::snprintf(name, sizeof name, "fs.%016lx.box.%zu.0", cluster, stream);
        subject_ = name;
    }
    jsStreamState state() const
    {
        JetStreamInfo info;
        FS_CHECK(js_GetStreamInfo(Into(info), js(), name_.c_str(), nullptr, nullptr) == NATS_OK);
        return info->State;
    }
    Bytes get(std::uint64_t sequence) const
    {
        NatsMessage message;
        FS_CHECK(js_GetMsg(Into(message), js(), name_.c_str(), sequence, nullptr, nullptr)
                 == NATS_OK);
        return {natsMsg_GetData(message.get()),
                static_cast<std::size_t>(natsMsg_GetDataLength(message.get()))};
    }
    void put(const Bytes& bytes) const
    {
        FS_CHECK(js_Publish(nullptr, js(), subject_.c_str(), bytes.data(),
                            static_cast<int>(bytes.size()), nullptr, nullptr)
                 == NATS_OK);
    }
    void erase(std::uint64_t sequence) const
    {
        FS_CHECK(js_DeleteMsg(js(), name_.c_str(), sequence, nullptr, nullptr) == NATS_OK);
    }
    void eraseNewest(std::uint64_t count) const
    {
        const jsStreamState now = state();
        for (std::uint64_t i = 0; i < std::min(count, now.Msgs); ++i)
            erase(now.LastSeq - i);
    }
    void destroy() const
    {
        FS_CHECK(js_DeleteStream(js(), name_.c_str(), nullptr, nullptr) == NATS_OK);
    }

private:
    jsCtx* js() const { return client_.jetStream.get(); }

    NatsClient client_;
    std::string name_;
    std::string subject_;
};

// For Proxy::forge(). Puts a cluster without a leader in place of the response type, at the same
// length.
inline bool hideStreamLeader(Bytes& data, bool /*toServer*/)
{
    const Bytes type = "\"type\":\"io.nats.jetstream.api.v1.stream_info_response\"";
    const std::size_t at = data.find(type);
    if (at == Bytes::npos) return true;
    if (const std::size_t real = data.find("\"cluster\":"); real != Bytes::npos)
        data[real + 1] = '_';
    Bytes cluster = "\"cluster\":{\"name\":\"";
    cluster.resize(type.size() - 2, 'c');
    data.replace(at, type.size(), cluster + "\"}");
    return true;
}

class Proxy {
public:
    // May change what passes. False: the connection ends behind it.
    using Forge = std::function<bool(Bytes& data, bool toServer)>;

    explicit Proxy(int serverPort) : serverPort_(serverPort), thread_([this] { run(); }) {}
    ~Proxy()
    {
        ends_ = true;
        thread_.join();
        for (const pollfd& one : fds_)
            ::close(one.fd);
    }
    int port() const { return listener_.second; }
    void forge(Forge how)
    {
        const std::lock_guard lock(mutex_);
        forge_ = std::move(how);
    }
    // Ends every connection that says something.
    void cut()
    {
        forge([](Bytes& data, bool) {
            data.clear();
            return false;
        });
    }

private:
    void run()
    {
        while (!ends_) {
            if (::poll(fds_.data(), fds_.size(), 20) <= 0) continue;
            for (std::size_t i = 1; i < fds_.size(); ++i)
                if (fds_[i].fd >= 0 && fds_[i].revents != 0) pass(i);
            if (fds_[0].revents == 0) continue;
            fds_.push_back({::accept4(listener_.first, nullptr, nullptr, SOCK_CLOEXEC), POLLIN, 0});
            fds_.push_back({::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), POLLIN, 0});
            const sockaddr_in address = loopback(serverPort_);
            FS_CHECK(::connect(fds_.back().fd, reinterpret_cast<const sockaddr*>(&address),
                               sizeof address)
                     == 0);
            const int on = 1;
            for (const std::size_t i : {fds_.size() - 2, fds_.size() - 1})
                ::setsockopt(fds_[i].fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        }
    }
    void pass(std::size_t from)
    {
        const bool toServer = from % 2 == 1;
        const std::size_t to = toServer ? from + 1 : from - 1;
        Bytes data(1U << 18U, '\0');
        const ssize_t got = ::recv(fds_[from].fd, data.data(), data.size(), 0);
        data.resize(static_cast<std::size_t>(std::max<ssize_t>(0, got)));
        const std::lock_guard lock(mutex_);
        const bool goesOn = got > 0 && (!forge_ || forge_(data, toServer));
        ::send(fds_[to].fd, data.data(), data.size(), MSG_NOSIGNAL);
        if (goesOn) return;
        for (const std::size_t i : {from, to})
            ::close(std::exchange(fds_[i].fd, -1));
    }

    int serverPort_;
    std::pair<int, int> listener_ = listenAnywhere();
    std::vector<pollfd> fds_{{listener_.first, POLLIN, 0}};  // then client, server, client...
    std::mutex mutex_;
    Forge forge_;
    std::atomic<bool> ends_ = false;
    std::thread thread_;
};

}  // namespace foreshard::test
