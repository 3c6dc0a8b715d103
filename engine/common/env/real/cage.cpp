#include "engine/common/env/real/cage.h"

#include "engine/common/base/made_bytes.h"
#include "engine/common/env/real/process_stats.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <memory>
#include <poll.h>
#include <seccomp.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

extern char** environ;

namespace foreshard {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kSocket = 0;                         // of the process in the cage
constexpr std::uint64_t kMemoryMax = 1ULL << 30U;  // that it may take once it is locked in
constexpr int kExitFailed = 1;

// Waits until the socket can be read or written. False: too late, or nobody is there.
bool waitFor(int socket, short what, Clock::time_point until)
{
    for (;;) {
        const auto left =
            std::chrono::duration_cast<std::chrono::milliseconds>(until - Clock::now()).count();
        if (left < 0) return false;
        pollfd one{socket, what, 0};
        const int ready = ::poll(&one, 1, static_cast<int>(std::min<long long>(left + 1, 60'000)));
        if (ready > 0) return (one.revents & what) != 0;
        if (ready < 0 && errno != EINTR) return false;
    }
}

bool send(int socket, const void* data, std::size_t size, Clock::time_point until)
{
    const char* from = static_cast<const char*>(data);
    while (size > 0) {
        if (!waitFor(socket, POLLOUT, until)) return false;
        const ssize_t sent = ::send(socket, from, size, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent < 0 && errno != EAGAIN && errno != EINTR) return false;
        if (sent <= 0) continue;
        from += sent;
        size -= static_cast<std::size_t>(sent);
    }
    return true;
}

bool receive(int socket, void* data, std::size_t size, Clock::time_point until)
{
    char* to = static_cast<char*>(data);
    while (size > 0) {
        if (!waitFor(socket, POLLIN, until)) return false;
        const ssize_t got = ::recv(socket, to, size, MSG_DONTWAIT);
        if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) return false;
        if (got < 0) continue;
        to += got;
        size -= static_cast<std::size_t>(got);
    }
    return true;
}

bool sendBlock(int socket, BytesView block, Clock::time_point until)
{
    const std::uint64_t size = block.size();
    return send(socket, &size, sizeof size, until)
           && send(socket, block.data(), block.size(), until);
}

bool receiveBlock(int socket, Bytes& block, Clock::time_point until)
{
    std::uint64_t size = 0;
    if (!receive(socket, &size, sizeof size, until) || size > Cage::kBytesMax) return false;
    bool whole = false;
    block = makeBytes(size, [&](char* to) {
        whole = receive(socket, to, size, until);
        return whole ? size : 0;
    });
    return whole;
}

// What it takes to compute and to answer. All else fails as it would without rights.
bool allowOnlyComputing()
{
    constexpr std::array kAllowed = {
        SCMP_SYS(read),           SCMP_SYS(write),
        SCMP_SYS(recvfrom),       SCMP_SYS(sendto),
        SCMP_SYS(poll),           SCMP_SYS(brk),
        SCMP_SYS(mmap),           SCMP_SYS(munmap),
        SCMP_SYS(mremap),         SCMP_SYS(mprotect),
        SCMP_SYS(madvise),        SCMP_SYS(futex),
        SCMP_SYS(clock_gettime),  SCMP_SYS(clock_nanosleep),
        SCMP_SYS(sched_yield),    SCMP_SYS(sched_getaffinity),
        SCMP_SYS(getpid),         SCMP_SYS(getcpu),
        SCMP_SYS(getrandom),      SCMP_SYS(rt_sigreturn),
        SCMP_SYS(rt_sigprocmask), SCMP_SYS(exit),
        SCMP_SYS(exit_group),
#ifdef __SANITIZE_ADDRESS__
        // UBSan tests whether a vtable is readable by writing it to a non-blocking pipe.
        SCMP_SYS(pipe),           SCMP_SYS(pipe2),
        SCMP_SYS(fcntl),          SCMP_SYS(close),
#endif
    };
    const std::unique_ptr<void, void (*)(void*)> filter(::seccomp_init(SCMP_ACT_ERRNO(EPERM)),
                                                        [](void* one) { ::seccomp_release(one); });
    if (!filter) return false;
    for (const int call : kAllowed)
        if (::seccomp_rule_add(filter.get(), SCMP_ACT_ALLOW, call, 0) != 0) return false;
    return ::seccomp_load(filter.get()) == 0;
}

bool limit(decltype(RLIMIT_AS) what, std::uint64_t most)
{
    const rlimit both{most, most};
    return ::setrlimit(what, &both) == 0;
}

// The process ends with the thread that has started it, has no other descriptor than its socket,
// and can get no right back.
bool lockIn()
{
    const bool alone = ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0
                       && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0
                       && ::close_range(kSocket + 1, ~0U, 0) == 0;
    return alone && limit(RLIMIT_CORE, 0) && limit(RLIMIT_FSIZE, 0)
           && limit(RLIMIT_AS, virtualBytes() + kMemoryMax) && allowOnlyComputing();
}

}  // namespace

Status Cage::start()
{
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return Error{Errc::kUnavailable, std::string("create a socket for ") + command_.front()
                                             + ": " + std::strerror(errno)};
    socket_ = UniqueFd(ends[0]);
    const UniqueFd theirs(ends[1]);
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, theirs.get(), kSocket);
    for (const int output : {STDOUT_FILENO, STDERR_FILENO})
        ::posix_spawn_file_actions_addopen(&files, output, "/dev/null", O_WRONLY, 0);
    std::vector<char*> arguments;
    for (std::string& word : command_)
        arguments.push_back(word.data());
    arguments.push_back(nullptr);
    const int failure =
        ::posix_spawn(&process_, arguments.front(), &files, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure == 0) return {};
    process_ = -1;
    socket_ = UniqueFd();
    return Error{Errc::kUnavailable, "start " + command_.front() + ": " + std::strerror(failure)
                                         + ": install it next to this program"};
}

void Cage::end()
{
    socket_ = UniqueFd();
    if (process_ < 0) return;
    ::kill(process_, SIGKILL);
    while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
    }
    process_ = -1;
}

Result<Bytes> Cage::ask(BytesView question, Nanos patience)
{
    if (process_ < 0) FS_TRY_STATUS(start());
    const Clock::time_point until = Clock::now() + patience;
    Bytes answer;
    if (sendBlock(socket_.get(), question, until) && receiveBlock(socket_.get(), answer, until))
        return answer;
    const bool late = Clock::now() >= until;
    end();
    return Error{Errc::kUnavailable, late ? "no reply in time" : "its process has exited"};
}

int serveCaged(const std::function<Bytes(BytesView question)>& answer)
{
    if (!lockIn()) return kExitFailed;
    constexpr auto kAlways = Clock::time_point::max();
    for (Bytes question; receiveBlock(kSocket, question, kAlways);)
        if (!sendBlock(kSocket, answer(question), kAlways)) break;
    return 0;
}

}  // namespace foreshard
