#include "app/bench/child_command.h"

#include "app/bench/meter.h"
#include "engine/server/host/program_paths.h"

#include <cerrno>
#include <fcntl.h>
#include <fstream>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace foreshard {

Result<CommandCost> measureCommand(std::vector<std::string> arguments,
                                   const std::string& outputPath)
{
    std::string program = commandLineProgram();
    std::vector<char*> argv = {program.data()};
    for (std::string& argument : arguments)
        argv.push_back(argument.data());
    argv.push_back(nullptr);
    ::unlink(outputPath.c_str());  // not part of the measured time
    posix_spawn_file_actions_t files{};
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, outputPath.c_str(), O_WRONLY | O_CREAT,
                                     0600);
    posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
    const Meter meter;
    pid_t child = 0;
    const int refused = posix_spawn(&child, program.c_str(), &files, nullptr, argv.data(), environ);
    posix_spawn_file_actions_destroy(&files);
    if (refused != 0) return Error{Errc::kIo, program + " cannot be started: reinstall it"};
    int status = -1;
    rusage usage{};
    while (wait4(child, &status, 0, &usage) < 0 && errno == EINTR) {
    }
    const auto seconds = [](timeval time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    if (status == 0)
        return CommandCost{meter.elapsedSeconds(), static_cast<double>(usage.ru_maxrss) / 1024,
                           seconds(usage.ru_utime) + seconds(usage.ru_stime)};
    std::ifstream output(outputPath);
    std::string last;
    for (std::string text; std::getline(output, text);)
        last = text;
    return Error{Errc::kIo, "`" + arguments.front() + "` failed: " + last};
}

}  // namespace foreshard
