#pragma once
// A real nats-server.
#include "engine/connectors/broker/nats/nats_client.h"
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

}  // namespace foreshard::test
