#pragma once
// Keeps the signals that close the console away from this thread, and from threads that it starts
// meanwhile. ZeroMQ fails a bind or connect that a signal interrupts.
#include <csignal>
#include <initializer_list>

namespace foreshard {

class QuitSignalsBlocked {
public:
    QuitSignalsBlocked()
    {
        sigset_t blocked;
        sigemptyset(&blocked);
        for (const int signal : {SIGINT, SIGTERM, SIGHUP})
            sigaddset(&blocked, signal);
        pthread_sigmask(SIG_BLOCK, &blocked, &before_);
    }
    ~QuitSignalsBlocked() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
    QuitSignalsBlocked(const QuitSignalsBlocked&) = delete;
    QuitSignalsBlocked& operator=(const QuitSignalsBlocked&) = delete;

private:
    sigset_t before_{};
};

}  // namespace foreshard
