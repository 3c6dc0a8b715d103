#pragma once
// Loopback ports for the servers that a test starts.
#include "engine/common/base/check.h"

#include <arpa/inet.h>
#include <cstdint>
#include <sys/socket.h>

namespace foreshard::test {

// The port stays bound until the test program exits, so the kernel assigns it to no other test,
// even while its server restarts. A server that sets SO_REUSEADDR can listen on it.
inline std::uint16_t reservePort()
{
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    FS_CHECK(fd >= 0);
    const int on = 1;
    sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t length = sizeof address;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    FS_CHECK(::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0);
    FS_CHECK(::bind(fd, generic, length) == 0);
    FS_CHECK(::getsockname(fd, generic, &length) == 0);
    return ntohs(address.sin_port);
}

}  // namespace foreshard::test
