#include "engine/server/services/nats_server.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/environment.h"
#include "engine/common/env/real/posix_io.h"
#include "engine/common/env/zmq/key_folder.h"
#include "engine/server/services/launcher.h"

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

NatsLogin NatsLogin::random() { return {toHex(newCurvePair().secret)}; }

std::string NatsLogin::uriAt(const std::string& address) const
{
    return "jetstream:nats://foreshard:" + password + '@' + address;
}

std::string NatsLogin::configText() const
{
    return "authorization { user: foreshard, password: \"" + password + "\" }\n";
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
        .withAdvice("install the package nats-server, or name a broker with --replica");
}

Status startNatsServer(const NatsServerFiles& files, std::vector<std::string> command,
                       Launcher& launcher)
{
    FS_CHECK(!command.empty());
    // The server writes a file here once it listens. An open port could belong to another program.
    const std::string ports = files.store + "/ports";
    std::error_code error;
    std::filesystem::remove_all(ports, error);
    if (!error) std::filesystem::create_directories(ports, error);
    if (error) return posixError(error.value(), "create folder", ports);
    command.insert(command.end(), {"--config", files.config, "--jetstream", "--store_dir",
                                   files.store, "--ports_file_dir", ports});
    FS_TRY_STATUS(launcher.startBroker(files.service, std::move(command)));
    return launcher.await([&]() -> Status {
        if (!std::filesystem::is_empty(ports, error) && !error) return {};
        return Launcher::waitingFor(files.service, "nats-server is not listening");
    });
}

}  // namespace foreshard
