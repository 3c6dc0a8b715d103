#include "engine/server/local_cluster/local_login.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/zmq/key_folder.h"

#include <charconv>
#include <fstream>

namespace foreshard {
namespace {

// Begins a comment in the operators file.
constexpr std::string_view kAddressLine = "# address: ";
constexpr std::size_t kPasswordBytes = 16;

}  // namespace

std::optional<LocalLogin> LocalLogin::read(const LocalFolder& folder)
{
    std::ifstream file(operatorsFile(folder));
    LocalLogin login;
    const std::string user = std::string(kUser) + ':';
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with(kAddressLine)) login.address = line.substr(kAddressLine.size());
        if (line.starts_with(user)) login.password = line.substr(user.size());
    }
    if (login.address.empty()) return std::nullopt;
    return login;
}

Result<LocalLogin> LocalLogin::prepare(const LocalFolder& folder, const std::string& address)
{
    std::optional<LocalLogin> stored = read(folder);
    LocalLogin login = stored ? std::move(*stored) : LocalLogin();
    const std::string storedLine = std::string(kAddressLine) + login.address + '\n';
    if (address.empty()) {
        const std::string digits = login.port();
        std::uint16_t wanted = 0;
        std::from_chars(digits.data(), digits.data() + digits.size(), wanted);
        Result<ReservedPort> port = ReservedPort::reserve(wanted);
        if (!port.ok()) port = ReservedPort::reserve();
        if (!port.ok()) return port.error();
        login.address = port->address;
        login.holder = std::move(port->holder);
    } else {
        login.address = address;
    }
    // The user may have added logins.
    std::string text;
    std::getline(std::ifstream(operatorsFile(folder)), text, '\0');
    if (const std::size_t at = text.find(storedLine); at != std::string::npos)
        text.erase(at, storedLine.size());
    if (text.empty()) {
        login.password = toHex(newCurvePair().secret.substr(0, kPasswordBytes));
        text = std::string(kUser) + ':' + login.password + '\n';
    }
    FS_TRY_STATUS(writePrivate(operatorsFile(folder),
                               std::string(kAddressLine) + login.address + '\n' + text));
    FS_TRY_STATUS(writePrivate(passwordFile(folder),
                               "*:" + login.port() + ":*:" + kUser + ':' + login.password + '\n'));
    return login;
}

std::string LocalLogin::host() const
{
    std::string name = address.substr(0, address.rfind(':'));
    std::erase_if(name, [](char c) { return c == '[' || c == ']'; });
    return name;
}

}  // namespace foreshard
