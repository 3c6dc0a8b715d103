#include "engine/common/env/zmq/last_words.h"

#include "engine/common/env/real/environment.h"

#include <zmq.hpp>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <initializer_list>
#include <new>
#include <system_error>
#include <unistd.h>

namespace foreshard {
namespace {

const char* programName = "foreshard";  // set once, before other threads run

// Asks for no memory: there may be none.
[[noreturn]] void endWith(std::initializer_list<const char*> words)
{
    for (const char* word : words) {
        // Nothing can be done about a standard error that is gone.
        [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, word, std::strlen(word));
    }
    ::_exit(failureExitCode());
}

[[noreturn]] void endForError(int code, const char* what)
{
    if (code != ENOMEM && code != EAGAIN) {
        endWith({programName, ": the system refused a resource: ", what,
                 ": a process limit was reached (see `ulimit -a`): raise it and restart\n"});
    }
    endWith({programName, ": start a thread: ", what,
             ": out of memory, address space or threads: a process limit (ulimit -v, ulimit -u) or "
             "the machine's memory is exhausted: raise it and run the same command again\n"});
}

void onTerminate()
{
    const std::exception_ptr thrown = std::current_exception();
    try {
        if (thrown) std::rethrow_exception(thrown);
    } catch (const std::bad_alloc&) {
        endWith({programName,
                 ": out of memory or address space: the process limit (ulimit -v) or the machine's "
                 "memory is exhausted: raise it and run the same command again\n"});
    } catch (const std::system_error& error) {
        endForError(error.code().value(), error.what());
    } catch (const zmq::error_t& error) {
        endForError(error.num(), error.what());
    } catch (const std::exception& error) {
        const char* what = error.what();
        for (const char* word : {programName, ": bug: uncaught exception: ", what, "\n"})
            [[maybe_unused]] const ssize_t written =
                ::write(STDERR_FILENO, word, std::strlen(word));
    } catch (...) {
    }
    std::abort();
}

}  // namespace

void installLastWords(const char* program)
{
    programName = program;
    std::set_terminate(onTerminate);
}

}  // namespace foreshard
