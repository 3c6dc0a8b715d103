#pragma once
// Starts the services of one command and watches them while it waits. Knows nothing of clusters.
#include "engine/server/provision/child_process.h"
#include "engine/server/services/local_service.h"

namespace foreshard {

class Launcher {
public:
    explicit Launcher(LocalControls controls);
    Launcher(const Launcher&) = delete;
    Launcher& operator=(const Launcher&) = delete;
    // Stops what it has started, unless detach() was called.
    ~Launcher();

    // `foreshard serve` locks its file itself.
    Status startMachine(const LocalService& service, std::vector<std::string> arguments);
    // Another program inherits the locked file as its standard input.
    Status startBroker(const LocalService& service, std::vector<std::string> arguments);

    // Repeats `attempt` while it returns kTimeout. Fails when a started service exits, when a stop
    // is asked, and after the timeout, which covers all calls together.
    Status await(const std::function<Status()>& attempt);
    // The kTimeout of an attempt, with the end of the service's log.
    static Error waitingFor(const LocalService& service, const std::string& what);

    void detach();

private:
    struct Started {
        LocalService service;
        std::unique_ptr<ChildProcess> process;
    };
    static Result<Started> spawn(const LocalService& service, std::vector<std::string> arguments,
                                 const UniqueFd& input);
    static Status checkRunning(const std::vector<Started>& group);
    static void stopGroup(std::vector<Started>& group);

    LocalControls controls_;
    std::chrono::steady_clock::time_point deadline_;
    std::vector<Started> brokers_;
    std::vector<Started> machines_;
};

}  // namespace foreshard
