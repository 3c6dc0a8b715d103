#pragma once
// A cage is a process that answers questions, one at a time, and can do nothing else: it has no
// files, no network and no other process, and only so much memory. What runs there may be anybody's
// program: at worst it gives no answer, or a wrong one. Both ends speak over one socket: a length
// of eight bytes, then so many bytes.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"
#include "engine/common/env/real/unique_fd.h"

#include <cstdint>
#include <functional>
#include <string>
#include <sys/types.h>
#include <utility>
#include <vector>

namespace foreshard {

class Cage {
public:
    static constexpr std::uint64_t kBytesMax = 256U << 20U;  // of a question or an answer

    // `command`: a program with its arguments, which calls serveCaged(). The first question starts
    // it. Use a cage from one thread at a time.
    explicit Cage(std::vector<std::string> command) : command_(std::move(command)) {}
    ~Cage() { end(); }
    Cage(const Cage&) = delete;
    Cage& operator=(const Cage&) = delete;

    // kUnavailable when there is no answer within `patience`. The process is over then, with all it
    // had been told, and the next question starts another one.
    Result<Bytes> ask(BytesView question, Nanos patience);

private:
    Status start();
    void end();

    std::vector<std::string> command_;
    UniqueFd socket_;
    pid_t process_ = -1;
};

// In the process of the cage: gives up all rights, answers until nobody can ask any more, and gives
// the exit code. Whatever `answer` needs from files must be loaded before.
int serveCaged(const std::function<Bytes(BytesView question)>& answer);

}  // namespace foreshard
