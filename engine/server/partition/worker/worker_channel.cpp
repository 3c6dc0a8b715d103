#include "engine/server/partition/worker/worker_channel.h"

#include <cerrno>
#include <sys/socket.h>

namespace foreshard {
namespace {

// A packet is one byte of flags, then a piece of: kind, label, a zero byte, body.
constexpr std::size_t kPieceBytes = 32U << 10U;
constexpr int kFirstPiece = 1;
constexpr int kLastPiece = 2;

}  // namespace

void WorkerOutbox::send(WorkerMessage message)
{
    const std::size_t bytes = sizeof message + message.body.size();
    if (waitingBytes_ > kWaitingBytesMax) return;
    waitingBytes_ += bytes;
    strand_.post([this, bytes, message = std::move(message)] {
        sendNow(message);
        waitingBytes_ -= bytes;
    });
}

void WorkerOutbox::sendNow(const WorkerMessage& message)
{
    const Bytes whole = static_cast<char>(message.kind) + message.label + '\0' + message.body;
    const std::lock_guard lock(sending_);
    for (std::size_t at = 0; at < whole.size(); at += kPieceBytes) {
        const int flags =
            (at == 0 ? kFirstPiece : 0) | (at + kPieceBytes >= whole.size() ? kLastPiece : 0);
        const Bytes packet = static_cast<char>(flags) + whole.substr(at, kPieceBytes);
        while (::send(socket_, packet.data(), packet.size(), MSG_NOSIGNAL) < 0)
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
