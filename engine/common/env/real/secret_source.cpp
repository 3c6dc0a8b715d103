#include "engine/common/env/real/secret_source.h"

#include "engine/common/env/real/posix_io.h"

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>

namespace foreshard {
namespace {

constexpr std::size_t kSecretBytesMax = 1U << 20U;
constexpr std::chrono::seconds kCommandTimeout{30};
constexpr int kCommandPollMs = 10;

// The shell leads a new process group. Returns -1 if it cannot be started.
pid_t spawnShell(std::string& command, const UniqueFd& output)
{
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, output.get(), STDOUT_FILENO);
    for (const int unused : {STDIN_FILENO, STDERR_FILENO})
        ::posix_spawn_file_actions_addopen(&files, unused, "/dev/null", O_RDWR, 0);
    ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    posix_spawnattr_t attributes{};
    ::posix_spawnattr_init(&attributes);
    sigset_t none{};
    sigemptyset(&none);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
    std::string shell = "/bin/sh";
    std::string flag = "-c";
    const std::array<char*, 4> arguments = {shell.data(), flag.data(), command.data(), nullptr};
    pid_t process = -1;
    const int failure =
        ::posix_spawn(&process, shell.c_str(), &files, &attributes, arguments.data(), environ);
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&files);
    return failure == 0 ? process : -1;
}

void drainPipe(const UniqueFd& input, Bytes& text)
{
    std::array<char, 4096> buffer{};
    pollfd waiting{input.get(), POLLIN, 0};
    if (::poll(&waiting, 1, kCommandPollMs) != 1) return;
    do {
        const ssize_t count = ::read(input.get(), buffer.data(), buffer.size());
        if (count <= 0) return;
        text.append(buffer.data(), static_cast<std::size_t>(count));
    } while (text.size() <= kSecretBytesMax && ::poll(&waiting, 1, 0) == 1);
}

}  // namespace

Result<Bytes> readSecretFile(const std::string& path, const std::string& label)
{
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!file.valid()) return posixError(errno, "read", label);
    FS_TRY(const std::uint64_t size, sizeOf(file.get(), label));
    if (size <= kSecretBytesMax) return readAt(file.get(), 0, size, label);
    return Error{Errc::kInvalid, "read " + label + ": it is larger than 1 MiB: check the path"};
}

Result<Bytes> readSecretFromCommand(std::string command, const std::atomic<bool>& cancelled)
{
    std::array<int, 2> ends = {-1, -1};
    const bool piped = ::pipe2(ends.data(), O_CLOEXEC) == 0;
    const UniqueFd input(ends[0]);
    const UniqueFd output(ends[1]);  // stays open, so that poll() waits instead of reporting EOF
    const pid_t process = piped ? spawnShell(command, output) : -1;
    if (process < 0) return Error{Errc::kUnavailable, "the command cannot be started"};
    const auto deadline = std::chrono::steady_clock::now() + kCommandTimeout;
    Bytes text;
    while (!cancelled && text.size() <= kSecretBytesMax
           && std::chrono::steady_clock::now() < deadline) {
        int status = 0;
        const bool exited = ::waitpid(process, &status, WNOHANG) != 0;
        drainPipe(input, text);
        if (exited && status == 0) return text;
        if (exited) return Error{Errc::kUnavailable, "the command failed"};
    }
    ::kill(-process, SIGKILL);
    ::waitpid(process, nullptr, 0);
    return Error{Errc::kUnavailable, "the command exceeded 30 seconds or 1 MiB of output"};
}

}  // namespace foreshard
