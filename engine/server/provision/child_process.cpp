#include "engine/server/provision/child_process.h"

#include "engine/common/env/real/posix_io.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <thread>

namespace foreshard {
namespace {

constexpr Nanos kChildPoll = 10ms;
constexpr off_t kLogTailBytes = 400;

std::vector<char*> pointersTo(std::vector<std::string>& words)
{
    std::vector<char*> pointers;
    pointers.reserve(words.size() + 1);
    for (std::string& word : words)
        pointers.push_back(word.data());
    pointers.push_back(nullptr);
    return pointers;
}

void addInheritedVariables(std::vector<std::string>& variables)
{
    for (char** entry = environ; *entry != nullptr; ++entry) {
        const std::string_view variable = *entry;
        const std::string_view name = variable.substr(0, variable.find('=') + 1);
        if (name == "NOTIFY_SOCKET=" || name == "FORESHARD_RESTARTS=") continue;
        if (std::ranges::none_of(variables, [name](const auto& v) { return v.starts_with(name); }))
            variables.emplace_back(variable);
    }
}

std::string lastLineOf(const UniqueFd& file)
{
    if (!file.valid()) return {};
    std::string tail(kLogTailBytes, '\0');
    const off_t from = std::max<off_t>(0, ::lseek(file.get(), 0, SEEK_END) - kLogTailBytes);
    const ssize_t count = ::pread(file.get(), tail.data(), tail.size(), from);
    tail.resize(static_cast<std::size_t>(std::max<ssize_t>(0, count)));
    tail.erase(tail.find_last_not_of("\r\n") + 1);
    return printable(tail.substr(tail.rfind('\n') + 1));
}

Result<UniqueFd> replaceLog(const std::string& log)
{
    ::unlink(log.c_str());
    UniqueFd output(::open(log.c_str(), O_RDWR | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0600));
    if (!output.valid()) return posixError(errno, "create", log);
    return output;
}

// `group`: POSIX_SPAWN_SETPGROUP or POSIX_SPAWN_SETSID.
Result<pid_t> spawnChild(std::vector<std::string> arguments, std::vector<std::string> variables,
                         const UniqueFd& input, const UniqueFd& output, int group)
{
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_adddup2(&files, input.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, output.get(), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&files, output.get(), STDERR_FILENO);
    ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    posix_spawnattr_t attributes{};
    ::posix_spawnattr_init(&attributes);
    sigset_t signals{};
    sigemptyset(&signals);
    ::posix_spawnattr_setsigmask(&attributes, &signals);
    sigaddset(&signals, SIGPIPE);
    ::posix_spawnattr_setsigdefault(&attributes, &signals);
    ::posix_spawnattr_setflags(
        &attributes, static_cast<short>(group | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF));
    addInheritedVariables(variables);
    pid_t process = -1;
    const int failure = ::posix_spawn(&process, arguments.front().c_str(), &files, &attributes,
                                      pointersTo(arguments).data(), pointersTo(variables).data());
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure != 0) return posixError(failure, "start", arguments.front());
    return process;
}

}  // namespace

Result<std::unique_ptr<ChildProcess>> ChildProcess::start(std::vector<std::string> arguments,
                                                          std::vector<std::string> variables,
                                                          const std::string& log)
{
    FS_TRY(UniqueFd output, replaceLog(log));
    std::array<int, 2> ends = {-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return posixError(errno, "start", arguments.front());
    const UniqueFd childEnd(ends[0]);
    UniqueFd ownEnd(ends[1]);
    FS_TRY(const pid_t process, spawnChild(std::move(arguments), std::move(variables), childEnd,
                                           output, POSIX_SPAWN_SETPGROUP));
    return std::make_unique<ChildProcess>(process, std::move(ownEnd), std::move(output));
}

Result<std::unique_ptr<ChildProcess>> ChildProcess::startSession(std::vector<std::string> arguments,
                                                                 const UniqueFd& input,
                                                                 const std::string& log)
{
    FS_TRY(UniqueFd output, replaceLog(log));
    FS_TRY(const pid_t process,
           spawnChild(std::move(arguments), {}, input, output, POSIX_SPAWN_SETSID));
    return std::make_unique<ChildProcess>(process, UniqueFd(), std::move(output));
}

Result<std::unique_ptr<ChildProcess>> ChildProcess::startWithInput(
    std::vector<std::string> arguments, std::vector<std::string> variables, BytesView input)
{
    const UniqueFd text(::memfd_create("input", MFD_CLOEXEC));
    UniqueFd output(::memfd_create("output", MFD_CLOEXEC));
    if (!text.valid() || !output.valid()) return posixError(errno, "start", arguments.front());
    FS_TRY_STATUS(writeAt(text.get(), input, 0, "the input of " + arguments.front()));
    FS_TRY(const pid_t process, spawnChild(std::move(arguments), std::move(variables), text, output,
                                           POSIX_SPAWN_SETPGROUP));
    return std::make_unique<ChildProcess>(process, UniqueFd(), std::move(output));
}

ChildProcess::ChildProcess(pid_t process, UniqueFd input, UniqueFd log)
    : process_(process), input_(std::move(input)), log_(std::move(log))
{
}

ChildProcess::~ChildProcess()
{
    if (status_ || released_) return;
    ::kill(-process_, SIGKILL);
    ::waitpid(process_, nullptr, 0);
}

void ChildProcess::terminate() const
{
    if (!status_) ::kill(process_, SIGTERM);
}

bool ChildProcess::wait(Nanos timeout)
{
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (!status_) {
        if (int status = 0; ::waitpid(process_, &status, WNOHANG) != 0)
            status_ = status;
        else if (std::chrono::steady_clock::now() >= deadline)
            return false;
        else
            std::this_thread::sleep_for(kChildPoll);
    }
    return true;
}

std::string ChildProcess::exitText() const
{
    FS_CHECK(status_.has_value());
    const int status = status_.value_or(0);
    if (WIFSIGNALED(status)) return "was killed by signal " + std::to_string(WTERMSIG(status));
    const std::string line = lastLineOf(log_);
    return "exited with code " + std::to_string(WEXITSTATUS(status))
           + (line.empty() ? "" : " (" + line + ')');
}

std::string lastLineOfLog(const std::string& path)
{
    return lastLineOf(UniqueFd(::open(path.c_str(), O_RDONLY | O_CLOEXEC)));
}

}  // namespace foreshard
