#include "app/partition/worker_channel.h"

#include <cerrno>
#include <sys/socket.h>

namespace foreshard {
namespace {

// A packet is one byte of flags, then a piece of: kind, label, a zero byte, body.
constexpr std::size_t kPieceBytes = 32U << 10U;
constexpr int kFirstPiece = 1;
constexpr int kLastPiece = 2;

}  // namespace

void sendWorkerMessage(int socket, const WorkerMessage& message, bool wait)
{
    const Bytes whole = static_cast<char>(message.kind) + message.label + '\0' + message.body;
    const int how = MSG_NOSIGNAL | (wait ? 0 : MSG_DONTWAIT);
    for (std::size_t at = 0; at < whole.size(); at += kPieceBytes) {
        const int flags =
            (at == 0 ? kFirstPiece : 0) | (at + kPieceBytes >= whole.size() ? kLastPiece : 0);
        const Bytes packet = static_cast<char>(flags) + whole.substr(at, kPieceBytes);
        while (::send(socket, packet.data(), packet.size(), how) < 0)
            if (errno != EINTR) return;
    }
}

std::optional<WorkerMessage> receiveWorkerMessage(int socket)
{
    Bytes packet(1 + kPieceBytes, '\0');
    for (Bytes whole;;) {
        const ssize_t size = ::recv(socket, packet.data(), packet.size(), 0);
        // After a reset, the last packets of the other side can still be read.
        if (size < 0 && (errno == EINTR || errno == ECONNRESET)) continue;
        if (size <= 0) return std::nullopt;
        if ((packet[0] & kFirstPiece) != 0)
            whole.clear();
        else if (whole.empty())
            continue;
        whole.append(packet, 1, static_cast<std::size_t>(size) - 1);
        if ((packet[0] & kLastPiece) == 0) continue;
        const std::size_t end = whole.find('\0', 1);
        if (end == Bytes::npos) return std::nullopt;
        return WorkerMessage{static_cast<WorkerMessage::Kind>(whole[0]), whole.substr(1, end - 1),
                             whole.substr(end + 1)};
    }
}

}  // namespace foreshard
