#include "engine/server/pgwire/wire.h"

#include "engine/common/model/plain_text.h"

namespace foreshard::pg {

BytesView BodyReader::bytes(std::size_t size)
{
    ok_ = ok_ && size <= rest_.size();
    const BytesView taken = rest_.substr(0, ok_ ? size : 0);
    rest_.remove_prefix(taken.size());
    return taken;
}

std::int64_t BodyReader::number(std::size_t size)
{
    const BytesView taken = bytes(size);
    std::uint64_t bits = !taken.empty() && (taken[0] & 0x80) != 0 ? UINT64_MAX : 0;
    for (const char byte : taken)
        bits = bits << 8U | static_cast<std::uint8_t>(byte);
    return static_cast<std::int64_t>(bits);
}

std::string BodyReader::text()
{
    std::string taken(bytes(rest_.find('\0')));
    bytes(1);
    return taken;
}

std::optional<BytesView> BodyReader::value()
{
    const std::int64_t size = number(4);
    if (size == -1) return std::nullopt;
    return bytes(static_cast<std::size_t>(size));
}

Status BodyReader::finish() const
{
    if (ok_ && rest_.empty()) return {};
    return protocolError("a message or value does not match its length");
}

Error protocolError(const std::string& what)
{
    return Error{Errc::kCorrupt, what}.withAdvice("use a client for PostgreSQL's protocol 3.0");
}

Status Wire::fill(std::size_t bytes)
{
    while (in_.size() - used_ < bytes) {
        in_.erase(0, std::exchange(used_, 0));
        FS_TRY_STATUS(flush());
        FS_TRY_STATUS(channel_.read(in_));
    }
    return flush(kBufferBytes);
}

Result<Wire::Packet> Wire::receive(std::size_t bytesMax, bool hasType)
{
    const std::size_t typeBytes = hasType ? 1 : 0;
    FS_TRY_STATUS(fill(typeBytes + 4));
    BodyReader head(BytesView(in_).substr(used_));
    const auto type = static_cast<char>(head.number(typeBytes));
    const auto size = static_cast<std::uint32_t>(head.number(4));
    if (size < 4) return protocolError("a message has an invalid length");
    if (size > bytesMax)
        return Error{Errc::kCorrupt, "a message has more than " + std::to_string(bytesMax)
                                         + " bytes: send a shorter one"};
    FS_TRY_STATUS(fill(typeBytes + size));
    used_ += typeBytes + size;
    return Packet{type, BytesView(in_).substr(used_ - (size - 4), size - 4)};
}

Result<char> Wire::nextType()
{
    FS_TRY_STATUS(fill(1));
    return in_[used_];
}

Status Wire::negotiate(bool usesTls)
{
    // Such bytes would later pass for encrypted ones.
    if (used_ < in_.size()) return protocolError("data follows the request for encryption");
    FS_TRY_STATUS(channel_.write(usesTls ? "S" : "N"));
    return usesTls ? channel_.startTls() : Status{};
}

void Wire::send(char type, BytesView body)
{
    out_ += type;
    putNumber(out_, 4, body.size() + 4);
    out_ += body;
}

void Wire::sendError(const char* severity, const std::string& state, const Error& error,
                     std::size_t position, const ClientEncoding& encoding)
{
    Bytes body = 'S' + terminated(severity) + 'V' + terminated(severity) + 'C' + terminated(state)
                 + 'M'
                 + terminated(encoding.encodedLossily(printable(error.withoutPosition().message)));
    if (position > 0) body += 'P' + terminated(std::to_string(position));
    send(BytesView(severity) == "NOTICE" ? 'N' : 'E', body + '\0');
}

Status Wire::flush(std::size_t fromBytes)
{
    if (out_.size() < fromBytes) return {};
    Status written = channel_.write(out_);
    out_.clear();
    return written;
}

}  // namespace foreshard::pg
