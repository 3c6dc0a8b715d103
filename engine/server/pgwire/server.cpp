#include "engine/server/pgwire/server.h"

#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/helper_thread.h"
#include "engine/common/env/real/process_stats.h"
#include "engine/common/env/real/secret_source.h"
#include "engine/common/env/zmq/peer_door.h"
#include "engine/common/env/zmq/zmq_receiver.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/plain_text.h"
#include "engine/server/pgwire/http_input.h"
#include "engine/server/pgwire/login.h"
#include "engine/server/pgwire/session.h"
#include "engine/server/pgwire/socket_channel.h"
#include "engine/server/views/view_replicas.h"

#include <algorithm>
#include <list>
#include <poll.h>
#include <sodium.h>
#include <sys/socket.h>

namespace foreshard::pg {
namespace {

// Connections that have not logged in, beyond the limit. They include requests to cancel.
constexpr std::size_t kSpareConnections = 32;
constexpr Nanos kLoginTakesMax = 30s;
constexpr std::uint64_t kQueryBytesDefault = 512U << 20U;
constexpr int kSweepEveryMs = 1000;
constexpr std::size_t kLoggedLoginsPerMinute = 30;
constexpr std::size_t kLoggedNameBytes = 63;

Result<Users> usersOf(const ServerOptions& options)
{
    Users users;
    if (const auto password = environmentValue("FORESHARD_PG_PASSWORD"); !password.empty())
        FS_TRY_STATUS(users.add("foreshard", Bytes(password)).during("FORESHARD_PG_PASSWORD"));
    for (const bool areOperators : {false, true}) {
        const std::string& file = areOperators ? options.operatorsFile : options.usersFile;
        const std::string flag = areOperators ? "--pg-operators" : "--pg-users";
        if (file.empty()) continue;
        const Result<Bytes> text = readSecretFile(file, flag);
        if (!text.ok()) return text.error().withCode(Errc::kInvalid);
        FS_TRY_STATUS(users.addAll(*text, areOperators).during((flag + ' ').append(file)));
    }
    if (!users.empty()) return users;
    return Error{Errc::kInvalid,
                 "--pg-listen needs a login: set FORESHARD_PG_PASSWORD for the user foreshard, or "
                 "list users in --pg-users"};
}

struct ListenAddress {
    std::string numeric;
    bool needsTls = true;
};

Error malformedAddress(const std::string& flag, const std::string& address)
{
    return {Errc::kInvalid,
            flag + ' ' + address
                + ": invalid address: use a numeric address and port, such as 127.0.0.1:5433"};
}

Result<ListenAddress> checkAddress(const std::string& flag, const std::string& written,
                                   const ServerOptions& options)
{
    std::string address = written;
    if (address.starts_with("localhost:")) address.replace(0, address.find(':'), "127.0.0.1");
    if (!checkEndpoint(flag, "tcp://" + address).ok()) return malformedAddress(flag, written);
    const bool needsTls = !address.starts_with("127.") && !address.starts_with("[::1]:");
    if (needsTls && options.certificate.empty())
        return Error{
            Errc::kInvalid,
            flag + ' ' + written
                + ": only a loopback address works without TLS: add --pg-cert and --pg-key"};
    return ListenAddress{address, needsTls};
}

Result<UniqueFd> listenAt(const char* flag, const std::string& written,
                          const ListenAddress& address)
{
    try {
        return PeerDoor::listenAt("tcp://" + address.numeric);
    } catch (const zmq::error_t& error) {
        return error.num() == EINVAL ? malformedAddress(flag, written)
                                     : zmqError(error, flag, address.numeric);
    }
}

class ThreadedServer final : public Server {
public:
    ThreadedServer(ServerOptions options, Users users)
        : options_(std::move(options)),
          users_(std::move(users)),
          memory_{options_.queryBytes > 0 ? options_.queryBytes
                                          : std::min(kQueryBytesDefault, memoryTotalBytes() / 4)}
    {
    }

    ~ThreadedServer() override
    {
        http_.reset();
        {
            const std::lock_guard lock(mutex_);
            isStopping_ = true;
            ::shutdown(listener_.get(), SHUT_RDWR);
            for (Connection& connection : connections_)
                connection.drop();
        }
        changed_.notify_all();
        for (std::thread& thread : threads_)
            thread.join();
    }

    Status open()
    {
        FS_TRY(const ListenAddress own, checkAddress("--pg-listen", options_.address, options_));
        needsTls_ = own.needsTls;
        if (!options_.certificate.empty()) {
            FS_TRY(tls_, loadTls(options_.certificate, options_.key));
        }
        FS_TRY(listener_, listenAt("--pg-listen", options_.address, own));
        if (options_.httpAddress.empty()) return {};
        FS_TRY(const ListenAddress http,
               checkAddress("--http-listen", options_.httpAddress, options_));
        FS_TRY(UniqueFd socket, listenAt("--http-listen", options_.httpAddress, http));
        const auto log = std::bind_front(&ThreadedServer::logFailedLogin, this, "--http-listen");
        FS_TRY(http_, HttpInput::listen(std::move(socket), {options_, users_, memory_, log}));
        return {};
    }

    std::uint64_t viewBytesMax() const override
    {
        return options_.viewBytes > 0 ? options_.viewBytes : memoryTotalBytes() / 8;
    }

    void start(std::uint32_t partitions, Send send, LogSink log, CatalogAccess* catalog) override
    {
        log_ = std::move(log);
        catalog_ = catalog;
        replicas_.emplace(ViewReplicas::Options{partitions, viewBytesMax(), std::move(send)});
        if (!listener_.valid()) return;
        startReplicas();
        if (http_ && catalog != nullptr) http_->start(*catalog, *replicas_);
        const std::lock_guard lock(mutex_);
        threads_.push_back(startHelperThread("fs-pg-listen", [this] { acceptAll(); }));
    }

    Status runOperatorSession(Channel& channel, const std::string& name) override
    {
        startReplicas();
        FS_TRY(const Settings settings, Settings::of({{"user", name}}, true));
        const std::unique_ptr<ChangeSession> changes =
            catalog_->openSession(*replicas_, memory_, name);
        Wire wire(channel);
        std::atomic<bool> isCancelled{false};
        FS_TRY_STATUS(
            runSession({channel, wire, *changes, memory_, isCancelled,
                        std::chrono::seconds(options_.timeoutSeconds), changes.get(), true, true},
                       settings));
        return wire.flush();
    }

    void replaceJob(std::uint32_t partitions) override { replicas_->replaceJob(partitions); }

    void receive(std::uint32_t partition, const SharedBytes& message) override
    {
        replicas_->receive(partition, message);
    }
    void showDiagnosis(Diagnosis diagnosis) override
    {
        replicas_->showDiagnosis(std::move(diagnosis));
    }

private:
    struct Connection {
        void drop() const { ::shutdown(socket.get(), SHUT_RDWR); }

        UniqueFd socket;
        std::chrono::steady_clock::time_point openedAt = std::chrono::steady_clock::now();
        Bytes cancelKey = secureRandom(8);
        std::atomic<bool> isCancelled{false};
        bool hasThread = false;
        bool isLoggedIn = false;
    };

    void startReplicas()
    {
        std::call_once(replicasStarted_, [this] { replicas_->start(); });
    }

    void acceptAll()
    {
        while (true) {
            pollfd item{listener_.get(), POLLIN, 0};
            const bool hasClient = ::poll(&item, 1, kSweepEveryMs) > 0;
            std::unique_lock lock(mutex_);
            if (isStopping_) return;
            const bool isFull = connections_.size() >= options_.connections + kSpareConnections;
            // The oldest unfinished login makes room, so that silent peers cannot keep users out.
            bool needsRoom = isFull && hasClient;
            const auto now = std::chrono::steady_clock::now();
            for (const Connection& one : connections_)
                if (!one.isLoggedIn
                    && (std::exchange(needsRoom, false) || now - one.openedAt > kLoginTakesMax))
                    one.drop();
            if (!hasClient || (!isFull && accept())) continue;
            lock.unlock();
            std::this_thread::sleep_for(10ms);
        }
    }

    // Threads are reused, because libpg_query takes a thread-specific key in each and frees none.
    bool accept()
    {
        UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
        if (!socket.valid()) return false;
        try {
            if (threads_.size() < connections_.size() + 2)
                threads_.push_back(startHelperThread("fs-pg", [this] { work(); }));
        } catch (const std::system_error&) {
            return false;
        }
        connections_.emplace_back().socket = std::move(socket);
        changed_.notify_one();
        return true;
    }

    void work()
    {
        for (std::unique_lock lock(mutex_); !isStopping_;) {
            const auto next = std::ranges::find(connections_, false, &Connection::hasThread);
            if (next == connections_.end()) {
                changed_.wait(lock);
                continue;
            }
            next->hasThread = true;
            lock.unlock();
            serve(*next);
            lock.lock();
            connections_.erase(next);
        }
    }

    void serve(Connection& connection)
    {
        const std::unique_ptr<Channel> channel = socketChannel(connection.socket.get(), tls_);
        Wire wire(*channel);
        const Status ended = converse(connection, *channel, wire);
        if (!ended.ok()) wire.sendError("FATAL", sqlStateOf(ended.error()), ended.error());
        static_cast<void>(wire.flush());
    }

    Status converse(Connection& connection, Channel& channel, Wire& wire)
    {
        FS_TRY(Startup startup, readStartup(wire, tls_ != nullptr));
        const auto refuse = [&](const char* state, const char* cause, const std::string& why) {
            logFailedLogin("--pg-listen", PeerDoor::originOf(connection.socket.get()),
                           startup.parameters["user"], cause);
            wire.sendError("FATAL", state, {Errc::kInvalid, why});
            return Status{};
        };
        if (startup.cancelKey) {
            cancel(*startup.cancelKey);
            return {};
        }
        if (needsTls_ && !startup.isEncrypted)
            return refuse("28000", "no-tls",
                          "this address requires TLS: connect with sslmode=verify-full");
        Status login = users_.authenticate(wire, startup.parameters["user"]);
        // psql disconnects here to ask for the password, which is no failure.
        if (!login.ok() && login.error().code == Errc::kIo) return login;
        if (!login.ok()) return refuse("28P01", "authentication", login.error().message);
        if (!admit(connection))
            return refuse("53300", "too-many-connections",
                          "too many connections: close one, or raise --pg-connections");
        const bool isOperator =
            catalog_ != nullptr && users_.isOperator(startup.parameters["user"]);
        FS_TRY(const Settings settings, Settings::of(startup.parameters, isOperator));
        wire.send('K', connection.cancelKey);
        const std::unique_ptr<ChangeSession> changes =
            catalog_ != nullptr ? catalog_->openSession(
                *replicas_, memory_, isOperator ? startup.parameters["user"] : "")
                                : nullptr;
        ViewStore& store = changes ? static_cast<ViewStore&>(*changes) : *replicas_;
        return runSession(
            {channel, wire, store, memory_, connection.isCancelled,
             std::chrono::seconds(options_.timeoutSeconds), changes.get(), isOperator},
            settings);
    }

    void logFailedLogin(const std::string& flag, const std::string& origin, const std::string& user,
                        const char* cause)
    {
        std::unique_lock lock(mutex_);
        const auto now = std::chrono::steady_clock::now();
        if (now >= minuteEndsAt_) {
            minuteEndsAt_ = now + 1min;
            failuresBeforeMinute_ = failures_;
        }
        if (++failures_ - failuresBeforeMinute_ > kLoggedLoginsPerMinute || !log_) return;
        const std::string line = flag + ": login failed: from=" + origin + " cause=" + cause
                                 + " failures=" + std::to_string(failures_)
                                 + " user=" + printable(user.substr(0, kLoggedNameBytes));
        lock.unlock();
        log_(LogLevel::kWarning, {LogTopic::kRefused, line});
    }

    bool admit(Connection& connection)
    {
        const std::lock_guard lock(mutex_);
        const auto others = std::ranges::count(connections_, true, &Connection::isLoggedIn);
        connection.isLoggedIn = others < options_.connections;
        return connection.isLoggedIn;
    }

    void cancel(const Bytes& key)
    {
        const std::lock_guard lock(mutex_);
        for (Connection& one : connections_)
            if (key.size() == one.cancelKey.size()
                && sodium_memcmp(key.data(), one.cancelKey.data(), key.size()) == 0)
                one.isCancelled = true;
    }

    ServerOptions options_;
    Users users_;
    QueryMemory memory_;
    TlsContext tls_;
    bool needsTls_ = true;
    UniqueFd listener_;
    std::optional<ViewReplicas> replicas_;
    std::once_flag replicasStarted_;
    CatalogAccess* catalog_ = nullptr;
    std::unique_ptr<HttpInput> http_;
    LogSink log_;
    std::mutex mutex_;  // guards the rest
    std::condition_variable changed_;
    std::list<Connection> connections_;  // oldest first
    std::vector<std::thread> threads_;   // the first one accepts
    bool isStopping_ = false;
    std::size_t failures_ = 0;  // of logins
    std::size_t failuresBeforeMinute_ = 0;
    std::chrono::steady_clock::time_point minuteEndsAt_;
};

}  // namespace

std::unique_ptr<Server> Server::withoutAddress(const ServerOptions& options)
{
    return std::make_unique<ThreadedServer>(options, Users());
}

Result<std::unique_ptr<Server>> Server::listen(const ServerOptions& options)
{
    if (options.address.empty()) return std::unique_ptr<Server>();
    FS_TRY(Users users, usersOf(options));
    auto server = std::make_unique<ThreadedServer>(options, std::move(users));
    FS_TRY_STATUS(server->open());
    return {std::move(server)};
}

}  // namespace foreshard::pg
