#include "engine/common/env/zmq/peer_door.h"

#include "engine/common/env/real/helper_thread.h"

#include <zmq.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <map>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <span>
#include <string_view>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <utility>

namespace foreshard {
namespace {

constexpr std::string_view kIpc = "ipc://";
constexpr std::string_view kTcp = "tcp://";
constexpr int kBacklog = 512;
constexpr std::size_t kDescriptorsEach = 3;  // the peer's, ours to ZeroMQ, ZeroMQ's
// Two more; and strangers can fill all three doors of an engine, which needs as much for its files.
constexpr std::size_t kDescriptorsWithSeat = (kDescriptorsEach + 2) * 4;
constexpr std::size_t kDescriptorsOfOthers = 160;
constexpr std::size_t kConnectionsLeast = 4;
constexpr std::size_t kEndingMax = 4;  // that have made room, and wait for ZeroMQ to close
constexpr int kAgainMillis = 100;
constexpr std::chrono::milliseconds kHandshakeTime{200};
constexpr std::chrono::milliseconds kMissedAfter{80};
constexpr std::chrono::milliseconds kConnectAnew{250};
constexpr std::uint32_t kCutMillis = 1'000;
constexpr int kCutRetransmits = 2;
// Greeting and WELCOME of CurveZMQ have 234 bytes, an ERROR 12 more: only READY gets beyond this.
constexpr std::uint64_t kSentWhenProven = 260;
constexpr std::uint64_t kHandshakeBytesMax = 4096;
// Of whole messages, on their way to the thread that receives them.
constexpr std::uint64_t kUnderWayBytes = 1U << 20U;

static_assert(POLLIN == EPOLLIN && POLLOUT == EPOLLOUT && POLLHUP == EPOLLHUP
              && POLLERR == EPOLLERR);

constexpr int kSocketFlags = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;

struct LocalAddress {
    sockaddr_un address = {};
    socklen_t length = 0;
};

// `name` as in ipc://name; with '@' in front an abstract one.
LocalAddress localAddress(std::string name)
{
    LocalAddress out;
    out.address.sun_family = AF_UNIX;
    if (name.empty()) throw zmq::error_t(EINVAL);
    if (name.size() >= sizeof out.address.sun_path) throw zmq::error_t(ENAMETOOLONG);
    const bool abstract = name.front() == '@';
    if (abstract) name.front() = '\0';
    name.copy(static_cast<char*>(out.address.sun_path), name.size());
    out.length = static_cast<socklen_t>(abstract ? offsetof(sockaddr_un, sun_path) + name.size()
                                                 : sizeof out.address);
    return out;
}

UniqueFd listenOn(int family, const sockaddr* address, socklen_t length)
{
    UniqueFd fd(::socket(family, kSocketFlags, 0));
    if (!fd.valid()) throw zmq::error_t(errno);
    constexpr int kOn = 1;
    if (family != AF_UNIX) ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &kOn, sizeof kOn);
    if (::bind(fd.get(), address, length) != 0 || ::listen(fd.get(), kBacklog) != 0)
        throw zmq::error_t(errno);
    return fd;
}

using Addresses = std::unique_ptr<addrinfo, void (*)(addrinfo*)>;

// Null: there is none. A name stands for an address of IPv4, as in ZeroMQ.
Addresses resolve(const std::string& endpoint, int flags)
{
    const std::string address = endpoint.substr(std::min(endpoint.size(), kTcp.size()));
    const std::size_t colon = std::min(address.size(), address.rfind(':'));
    std::string host = address.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    const std::string port = colon == address.size() ? "" : address.substr(colon + 1);
    addrinfo how = {};
    how.ai_family = host.find(':') == std::string::npos ? AF_INET : AF_INET6;
    how.ai_socktype = SOCK_STREAM;
    how.ai_flags = flags | AI_NUMERICSERV;
    addrinfo* found = nullptr;
    const bool known =
        !port.empty() && ::getaddrinfo(host.c_str(), port.c_str(), &how, &found) == 0;
    return {known ? found : nullptr, ::freeaddrinfo};
}

// The connection may still be under way.
UniqueFd connectTo(const std::string& endpoint)
{
    const Addresses found = resolve(endpoint, 0);
    if (!found) return UniqueFd();
    UniqueFd fd(::socket(found->ai_family, kSocketFlags, 0));
    if (::connect(fd.get(), found->ai_addr, found->ai_addrlen) != 0 && errno != EINPROGRESS)
        return UniqueFd();
    return fd;
}

// All zero when the system does not tell.
tcp_info infoOf(const UniqueFd& fd)
{
    tcp_info info = {};
    socklen_t size = sizeof info;
    ::getsockopt(fd.get(), IPPROTO_TCP, TCP_INFO, &info, &size);
    return info;
}

void sendAtOnce(const UniqueFd& fd)
{
    constexpr int kOn = 1;
    ::setsockopt(fd.get(), IPPROTO_TCP, TCP_NODELAY, &kOn, sizeof kOn);
}

bool isOfThisProcess(int fd)
{
    ucred who = {};
    socklen_t size = sizeof who;
    return ::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &who, &size) == 0 && who.pid == ::getpid();
}

// As far as it has come, with `bytes`: a greeting, then a command of 168 bytes that is called so.
bool opensWithWelcome(Bytes& opening, BytesView bytes)
{
    constexpr std::size_t kGreetingBytes = 64;
    constexpr BytesView kWelcome = "\x04\xa8\x07WELCOME";
    opening += bytes.substr(0, kGreetingBytes + kWelcome.size() - opening.size());
    return kWelcome.starts_with(
        BytesView(opening).substr(std::min(opening.size(), kGreetingBytes)));
}

// Reads as much as has room. False when that side is over.
bool fill(int fd, Bytes& waiting)
{
    std::array<char, PeerDoor::kBufferBytes> part;
    while (waiting.size() < part.size()) {
        const ssize_t got = ::recv(fd, part.data(), part.size() - waiting.size(), 0);
        if (got > 0) waiting.append(part.data(), static_cast<std::size_t>(got));
        if (got < 0 && (errno == EAGAIN || errno == EINTR)) return true;
        if (got <= 0) return false;
    }
    return true;
}

bool empty(int fd, Bytes& waiting)
{
    while (!waiting.empty()) {
        const ssize_t put = ::send(fd, waiting.data(), waiting.size(), MSG_NOSIGNAL);
        if (put > 0) waiting.erase(0, static_cast<std::size_t>(put));
        if (put < 0 && (errno == EAGAIN || errno == EINTR)) return true;
        if (put <= 0) return false;
    }
    return true;
}

short wanted(const Bytes& incoming, const Bytes& outgoing)
{
    const bool room = incoming.size() < PeerDoor::kBufferBytes;
    return static_cast<short>((room ? POLLIN : 0) | (outgoing.empty() ? 0 : POLLOUT));
}

}  // namespace

std::size_t PeerDoor::connectionsMax(bool ownSeats)
{
    rlimit limit = {};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return kConnectionsLeast;
    const std::size_t files = limit.rlim_cur;
    const std::size_t left = files > kDescriptorsOfOthers ? files - kDescriptorsOfOthers : 0;
    return std::clamp(left / (ownSeats ? kDescriptorsWithSeat : kDescriptorsEach),
                      kConnectionsLeast, kConnectionsMost);
}

std::string PeerDoor::originOf(int fd)
{
    sockaddr_storage address = {};
    socklen_t length = sizeof address;
    auto* const generic = static_cast<sockaddr*>(static_cast<void*>(&address));
    std::array<char, NI_MAXHOST> host{};
    if (::getpeername(fd, generic, &length) == 0)
        ::getnameinfo(generic, length, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST);
    return host.data();
}

UniqueFd PeerDoor::listenAt(const std::string& endpoint)
{
    if (endpoint.starts_with(kIpc)) {
        const LocalAddress local = localAddress(endpoint.substr(kIpc.size()));
        const auto* generic =
            static_cast<const sockaddr*>(static_cast<const void*>(&local.address));
        return listenOn(AF_UNIX, generic, local.length);
    }
    const Addresses found = resolve(endpoint, AI_NUMERICHOST | AI_PASSIVE);
    if (!found) throw zmq::error_t(EINVAL);
    return listenOn(found->ai_family, found->ai_addr, found->ai_addrlen);
}

PeerDoor::PeerDoor(UniqueFd listener, Options options)
    : listener_(std::move(listener)),
      options_(std::move(options)),
      connectionsMax_(connectionsMax(options_.takeSeat != nullptr)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      poller_(::epoll_create1(EPOLL_CLOEXEC))
{
    if (!wake_.valid() || !poller_.valid() || !watch(wake_, wakeWatch_, POLLIN)
        || !watch(listener_, listenerWatch_, POLLIN))
        throw zmq::error_t(errno);
    thread_ = startHelperThread("fs-door", [this] { run(); });
}

PeerDoor::~PeerDoor() { stop(); }

void PeerDoor::stop()
{
    if (!thread_.joinable()) return;
    constexpr std::uint64_t kOne = 1;
    const ssize_t written = ::write(wake_.get(), &kOne, sizeof kOne);
    FS_CHECK(written == sizeof kOne);
    thread_.join();
}

// The system forgets a descriptor when it is closed.
bool PeerDoor::watch(const UniqueFd& fd, Watch& watch, short events)
{
    if (!fd.valid() || (watch.id != 0 && watch.events == events)) return true;
    const int how = watch.id == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
    watch = {watch.id == 0 ? ++watches_ : watch.id, events};
    epoll_event asked = {static_cast<std::uint32_t>(events), {.u64 = watch.id}};
    return ::epoll_ctl(poller_.get(), how, fd.get(), &asked) == 0;
}

// Not poll(): with it every message would cost as much as there are silent strangers.
void PeerDoor::run()
{
    const bool outwards = !options_.outwards.empty();
    std::vector<epoll_event> events(2 + 2 * (connectionsMax_ + kEndingMax));
    while (true) {
        watch(listener_, listenerWatch_, full_ ? 0 : POLLIN);
        for (const auto& one : connections_) {
            one->over =
                !watch(one->peer, one->peerWatch, wanted(one->in.waiting, one->out.waiting))
                || !watch(one->inner, one->innerWatch, wanted(one->out.waiting, one->in.waiting));
        }
        dropEnded();
        const bool looksAgain = full_ || (outwards && !connections_.empty());
        const int ready =
            ::epoll_wait(poller_.get(), events.data(), static_cast<int>(events.size()),
                         looksAgain ? kAgainMillis : -1);
        full_ = false;
        if (ready < 0) continue;  // interrupted
        const auto came = [&](const Watch& one) -> short {
            for (const epoll_event& event : std::span(events.data(), events.data() + ready))
                if (event.data.u64 == one.id) return static_cast<short>(event.events);
            return 0;
        };
        if (came(wakeWatch_) != 0) return;
        for (const auto& one : connections_) {
            move(*one, came(one->peerWatch), came(one->innerWatch));
            if (outwards) watchOutwards(*one);
        }
        dropEnded();
        if (came(listenerWatch_) != 0) acceptAll();
    }
}

void PeerDoor::dropEnded()
{
    std::erase_if(connections_, [this](const auto& one) {
        if (one->over && options_.leaveSeat) options_.leaveSeat(one->seat);
        return one->over;
    });
}

void PeerDoor::watchOutwards(Connection& connection) const
{
    if (!connection.peer.valid()) {
        connection.seat.tally->missed = true;
        return;
    }
    const tcp_info info = infoOf(connection.peer);
    if (info.tcpi_state != TCP_SYN_SENT) {
        connection.spare = UniqueFd();
        // The system of a program that is frozen or busy still takes what is sent.
        if (info.tcpi_retransmits < kCutRetransmits || info.tcpi_last_data_recv < kCutMillis)
            return;
        // What is not sent yet must not arrive long after its sender has given it up.
        constexpr linger kDiscard = {1, 0};
        ::setsockopt(connection.peer.get(), SOL_SOCKET, SO_LINGER, &kDiscard, sizeof kDiscard);
        return end(connection);
    }
    // The first try stays, for a peer that is far away. Nothing was written to it yet.
    const auto now = std::chrono::steady_clock::now();
    if (now - connection.since >= kMissedAfter) connection.seat.tally->missed = true;
    if (infoOf(connection.spare).tcpi_state == TCP_ESTABLISHED) {
        connection.peer = std::move(connection.spare);
        connection.peerWatch = {};
        sendAtOnce(connection.peer);
    } else if (now - connection.tried >= kConnectAnew) {
        connection.tried = now;
        connection.spare = connectTo(options_.outwards);
    }
}

bool PeerDoor::makeRoom(const std::string& origin)
{
    std::map<std::string, std::vector<Connection*>> byOrigin;
    std::map<std::string, std::vector<Connection*>> byKey;
    std::size_t strangers = 0;
    std::size_t open = 0;
    for (const auto& one : connections_) {
        if (!one->peer.valid()) continue;
        ++open;
        const bool proven = one->sent >= kSentWhenProven;
        (proven ? byKey[std::to_string(one->seat.tally->keyHash)] : byOrigin[one->origin])
            .push_back(one.get());
        strangers += proven ? 0 : 1;
    }
    if (open < connectionsMax_) return true;
    // Strangers can take no more than an eighth of the places from the others.
    const auto& groups = strangers > connectionsMax_ / 8 ? byOrigin : byKey;
    const auto size = [](const auto& group) { return group.second.size(); };
    const auto& [name, most] = *std::ranges::max_element(groups, {}, size);
    const bool young = std::chrono::steady_clock::now() - most.front()->since < kHandshakeTime;
    if (name == origin && young) return false;
    end(*most.front());
    return true;
}

// Nobody is left waiting in the system's queue, where strangers would stand in front of him.
void PeerDoor::acceptAll()
{
    for (int i = 0; i < kBacklog; ++i) {
        full_ = connections_.size() >= connectionsMax_ + kEndingMax;
        if (full_) return;
        UniqueFd fd(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
        if (!fd.valid()) {
            // Without a free descriptor the listener would stay ready: stop polling it for a while.
            full_ = errno != EAGAIN && errno != EINTR && errno != ECONNABORTED;
            return;
        }
        const bool room = connections_.size() < connectionsMax_
                          || (options_.takeSeat && makeRoom(originOf(fd.get())));
        if (room) add(std::move(fd));  // else closed at once
    }
}

void PeerDoor::add(UniqueFd accepted)
{
    const bool outwards = !options_.outwards.empty();
    if (outwards && !isOfThisProcess(accepted.get())) return;
    const std::optional<Seat> seat = options_.takeSeat ? options_.takeSeat() : options_.ofAll;
    if (!seat) return;
    UniqueFd other = outwards ? connectTo(options_.outwards) : connectInner(seat->inner);
    if (!other.valid()) {
        if (outwards) seat->tally->missed = true;
        if (options_.leaveSeat) options_.leaveSeat(*seat);
        return;
    }
    UniqueFd& peer = outwards ? other : accepted;
    UniqueFd& inner = outwards ? accepted : other;
    sendAtOnce(peer);
    if (seat->tally) seat->tally->bytes = 0;
    const std::string origin = options_.takeSeat ? originOf(peer.get()) : "";
    connections_.push_back(
        std::make_unique<Connection>(Connection{std::move(peer),
                                                std::move(inner),
                                                ZmtpCheck(options_.messageBytesMax),
                                                {},
                                                {},
                                                *seat,
                                                origin}));
}

// ZeroMQ has to close first: it ends the process when a heartbeat is due on a connection that was
// closed while its queue was full.
void PeerDoor::end(Connection& connection)
{
    connection.peer = UniqueFd();
    connection.in.waiting.clear();
    connection.out.waiting.clear();
    ::shutdown(connection.inner.get(), SHUT_WR);
}

UniqueFd PeerDoor::connectInner(const std::string& inner)
{
    const LocalAddress local = localAddress("@" + inner);
    UniqueFd fd(::socket(AF_UNIX, kSocketFlags, 0));
    const auto* generic = static_cast<const sockaddr*>(static_cast<const void*>(&local.address));
    // ZeroMQ's queue is full: the peer tries again, as after every lost connection.
    if (!fd.valid() || ::connect(fd.get(), generic, local.length) != 0) return UniqueFd();
    return fd;
}

bool PeerDoor::mayPass(Connection& connection, BytesView bytes) const
{
    if (!connection.seat.tally) return connection.check.take(bytes);
    const bool outwards = !options_.outwards.empty();
    if (outwards && !opensWithWelcome(connection.opening, bytes)) return false;
    const bool proven = outwards || connection.sent >= kSentWhenProven;
    connection.check.allow(proven ? options_.messageBytesMax : kHandshakeBytesMax);
    const std::uint64_t unfinished = connection.seat.tally->bytes += bytes.size();
    return unfinished <= (proven ? options_.messageBytesMax + kUnderWayBytes : kHandshakeBytesMax)
           && connection.check.take(bytes);
}

void PeerDoor::move(Connection& connection, short peerEvents, short innerEvents) const
{
    constexpr short kReadable = POLLIN | POLLHUP | POLLERR;
    Way& in = connection.in;
    Way& out = connection.out;
    if (!connection.peer.valid()) {
        connection.over = !fill(connection.inner.get(), out.waiting);
        return out.waiting.clear();
    }
    if ((peerEvents & kReadable) != 0) {
        const std::size_t before = in.waiting.size();
        in.ended = !fill(connection.peer.get(), in.waiting) || in.ended;
        if (!mayPass(connection, BytesView(in.waiting).substr(before))) return end(connection);
    }
    if ((innerEvents & kReadable) != 0) {
        const std::size_t before = out.waiting.size();
        out.ended = !fill(connection.inner.get(), out.waiting) || out.ended;
        connection.sent += out.waiting.size() - before;
    }
    const bool wrote =
        empty(connection.inner.get(), in.waiting) && empty(connection.peer.get(), out.waiting);
    // What a side sent before it closed is still passed on. But ZeroMQ closes first only when the
    // peer was silent for long: bytes that this peer does not take now, it never will.
    const bool innerGone = (innerEvents & (POLLHUP | POLLERR)) != 0;
    connection.over = out.ended || (innerGone && !out.waiting.empty());
    if (!wrote || (in.ended && in.waiting.empty())) end(connection);
}

}  // namespace foreshard
