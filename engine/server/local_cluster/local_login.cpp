#include "engine/server/local_cluster/local_login.h"

#include "engine/common/base/hex.h"
#include "engine/common/env/real/files/private_file.h"
#include "engine/common/env/zmq/key_folder.h"

#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <fstream>

namespace foreshard {
namespace {

// Each begins a comment in the operators file.
constexpr std::string_view kAddressLine = "# address: ";
constexpr std::string_view kHttpAddressLine = "# http: ";
constexpr std::size_t kPasswordBytes = 16;

// ReservedPort knows only 127.0.0.1.
bool isOnOtherLoopbackHost(const std::string& address)
{
    return address.starts_with("[::1]:")
           || (address.starts_with("127.") && !address.starts_with("127.0.0.1:"));
}

}  // namespace

std::optional<LocalLogin> LocalLogin::read(const LocalFolder& folder)
{
    std::ifstream file(operatorsFile(folder));
    LocalLogin login;
    const std::string user = std::string(kUser) + ':';
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with(kAddressLine)) login.address = line.substr(kAddressLine.size());
        if (line.starts_with(kHttpAddressLine))
            login.httpAddress = line.substr(kHttpAddressLine.size());
        if (line.starts_with(user)) login.password = line.substr(user.size());
    }
    if (login.address.empty()) return std::nullopt;
    return login;
}

Result<LocalLogin> LocalLogin::prepare(const LocalFolder& folder, const std::string& address)
{
    std::optional<LocalLogin> stored = read(folder);
    LocalLogin login = stored ? std::move(*stored) : LocalLogin();
    if (!address.empty()) {
        login.address = address;
    } else if (!isOnOtherLoopbackHost(login.address)) {
        const std::string digits = login.port();
        std::uint16_t wanted = 0;
        std::from_chars(digits.data(), digits.data() + digits.size(), wanted);
        Result<ReservedPort> port = ReservedPort::reserve(wanted);
        if (!port.ok()) port = ReservedPort::reserve();
        if (!port.ok()) return port.error();
        login.address = port->address;
        login.holder = std::move(port->holder);
    }
    FS_TRY_STATUS(login.store(folder));
    return login;
}

std::string LocalLogin::addressOfMachine(const std::string& first, std::uint32_t index)
{
    FS_CHECK(index < LocalLayout::kMostMachines);
    const std::size_t colon = first.rfind(':');
    if (index == 0 || colon == std::string::npos) return first;
    std::array<std::uint8_t, 4> bytes{};
    if (::inet_pton(AF_INET, first.substr(0, colon).c_str(), bytes.data()) != 1 || bytes[0] != 127)
        bytes = {127, 0, 0, 1};
    return "127." + std::to_string((bytes[1] + index) % 256) + '.' + std::to_string(bytes[2]) + '.'
           + std::to_string(bytes[3]) + first.substr(colon);
}

Status LocalLogin::store(const LocalFolder& folder)
{
    FS_CHECK(!address.empty());
    std::string logins;
    std::ifstream file(operatorsFile(folder));
    for (std::string line; std::getline(file, line);)
        if (!line.starts_with(kAddressLine) && !line.starts_with(kHttpAddressLine))
            logins += line + '\n';
    if (logins.empty()) {
        password = toHex(newCurvePair().secret.substr(0, kPasswordBytes));
        logins = std::string(kUser) + ':' + password + '\n';
    }
    std::string addresses = std::string(kAddressLine) + address + '\n';
    if (!httpAddress.empty()) addresses += std::string(kHttpAddressLine) + httpAddress + '\n';
    FS_TRY_STATUS(writePrivate(operatorsFile(folder), addresses + logins));
    return writePrivate(passwordFile(folder),
                        "*:" + port() + ":*:" + kUser + ':' + password + '\n');
}

std::string LocalLogin::hosts(std::uint32_t machines) const
{
    std::string names;
    for (std::uint32_t index = 0; index < machines; ++index) {
        const std::string own = addressOfMachine(address, index);
        names.append(index == 0 ? "" : ",").append(own, 0, own.rfind(':'));
    }
    std::erase_if(names, [](char c) { return c == '[' || c == ']'; });
    return names;
}

}  // namespace foreshard
