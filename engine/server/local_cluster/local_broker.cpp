#include "engine/server/local_cluster/local_broker.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/server/local_cluster/launcher.h"

#include <filesystem>
#include <sstream>

namespace foreshard {
namespace {

bool isExecutable(const std::string& path)
{
    std::error_code unknown;
    return std::filesystem::is_regular_file(path, unknown) && ::access(path.c_str(), X_OK) == 0;
}

}  // namespace

Result<NewLocalBroker> NewLocalBroker::reserve()
{
    FS_TRY(ReservedPort reserved, ReservedPort::reserve());
    return NewLocalBroker{std::move(reserved), toHex(newCurvePair().secret)};
}

std::string NewLocalBroker::replicaUri() const
{
    return "jetstream:nats://foreshard:" + password + '@' + port.address;
}

std::string NewLocalBroker::configText() const
{
    return "listen: \"" + port.address + "\"\nauthorization { user: foreshard, password: \""
           + password + "\" }\n";
}

Result<std::string> findNatsServer(const std::string& given)
{
    std::error_code unknown;
    if (!given.empty()) {
        if (isExecutable(given)) return std::filesystem::absolute(given, unknown).string();
        return Error{Errc::kInvalid, "--nats-server: " + given + " is missing or not executable"}
            .withAdvice("correct the path, or install the package nats-server and omit the flag");
    }
    // Debian installs the program outside the PATH of ordinary users.
    std::istringstream places(std::string(environmentValue("PATH")) + ":/usr/sbin");
    for (std::string place; std::getline(places, place, ':');) {
        std::string program = place + "/nats-server";
        if (place.starts_with('/') && isExecutable(program)) return program;
    }
    return Error{Errc::kInvalid,
                 "the cluster needs a broker: nats-server is neither on the PATH nor in /usr/sbin"}
        .withAdvice("install the package nats-server, or pass --nats-server or --replica");
}

Status startLocalBroker(const LocalFolder& folder, const std::string& program, Launcher& launcher)
{
    const LocalService service = folder.brokerService();
    FS_TRY(const std::optional<pid_t> running, service.runningProcess());
    std::error_code error;
    if (running || !std::filesystem::exists(folder.brokerConfig(), error)) return {};
    FS_TRY(const std::string found, findNatsServer(program));
    // The server writes a file here once it listens. An open port could belong to another program.
    const std::string ports = folder.brokerStore() + "/ports";
    std::filesystem::remove_all(ports, error);
    if (!error) std::filesystem::create_directories(ports, error);
    if (error) return posixError(error.value(), "create folder", ports);
    FS_TRY_STATUS(launcher.startBroker(
        service, {found, "--config", folder.brokerConfig(), "--jetstream", "--store_dir",
                  folder.brokerStore(), "--ports_file_dir", ports}));
    return launcher.await([&]() -> Status {
        if (!std::filesystem::is_empty(ports, error) && !error) return {};
        return Launcher::waitingFor(service, "nats-server is not listening");
    });
}

}  // namespace foreshard
