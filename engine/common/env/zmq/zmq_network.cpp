#include "engine/common/env/zmq/zmq_network.h"

#include "engine/common/env/real/unique_fd.h"
#include "engine/common/env/zmq/peer_door.h"
#include "engine/common/env/zmq/zmq_receiver.h"
#include "engine/common/model/endpoint.h"
#include "engine/common/model/endpoint_list.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <exception>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string_view>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

constexpr std::string_view kIpc = "ipc://";
constexpr std::string_view kTcp = "tcp://";
constexpr int kZeroCopyReceive = 10;  // ZMQ_ZERO_COPY_RECV: libzmq has it, zmq.h only as a draft

// The file of an ipc endpoint; empty for other endpoints and for abstract sockets ("ipc://@name").
std::string ipcPath(const std::string& endpoint)
{
    if (!endpoint.starts_with(kIpc) || endpoint.starts_with("ipc://@")) return {};
    return endpoint.substr(kIpc.size());
}

// ZeroMQ deletes whatever lies at the path before it binds, so this asks first.
Status makeRoomAt(const std::string& path)
{
    const std::string what = "listen on " + path + ": ";
    struct stat info = {};
    if (::lstat(path.c_str(), &info) != 0) return {};  // nothing there, or bind() tells why not
    if (!S_ISSOCK(info.st_mode))
        return Error{Errc::kInvalid, what + "it is not a socket: choose another path"};
    sockaddr_un address = {};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) {
        return Error{Errc::kInvalid,
                     what + "the path is too long for a socket: choose a shorter one"};
    }
    path.copy(address.sun_path, path.size());
    const UniqueFd fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (!fd.valid()) return zmqError(zmq::error_t(errno), "listen on", path);
    const auto* generic = static_cast<const sockaddr*>(static_cast<const void*>(&address));
    if (::connect(fd.get(), generic, sizeof address) == 0 || errno != ECONNREFUSED) {
        return Error{Errc::kBusy,
                     what + "another program is listening there: stop it or choose another path"};
    }
    ::unlink(path.c_str());
    return {};
}

bool isLoopback(std::string host)
{
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    constexpr unsigned char kLoopbackNet = 127;
    in_addr four = {};
    if (::inet_pton(AF_INET, host.c_str(), &four) == 1)
        return *static_cast<const unsigned char*>(static_cast<const void*>(&four)) == kLoopbackNet;
    in6_addr six = {};
    return ::inet_pton(AF_INET6, host.c_str(), &six) == 1 && IN6_IS_ADDR_LOOPBACK(&six);
}

// "tcp://NAME@HOST:PORT"; the name may be missing.
struct TcpAddress {
    explicit TcpAddress(const std::string& endpoint)
        : host(endpoint.substr(0, endpoint.rfind(':')).substr(kTcp.size())),
          port(endpoint.substr(endpoint.rfind(':')))
    {
        if (const std::size_t at = host.find('@'); at != std::string::npos) {
            name = host.substr(0, at);
            host.erase(0, at + 1);
        }
        if (host == "localhost") host = "127.0.0.1";
    }
    std::string text() const { return std::string(kTcp) + host + port; }

    std::string name;
    std::string host;
    std::string port;  // with its colon
};

Error needsKeys(const std::string& what)
{
    return Error{Errc::kInvalid,
                 "traffic would be unencrypted and unauthenticated: use --keys DIR (see `foreshard "
                 "keys`); --insecure applies only to 127.0.0.1"}
        .during(what);
}

// Returns what to bind. A host's name could mean more than it says.
Result<std::string> bindable(const std::string& endpoint, const WireSecurity& security)
{
    FS_TRY_STATUS(checkEndpoint("listen on", endpoint));
    if (!endpoint.starts_with(kTcp)) return endpoint;
    const std::string what = "listen on " + endpoint;
    TcpAddress address(endpoint);
    if (address.host == "*") address.host = "0.0.0.0";
    const bool digits = address.host.starts_with('[')
                        || address.host.find_first_not_of("0123456789.") == std::string::npos;
    if (!digits || !address.name.empty())
        return Error{Errc::kInvalid,
                     what + ": host names are not supported here: use a numeric address"};
    if (!security.keys.empty()) return address.text();
    if (!isLoopback(address.host)) return needsKeys(what);
    if (security.insecure || endpoint == security.insecureEndpoint) return address.text();
    return Error{Errc::kInvalid,
                 "every local user could connect: use --keys DIR (see `foreshard keys`), "
                 "--insecure or ipc://path"}
        .during(what);
}

// Of the socket behind a PeerDoor; ZeroMQ takes connections of this process alone there.
std::string innerName()
{
    std::array<std::uint64_t, 2> bits{};
    static_cast<void>(::getrandom(bits.data(), sizeof bits, 0));
    return "foreshard-" + std::to_string(::getpid()) + "-" + std::to_string(bits[0]) + "-"
           + std::to_string(bits[1]);
}

// ZeroMQ ends the process when it cannot start its threads, so this tries first.
void proveThreads()
{
    constexpr std::size_t kThreads = 3;  // reaper, input and output, receiver
    std::promise<void> all;
    const std::shared_future<void> begun = all.get_future().share();
    std::vector<std::jthread> threads;
    threads.reserve(kThreads);
    const auto waitForAll = [begun] { begun.wait(); };
    std::exception_ptr failure;
    try {
        while (threads.size() < kThreads)
            threads.emplace_back(waitForAll);
    } catch (const std::system_error&) {
        failure = std::current_exception();
    }
    all.set_value();
    threads.clear();
    if (failure) std::rethrow_exception(failure);
}

// Throws zmq::error_t, as the next one does.
void connectDealer(ZmqReceiver::Dealer& dealer)
{
    constexpr int kRetryMillis = 50;
    constexpr int kRetryMillisAtDoor = 200;  // that always answers, so ZeroMQ never slows down
    constexpr int kRetryMillisMax = 1'000;
    constexpr int kHeartbeatMillisAtDoor = 250;  // it knows a broken way by what is not taken
    zmq::socket_t& socket = dealer.socket;
    setPeerLimits(socket, PeerBounds{});
    if (dealer.guard) socket.set(zmq::sockopt::heartbeat_ivl, kHeartbeatMillisAtDoor);
    // Without a connection messages are dropped, not hoarded until they are out of date.
    socket.set(zmq::sockopt::immediate, true);
    socket.set(zmq::sockopt::reconnect_ivl, dealer.guard ? kRetryMillisAtDoor : kRetryMillis);
    socket.set(zmq::sockopt::reconnect_ivl_max, kRetryMillisMax);
    socket.connect(dealer.endpoint);
}

// So that a first message is not lost. Nobody waits for machines that are known to be down.
void waitForAny(std::vector<ZmqReceiver::Dealer>& dealers)
{
    constexpr std::chrono::milliseconds kFirstWait{250};
    constexpr std::chrono::milliseconds kLookAgain{5};
    std::vector<zmq::pollitem_t> items;
    items.reserve(dealers.size());
    for (ZmqReceiver::Dealer& dealer : dealers)
        items.push_back({dealer.socket.handle(), 0, ZMQ_POLLOUT, 0});
    const auto isDown = [](const auto& dealer) { return dealer.tally && dealer.tally->missed; };
    const auto until = std::chrono::steady_clock::now() + kFirstWait;
    while (zmq::poll(items, kLookAgain) == 0) {
        if (std::chrono::steady_clock::now() >= until || std::ranges::all_of(dealers, isDown))
            return;
    }
}

}  // namespace

bool isLoopbackTcp(const std::string& endpoint)
{
    return endpoint.starts_with(kTcp) && isLoopback(TcpAddress(endpoint).host);
}

class ZmqNetwork::Impl {
public:
    explicit Impl(WireSecurity security) : security_(std::move(security))
    {
        proveThreads();
        context_.set(zmq::ctxopt::blocky, false);
        // Else a part of a few bytes would hold on to a whole buffer.
        zmq_ctx_set(context_.handle(), kZeroCopyReceive, 0);
        receiver_ = std::make_unique<ZmqReceiver>(
            context_, [this](const std::string& name) { return mailboxOf(name); });
    }
    ~Impl();
    Impl(const Impl&) = delete;
    Impl& operator=(const Impl&) = delete;

    Status open(const std::string& name, Strand& strand, Handler handler);
    void close(const std::string& name);
    void send(const std::string& from, const std::string& to, SharedBytes message);
    Status listen(const std::string& endpoint, const std::string& deliverTo,
                  const PeerBounds& bounds);
    Status dial(const std::string& endpoint, const std::string& as, const std::string& deliverTo,
                PeerRole role);

private:
    // A socket file that listen() made. ZeroMQ leaves it behind.
    struct SocketFile {
        std::string path;
        dev_t device;
        ino_t inode;
    };

    std::shared_ptr<ZmqMailbox> mailboxOf(const std::string& name);
    Status ownSocketFile(const std::string& path);
    Status listenWithKeys(const std::string& endpoint, const std::string& deliverTo,
                          const PeerBounds& bounds);
    // Not connected yet. Throws zmq::error_t.
    Result<ZmqReceiver::Dealer> dealerFor(const std::string& endpoint, PeerRole role);

    const WireSecurity security_;
    // Guarded by mutex_. They outlive the context: ZeroMQ has to close first.
    std::vector<std::unique_ptr<PeerDoor>> doors_;
    zmq::context_t context_;                                    // it waits for every socket
    std::mutex mutex_;                                          // guards the four below
    std::map<std::string, std::shared_ptr<ZmqMailbox>> names_;  // null: being opened
    std::set<std::string> dialed_;
    std::vector<SocketFile> socketFiles_;
    std::unique_ptr<ZmqReceiver> receiver_;
};

// While we still answer at a socket file nobody else replaces it, so it goes before the socket.
ZmqNetwork::Impl::~Impl()
{
    for (const auto& door : doors_)
        door->stop();
    for (const SocketFile& file : socketFiles_) {
        struct stat info = {};
        if (::lstat(file.path.c_str(), &info) == 0 && info.st_dev == file.device
            && info.st_ino == file.inode)
            ::unlink(file.path.c_str());
    }
}

std::shared_ptr<ZmqMailbox> ZmqNetwork::Impl::mailboxOf(const std::string& name)
{
    const std::lock_guard lock(mutex_);
    const auto place = names_.find(name);
    return place == names_.end() ? nullptr : place->second;
}

Status ZmqNetwork::Impl::open(const std::string& name, Strand& strand, Handler handler)
{
    const std::lock_guard lock(mutex_);
    if (name.starts_with(kPeerPrefix))
        return Error{
            Errc::kInvalid,
            "open " + name + ": peer names are assigned by the network: choose another name"};
    if (dialed_.contains(name) || names_.contains(name))
        return Error{Errc::kBusy, "open " + name + ": this name is in use: close it first"};
    names_[name] = std::make_shared<ZmqMailbox>(strand, std::move(handler));
    return {};
}

void ZmqNetwork::Impl::close(const std::string& name)
{
    std::shared_ptr<ZmqMailbox> mailbox;
    {
        const std::lock_guard lock(mutex_);
        const auto place = names_.find(name);
        if (place == names_.end()) return;
        mailbox = std::move(place->second);
        names_.erase(place);
    }
    mailbox->close();
}

void ZmqNetwork::Impl::send(const std::string& from, const std::string& to, SharedBytes message)
{
    std::shared_ptr<ZmqMailbox> mailbox;
    bool outside = to.starts_with(kPeerPrefix);
    if (!outside) {
        const std::lock_guard lock(mutex_);
        const auto place = names_.find(to);
        if (place != names_.end()) mailbox = place->second;
        outside = !mailbox && dialed_.contains(to);
    }
    if (outside) return receiver_->forward(to, std::move(message));
    if (mailbox) mailbox->send(from, std::move(message));
}

Status ZmqNetwork::Impl::listen(const std::string& endpoint, const std::string& deliverTo,
                                const PeerBounds& bounds)
{
    FS_TRY(const std::string place, bindable(endpoint, security_));
    if (place.starts_with(kTcp) && !security_.keys.empty())
        return listenWithKeys(place, deliverTo, bounds);
    const std::string path = ipcPath(endpoint);
    if (!path.empty()) FS_TRY_STATUS(makeRoomAt(path));
    // The socket file is never more open than it will be, not even before ownSocketFile().
    constexpr mode_t kOthers = 077;
    const mode_t before = path.empty() ? mode_t{0} : ::umask(kOthers);
    const auto restore = [&] {
        if (!path.empty()) ::umask(before);
    };
    try {
        UniqueFd listener = place.starts_with("inproc://") ? UniqueFd() : PeerDoor::listenAt(place);
        restore();
        const std::string inner = innerName();
        const std::string routed = listener.valid() ? "ipc://@" + inner : place;
        FS_TRY_STATUS(receiver_->addRouter(routed, deliverTo, bounds));
        if (listener.valid()) {
            const std::lock_guard lock(mutex_);
            doors_.push_back(std::make_unique<PeerDoor>(
                std::move(listener), PeerDoor::Options{bounds.messageBytesMax, {inner}}));
        }
    } catch (const zmq::error_t& error) {
        restore();
        return zmqError(error, "listen on", endpoint);
    }
    return path.empty() ? Status{} : ownSocketFile(path);
}

Status ZmqNetwork::Impl::listenWithKeys(const std::string& endpoint, const std::string& deliverTo,
                                        const PeerBounds& bounds)
{
    ZmqReceiver::KeyedDoor keyed{deliverTo, bounds, std::make_shared<PeerQueue>(bounds), nullptr};
    FS_TRY(keyed.guard, CurveGuard::open(security_, bounds.roles).during("listen on " + endpoint));
    PeerDoor::Options door{bounds.messageBytesMax};
    door.takeSeat = [this, keyed]() -> std::optional<PeerDoor::Seat> {
        const PeerDoor::Seat seat{innerName(), std::make_shared<DoorTally>()};
        if (!receiver_->addSeat(keyed, seat.inner, seat.tally).ok()) return std::nullopt;
        return seat;
    };
    door.leaveSeat = [this](const PeerDoor::Seat& seat) { receiver_->removeSeat(seat.inner); };
    try {
        const std::lock_guard lock(mutex_);
        doors_.push_back(std::make_unique<PeerDoor>(PeerDoor::listenAt(endpoint), door));
        return {};
    } catch (const zmq::error_t& error) {
        return zmqError(error, "listen on", endpoint);
    }
}

// Closes the new socket file to other users and notes it for removal.
Status ZmqNetwork::Impl::ownSocketFile(const std::string& path)
{
    constexpr mode_t kOwnerOnly = 0600;
    struct stat info = {};
    if (::chmod(path.c_str(), kOwnerOnly) != 0 || ::lstat(path.c_str(), &info) != 0)
        return zmqError(zmq::error_t(errno), "protect", path);
    const std::lock_guard lock(mutex_);
    socketFiles_.push_back({path, info.st_dev, info.st_ino});
    return {};
}

Result<ZmqReceiver::Dealer> ZmqNetwork::Impl::dealerFor(const std::string& endpoint, PeerRole role)
{
    ZmqReceiver::Dealer dealer{{context_, zmq::socket_type::dealer}, endpoint};
    if (!endpoint.starts_with(kTcp)) return dealer;
    const std::string what = "connect to " + endpoint;
    const TcpAddress address(endpoint);
    if (security_.keys.empty()) {
        if (!isLoopback(address.host) || !address.name.empty()) return needsKeys(what);
        dealer.socket.set(zmq::sockopt::ipv6, address.host.starts_with('['));
        return dealer;
    }
    std::vector<PeerRole> roles = {role};
    if (role == PeerRole::kControl) roles.push_back(PeerRole::kEdge);  // it has control, too
    FS_TRY(dealer.guard, CurveGuard::open(security_, roles).during(what));
    FS_TRY_STATUS(dealer.guard->protectDialer(dealer.socket, address.name).during(what));
    dealer.endpoint = "ipc://@" + innerName();
    dealer.tally = std::make_shared<DoorTally>();
    const PeerDoor::Options door{
        PeerBounds{}.messageBytesMax, {{}, dealer.tally}, {}, {}, address.text()};
    const std::lock_guard lock(mutex_);
    doors_.push_back(std::make_unique<PeerDoor>(PeerDoor::listenAt(dealer.endpoint), door));
    return dealer;
}

Status ZmqNetwork::Impl::dial(const std::string& endpoint, const std::string& as,
                              const std::string& deliverTo, PeerRole role)
{
    FS_TRY_STATUS(checkEndpointList("dial", endpoint));
    const std::vector<std::string> endpoints = endpointsOf(endpoint);
    try {
        std::vector<ZmqReceiver::Dealer> dealers;
        for (const std::string& one : endpoints) {
            FS_TRY(ZmqReceiver::Dealer dealer, dealerFor(one, role));
            dealer.name = as;
            if (endpoints.size() > 1) dealer.name.append(" ").append(one);
            dealers.push_back(std::move(dealer));
        }
        for (ZmqReceiver::Dealer& dealer : dealers)
            connectDealer(dealer);
        waitForAny(dealers);
        {
            const std::lock_guard lock(mutex_);
            if (as.starts_with(kPeerPrefix) || names_.contains(as) || !dialed_.insert(as).second)
                return Error{Errc::kBusy, "connect to " + endpoint + ": the name " + as
                                              + " is taken: choose another name"};
            for (const ZmqReceiver::Dealer& dealer : dealers)
                dialed_.insert(dealer.name);
        }
        return receiver_->addDealers(std::move(dealers), as, deliverTo);
    } catch (const zmq::error_t& error) {
        return zmqError(error, "dial", endpoint);
    }
}

ZmqNetwork::ZmqNetwork(WireSecurity security)
{
    try {
        impl_ = std::make_unique<Impl>(std::move(security));
    } catch (const zmq::error_t& error) {
        startError_ = zmqError(error, "start", "the network");
    } catch (const std::system_error& error) {
        startError_ = Error{Errc::kUnavailable,
                            std::string("start the network's threads: ") + error.what()
                                + ": out of threads, memory or address space: raise the limit "
                                  "(ulimit -u, ulimit -v) and restart"};
    }
}

ZmqNetwork::~ZmqNetwork() = default;

Status ZmqNetwork::open(const std::string& name, Strand& strand, Handler handler)
{
    if (!impl_) return *startError_;
    return impl_->open(name, strand, std::move(handler));
}

void ZmqNetwork::close(const std::string& name)
{
    if (impl_) impl_->close(name);
}

void ZmqNetwork::send(const std::string& from, const std::string& to, SharedBytes message)
{
    if (impl_) impl_->send(from, to, std::move(message));
}

Status ZmqNetwork::listen(const std::string& endpoint, const std::string& deliverTo,
                          const PeerBounds& bounds)
{
    if (!impl_) return *startError_;
    return impl_->listen(endpoint, deliverTo, bounds);
}

Status ZmqNetwork::dial(const std::string& endpoint, const std::string& as,
                        const std::string& deliverTo, PeerRole role)
{
    if (!impl_) return *startError_;
    return impl_->dial(endpoint, as, deliverTo, role);
}

}  // namespace foreshard
