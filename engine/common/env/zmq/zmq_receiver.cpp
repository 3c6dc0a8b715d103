#include "engine/common/env/zmq/zmq_receiver.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/helper_thread.h"

#include <zmq_addon.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <future>
#include <malloc.h>
#include <string_view>
#include <unistd.h>
#include <utility>

// Of jemalloc, which not every program is linked with.
extern "C" __attribute__((weak)) int mallctl(const char* name, void* old, std::size_t* oldLength,
                                             void* now, std::size_t nowLength);

namespace foreshard {
namespace {

constexpr char kWakeAddress[] = "inproc://receiver/wake";
constexpr char kZapAddress[] = "inproc://zeromq.zap.01";
constexpr Nanos kDialAnew = 5s;
constexpr std::uint32_t kForwardingMax = 10'000;
constexpr std::int64_t kPeerMessageBytesMax = std::int64_t{64} << 20;
constexpr std::uint64_t kBurstBytes = 8U << 20U;
// Messages taken from one socket before the next one has its turn.
constexpr int kDrainMax = 256;
constexpr std::int64_t kTrimMillis = 1'000;
constexpr std::uint64_t kMessageOverheadBytes = 256;  // of one that waits

Bytes bytesOf(const zmq::message_t& message)
{
    return {static_cast<const char*>(message.data()), message.size()};
}

}  // namespace

Error zmqError(const zmq::error_t& error, const std::string& what, const std::string& endpoint)
{
    const std::string head = what + " " + endpoint + ": ";
    switch (error.num()) {
        case EADDRINUSE:
            return {Errc::kBusy,
                    head + "another program uses this address: stop it or choose another"};
        case EADDRNOTAVAIL:
        case ENODEV:
            return {Errc::kInvalid, head + "this machine has no such address: use one of its own"};
        case EINVAL:
        case EPROTONOSUPPORT:
        case ENOCOMPATPROTO:
            return {
                Errc::kInvalid,
                head + "not an endpoint: write ipc://path, tcp://address:port or inproc://name"};
        case EACCES:
        case EPERM:
            return {Errc::kReadOnly,
                    head + "permission denied: choose a folder or port you may use"};
        case EROFS:
            return {Errc::kReadOnly, head + "the disk is read-only: use a path on a writable disk"};
        case ENOSPC:
        case EDQUOT:
            return {Errc::kNoSpace, head + "the disk is full: use a path on another disk"};
        case ENOTDIR:
            return {Errc::kInvalid,
                    head + "a part of the path is not a folder: choose another path"};
        case ENOENT:
            return {Errc::kNotFound, head + "no such folder: create it or choose another"};
        case ENAMETOOLONG:
            return {Errc::kInvalid,
                    head + "the path is too long for a socket: choose a shorter one"};
        case EMFILE:
            return {Errc::kIo, head + "too many open files: raise the limit (ulimit -n)"};
        default:
            return {Errc::kIo, head + error.what() + ": see the system log and try again"};
    }
}

void setPeerLimits(zmq::socket_t& socket, const PeerBounds& bounds)
{
    constexpr int kHandshakeMillis = 2'000;
    constexpr int kHeartbeatMillis = 1'000;
    constexpr int kSilenceMillisMax = 5'000;
    constexpr int kKeepAliveIdleSeconds = 10;
    constexpr int kKeepAliveIntervalSeconds = 5;
    constexpr int kKeepAliveProbes = 3;
    socket.set(zmq::sockopt::linger, 0);
    socket.set(zmq::sockopt::maxmsgsize, static_cast<std::int64_t>(bounds.messageBytesMax));
    socket.set(zmq::sockopt::handshake_ivl, kHandshakeMillis);
    socket.set(zmq::sockopt::rcvhwm, bounds.messagesMax);
    socket.set(zmq::sockopt::sndhwm, bounds.messagesMax);
    socket.set(zmq::sockopt::heartbeat_ivl, kHeartbeatMillis);
    socket.set(zmq::sockopt::heartbeat_timeout, kSilenceMillisMax);
    socket.set(zmq::sockopt::heartbeat_ttl, kSilenceMillisMax);
    socket.set(zmq::sockopt::tcp_keepalive, 1);
    socket.set(zmq::sockopt::tcp_keepalive_idle, kKeepAliveIdleSeconds);
    socket.set(zmq::sockopt::tcp_keepalive_intvl, kKeepAliveIntervalSeconds);
    socket.set(zmq::sockopt::tcp_keepalive_cnt, kKeepAliveProbes);
}

// Connections from other processes are closed when they come.
void takeOwnProcessOnly(zmq::socket_t& socket)
{
    const pid_t self = ::getpid();
    if (zmq_setsockopt(socket.handle(), ZMQ_IPC_FILTER_PID, &self, sizeof self) != 0)
        throw zmq::error_t(errno);
}

bool PeerQueue::take(const std::string& peer, std::uint64_t bytes)
{
    const std::lock_guard lock(mutex_);
    const auto known = ofPeer_.find(peer);
    const std::uint64_t ofOne = known == ofPeer_.end() ? 0 : known->second;
    if (ofOne + bytes > bounds_.waitingBytesOfOne || ofAll_ + bytes > bounds_.waitingBytesOfAll)
        return false;
    ofPeer_[peer] += bytes;
    ofAll_ += bytes;
    return true;
}

void PeerQueue::give(const std::string& peer, std::uint64_t bytes)
{
    const std::lock_guard lock(mutex_);
    ofAll_ -= bytes;
    const auto known = ofPeer_.find(peer);
    known->second -= bytes;
    if (known->second == 0) ofPeer_.erase(known);
}

bool PeerQueue::empty()
{
    const std::lock_guard lock(mutex_);
    return ofPeer_.empty();
}

ZmqReceiver::ZmqReceiver(zmq::context_t& context, Lookup lookup)
    : context_(context),
      lookup_(std::move(lookup)),
      wakeSender_(context, zmq::socket_type::pair),
      wakeReceiver_(context, zmq::socket_type::pair)
{
    wakeReceiver_.bind(kWakeAddress);
    wakeSender_.connect(kWakeAddress);
    thread_ = startHelperThread("fs-network", [this] { run(); });
}

ZmqReceiver::~ZmqReceiver()
{
    postWork([this] { running_ = false; });
    thread_.join();
}

Status ZmqReceiver::addRouter(const std::string& endpoint, const std::string& deliverTo,
                              const PeerBounds& bounds)
{
    return runOnThread([this, &endpoint, &deliverTo, &bounds]() -> Status {
        zmq::socket_t socket(context_, zmq::socket_type::router);
        setPeerLimits(socket, bounds);
        socket.set(zmq::sockopt::router_mandatory, true);
        if (endpoint.starts_with("ipc://@")) takeOwnProcessOnly(socket);
        socket.bind(endpoint);
        ports_.push_back({Kind::kRouter, endpoint, deliverTo, std::move(socket),
                          std::make_shared<PeerQueue>(bounds)});
        return {};
    });
}

Status ZmqReceiver::addSeat(const KeyedDoor& door, const std::string& inner,
                            std::shared_ptr<DoorTally> tally)
{
    const auto add = [&]() -> Status {
        if (std::ranges::count(ports_, Kind::kZap, &Port::kind) == 0) {
            zmq::socket_t zap(context_, zmq::socket_type::rep);
            zap.bind(kZapAddress);
            ports_.push_back({Kind::kZap, kZapAddress, {}, std::move(zap)});
        }
        zmq::socket_t socket(context_, zmq::socket_type::dealer);
        setPeerLimits(socket, door.bounds);
        takeOwnProcessOnly(socket);
        door.guard->protectListener(socket, inner);
        socket.bind("ipc://@" + inner);
        ports_.push_back(
            {Kind::kSeat, inner, door.deliverTo, std::move(socket), door.queue, door.guard, tally});
        return {};
    };
    try {
        return runOnThread(add);
    } catch (const zmq::error_t& error) {
        return zmqError(error, "listen on", inner);
    }
}

void ZmqReceiver::removeSeat(const std::string& inner)
{
    postWork([this, inner] {
        const auto seat = std::ranges::find(ports_, inner, &Port::name);
        drain(*seat);  // its last words
        burstBytes_ += seat->tally->bytes;
        ports_.erase(seat);
        portsChanged_ = true;
    });
}

Status ZmqReceiver::addDealers(std::vector<Dealer> dealers, const std::string& as,
                               const std::string& deliverTo)
{
    return runOnThread([this, &dealers, &as, &deliverTo]() -> Status {
        EndpointChoice* const list =
            dealers.size() > 1 ? &lists_.try_emplace(as, dealers.size()).first->second : nullptr;
        for (std::size_t place = 0; place < dealers.size(); ++place) {
            Dealer& dealer = dealers[place];
            ports_.push_back({Kind::kDealer, dealer.name, deliverTo, std::move(dealer.socket),
                              nullptr, std::move(dealer.guard), dealer.tally, dealer.endpoint, list,
                              place});
        }
        return {};
    });
}

void ZmqReceiver::forward(const std::string& to, SharedBytes message)
{
    // Too long for a peer, which would close the connection.
    if (message.size() > static_cast<std::size_t>(kPeerMessageBytesMax)) return;
    const std::uint64_t size = message.size();
    const std::uint64_t before = forwardingBytes_.fetch_add(size);
    if (forwarding_.fetch_add(1) >= kForwardingMax || before > ZmqMailbox::kBytesMax) {
        forwarding_.fetch_sub(1);
        forwardingBytes_.fetch_sub(size);
        return;
    }
    postWork([this, to, size, message = std::move(message)] {
        forwarding_.fetch_sub(1);
        forwardingBytes_.fetch_sub(size);
        forwardNow(to, message);
    });
}

// One wake message for all work that waits. False when the receiver cannot be woken.
bool ZmqReceiver::postWork(Work work)
{
    const std::lock_guard lock(workMutex_);
    work_.push_back(std::move(work));
    if (wakeSent_) return true;
    try {
        wakeSent_ = wakeSender_.send(zmq::message_t{}, zmq::send_flags::dontwait).has_value();
    } catch (const zmq::error_t&) {
        wakeSent_ = false;
    }
    return wakeSent_;
}

Status ZmqReceiver::runOnThread(std::function<Status()> work)
{
    std::promise<Status> promise;
    std::future<Status> outcome = promise.get_future();
    const bool posted = postWork([this, &work, &promise] {
        portsChanged_ = true;
        try {
            promise.set_value(work());
        } catch (const zmq::error_t&) {
            promise.set_exception(std::current_exception());
        }
    });
    FS_CHECK(posted);
    return outcome.get();
}

void ZmqReceiver::run()
{
    std::vector<zmq::pollitem_t> items;
    std::vector<Port*> polled;  // of items, behind the first
    while (running_) {
        if (std::exchange(portsChanged_, false)) {
            items.assign(1, {wakeReceiver_.handle(), 0, ZMQ_POLLIN, 0});
            polled.clear();
            for (Port& port : ports_) {
                // Each socket costs system calls at every message of any other.
                if (port.kind == Kind::kSeat && !port.admitted) continue;
                items.push_back({port.socket.handle(), 0, ZMQ_POLLIN, 0});
                polled.push_back(&port);
            }
        }
        try {
            zmq::poll(items.data(), items.size(),
                      std::chrono::milliseconds{burstBytes_ > kBurstBytes ? kTrimMillis : -1});
        } catch (const zmq::error_t&) {
            continue;  // interrupted
        }
        for (std::size_t i = 0; i < polled.size(); ++i) {
            if ((items[i + 1].revents & ZMQ_POLLIN) != 0) drain(*polled[i]);
        }
        if ((items[0].revents & ZMQ_POLLIN) != 0) runWork();
        if (burstBytes_ > kBurstBytes) giveMemoryBack();
    }
    ports_.clear();
}

void ZmqReceiver::runWork()
{
    zmq::message_t wake;
    std::deque<Work> work;
    {
        const std::lock_guard lock(workMutex_);
        static_cast<void>(wakeReceiver_.recv(wake, zmq::recv_flags::dontwait).has_value());
        wakeSent_ = false;
        work.swap(work_);
    }
    for (Work& task : work)
        task();
}

void ZmqReceiver::drain(Port& port)
{
    try {
        for (int i = 0; i < kDrainMax; ++i) {
            if (!(port.kind == Kind::kZap ? answerZap(port.socket) : receiveOne(port))) return;
        }
    } catch (const zmq::error_t&) {
        return;  // a datagram network: what cannot be received is lost, the next poll goes on
    }
}

// False when nothing waits. Messages with a wrong number of parts are dropped.
bool ZmqReceiver::receiveOne(Port& port)
{
    std::array<zmq::message_t, 2> parts;
    if (!port.socket.recv(parts[0], zmq::recv_flags::dontwait)) return false;
    std::size_t count = 1;
    bool more = parts[0].more();
    zmq::message_t surplus;
    while (more) {
        zmq::message_t& part = count < parts.size() ? parts[count] : surplus;
        if (!port.socket.recv(part, zmq::recv_flags::none)) return false;
        more = part.more();
        ++count;
    }
    if (count != (port.kind == Kind::kRouter ? 2U : 1U)) return true;
    if (port.tally) port.tally->bytes = 0;
    if (port.list != nullptr) port.list->heard(port.place);
    if (port.kind == Kind::kRouter)
        deliverFromPeer(port, bytesOf(parts[0]), parts[1]);
    else if (port.kind == Kind::kSeat)
        deliverFromPeer(port, port.name, parts[0]);
    else if (!port.guard || port.guard->trustsDialed())
        deliverToName(port.deliverTo, port.name, bytesOf(parts[0]));
    return true;
}

// False when nobody asks. The parts are those of rfc.zeromq.org/spec/27.
bool ZmqReceiver::answerZap(zmq::socket_t& socket)
{
    constexpr std::size_t kId = 1;
    constexpr std::size_t kDomain = 2;
    constexpr std::size_t kKey = 6;
    zmq::multipart_t request;
    if (!request.recv(socket, ZMQ_DONTWAIT)) return false;
    const std::string key = request.size() > kKey ? toHex(bytesOf(request[kKey])) : "";
    const auto port = std::ranges::find(ports_, bytesOf(request[kDomain]), &Port::name);
    const bool admitted = port != ports_.end() && port->guard && port->guard->admit(key);
    if (admitted) port->admitted = portsChanged_ = true;
    // 300, "not now": the peer tries again, and its key may be allowed by then.
    const std::array<std::string, 6> parts = {
        "1.0", bytesOf(request[kId]), admitted ? "200" : "300", "", key, ""};
    zmq::multipart_t reply;
    for (const std::string& part : parts)
        reply.addstr(part);
    return reply.send(socket);
}

void ZmqReceiver::deliverToName(const std::string& name, std::string from, Bytes message)
{
    if (const auto mailbox = lookup_(name)) mailbox->send(std::move(from), std::move(message));
}

void ZmqReceiver::deliverFromPeer(const Port& port, const Bytes& identity, zmq::message_t& body)
{
    burstBytes_ += body.size();
    std::string from = kPeerPrefix + toHex(identity);
    // All connections of a key share one bound.
    const std::string sender = port.guard ? body.gets("User-Id") : from;
    if (port.guard) {
        port.tally->keyHash = std::hash<std::string>{}(sender);
        const std::optional<PeerKey> peer = port.guard->admit(sender);
        if (!peer) return;
        from = provenName(from, *peer);
    }
    const std::shared_ptr<ZmqMailbox> mailbox = lookup_(port.deliverTo);
    const std::uint64_t size = body.size() + from.size() + kMessageOverheadBytes;
    if (!mailbox || !port.queue->take(sender, size)) return;
    mailbox->send(
        from, bytesOf(body),
        std::shared_ptr<void>(nullptr, [queue = port.queue, sender, size](std::nullptr_t) {
            queue->give(sender, size);
        }));
}

void ZmqReceiver::giveMemoryBack()
{
    const bool quiet = std::all_of(ports_.begin(), ports_.end(), [](const Port& port) {
        return !port.queue || port.queue->empty();
    });
    const auto now = std::chrono::steady_clock::now();
    if (!quiet || now - lastTrim_ < std::chrono::milliseconds(kTrimMillis)) return;
    burstBytes_ = 0;
    lastTrim_ = now;
    if (mallctl == nullptr) {
        ::malloc_trim(0);
        return;
    }
    // What this thread keeps for itself, then what nobody uses.
    for (const char* what : {"thread.tcache.flush", "arena.4096.purge"})
        mallctl(what, nullptr, nullptr, nullptr, 0);
}

bool ZmqReceiver::sendToDialed(Port& port, const Bytes& message)
{
    if (port.guard && !port.guard->trustsDialed()) return false;
    const auto now = std::chrono::steady_clock::now();
    try {
        if (port.socket.send(zmq::buffer(message), zmq::send_flags::dontwait)) {
            port.sent = now;
            return true;
        }
        if (!port.guard || now - port.sent < kDialAnew) return false;
        // After an error of its protocol, which anybody on the way can cause, ZeroMQ gives up for
        // ever.
        port.sent = now;
        zmq_disconnect(port.socket.handle(), port.dialed.c_str());
        port.socket.connect(port.dialed);
    } catch (const zmq::error_t&) {
        return false;  // the same to the sender as a message lost on the way
    }
    return false;
}

void ZmqReceiver::sendToList(EndpointChoice& list, const Bytes& message)
{
    const Instant now{Nanos(std::chrono::steady_clock::now().time_since_epoch()).count()};
    list.offer(now, [&](std::size_t place) {
        const auto isIt = [&](const Port& port) {
            return port.list == &list && port.place == place;
        };
        return sendToDialed(*std::ranges::find_if(ports_, isIt), message);
    });
}

void ZmqReceiver::forwardNow(const std::string& to, const Bytes& message)
{
    if (const auto list = lists_.find(to); list != lists_.end())
        return sendToList(list->second, message);
    const bool toPeer = to.starts_with(kPeerPrefix);
    const Bytes identity =
        toPeer ? fromHex(to.substr(0, to.find(' ')).substr(sizeof kPeerPrefix - 1)) : Bytes{};
    if (toPeer && identity.empty()) return;
    const std::optional<PeerKey> peer = provenKey(to);
    const auto leadsThere = [&](const Port& port) {
        if (!toPeer) return port.kind == Kind::kDealer && port.name == to;
        if (!peer) return port.kind == Kind::kRouter;
        return port.kind == Kind::kSeat && port.name == identity && port.guard->holderOf(peer->key);
    };
    for (Port& port : ports_) {
        if (!leadsThere(port)) continue;
        if (!toPeer) return static_cast<void>(sendToDialed(port, message));
        try {
            constexpr auto kDontWait = zmq::send_flags::dontwait;
            // Full: dropped. A router that does not know the peer throws, and the next is asked.
            if (port.guard
                || port.socket.send(zmq::buffer(identity), kDontWait | zmq::send_flags::sndmore))
                static_cast<void>(port.socket.send(zmq::buffer(message), kDontWait).has_value());
            return;
        } catch (const zmq::error_t&) {
            continue;
        }
    }
}

}  // namespace foreshard
