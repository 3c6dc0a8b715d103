#pragma once
// A child in its own process group, with an empty signal mask and its output in a log file. Its
// standard input is a pipe, which closes when this process exits or restarts in place.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/env/real/unique_fd.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

class ChildProcess {
public:
    // `variables`: NAME=VALUE, added to the environment. The log file is replaced.
    static Result<std::unique_ptr<ChildProcess>> start(std::vector<std::string> arguments,
                                                       std::vector<std::string> variables,
                                                       const std::string& log);
    // In a session of its own and with `input` instead of the pipe, so that it can outlive this
    // process and its terminal.
    static Result<std::unique_ptr<ChildProcess>> startSession(std::vector<std::string> arguments,
                                                              const UniqueFd& input,
                                                              const std::string& log);
    // With `input` instead of the pipe, and its output in memory, so that it needs no disk.
    static Result<std::unique_ptr<ChildProcess>> startWithInput(std::vector<std::string> arguments,
                                                                std::vector<std::string> variables,
                                                                BytesView input);
    ChildProcess(pid_t process, UniqueFd input, UniqueFd log);
    // Kills the process group, unless the child has exited or was released.
    ~ChildProcess();

    pid_t id() const { return process_; }
    void release() { released_ = true; }
    void closeInput() { input_ = UniqueFd(); }
    void terminate() const;
    // True once the child has exited.
    bool wait(Nanos timeout);
    bool succeeded() const { return status_ == 0; }
    // "exited with code 3 (the last line of its log)". REQUIRES: wait() returned true.
    std::string exitText() const;

private:
    pid_t process_;
    UniqueFd input_;
    UniqueFd log_;
    std::optional<int> status_;
    bool released_ = false;
};

// Escaped and shortened; empty if the file is unreadable.
std::string lastLineOfLog(const std::string& path);

}  // namespace foreshard
