#include "engine/server/local_cluster/local_broker.h"

#include <filesystem>
#include <sys/stat.h>

namespace foreshard {

Result<NewLocalBroker> NewLocalBroker::reserve()
{
    FS_TRY(ReservedPort reserved, ReservedPort::reserve());
    return NewLocalBroker{std::move(reserved), NatsLogin::random()};
}

std::string NewLocalBroker::replicaUri() const { return login.uriAt(port.address); }

std::string NewLocalBroker::configText() const
{
    return "listen: \"" + port.address + "\"\n" + login.configText();
}

Status startLocalBroker(const LocalFolder& folder, const std::string& program, Launcher& launcher)
{
    const NatsServerFiles files{folder.brokerService(), folder.brokerConfig(),
                                folder.brokerStore()};
    FS_TRY(const std::optional<pid_t> running, files.service.runningProcess());
    std::error_code error;
    if (running || !std::filesystem::exists(files.config, error)) return {};
    FS_TRY(const std::string found, findNatsServer(program));
    // The broker's files have the rows of pushed tables, and it inherits this mask.
    const mode_t mask = ::umask(S_IRWXG | S_IRWXO);
    Status started = startNatsServer(files, {found}, launcher);
    ::umask(mask);
    return started;
}

}  // namespace foreshard
