#include "engine/server/services/reserved_port.h"

#include "engine/common/env/real/posix_io.h"

#include <cerrno>
#include <netinet/in.h>
#include <sys/socket.h>

namespace foreshard {

Result<ReservedPort> ReservedPort::reserve(std::uint16_t wanted)
{
    UniqueFd holder(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int on = 1;
    sockaddr_in bound{};
    bound.sin_family = AF_INET;
    bound.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    bound.sin_port = htons(wanted);
    auto* const generic = reinterpret_cast<sockaddr*>(&bound);
    socklen_t size = sizeof(bound);
    if (!holder.valid()
        || ::setsockopt(holder.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0
        || ::bind(holder.get(), generic, size) != 0
        || ::getsockname(holder.get(), generic, &size) != 0)
        return posixError(errno, "reserve a port on", "127.0.0.1");
    return ReservedPort{std::move(holder), "127.0.0.1:" + std::to_string(ntohs(bound.sin_port))};
}

}  // namespace foreshard
