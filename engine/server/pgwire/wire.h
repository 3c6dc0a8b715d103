#pragma once
// The framing of PostgreSQL's protocol 3.0, on any stream of bytes. Calls block.
#include "engine/server/pgwire/client_encoding.h"

namespace foreshard::pg {

// All errors are kIo, and end the connection.
class Channel {
public:
    virtual ~Channel() = default;
    // Appends at least one byte.
    virtual Status read(Bytes& to) = 0;
    virtual Status write(BytesView bytes) = 0;
    virtual Status checkOpen() = 0;
    virtual Status startTls() = 0;
};

// Big endian.
template <class Number>
void putNumber(Bytes& out, std::size_t bytes, Number value)
{
    while (bytes-- > 0)
        out += static_cast<char>(static_cast<std::uint64_t>(value) >> (8 * bytes));
}
inline Bytes terminated(BytesView text) { return Bytes(text.substr(0, text.find('\0'))) + '\0'; }

// After the first shortage, every result is empty and ok() is false.
class BodyReader {
public:
    explicit BodyReader(BytesView body) : rest_(body) {}

    BytesView bytes(std::size_t size);
    std::int64_t number(std::size_t size);  // signed
    std::size_t count() { return static_cast<std::uint16_t>(number(2)); }
    std::string text();
    // A length and bytes; nothing for NULL.
    std::optional<BytesView> value();
    BytesView rest() { return bytes(rest_.size()); }
    bool ok() const { return ok_; }
    // kCorrupt unless exactly the whole body was read.
    Status finish() const;

private:
    BytesView rest_;
    bool ok_ = true;
};

Error protocolError(const std::string& what);

class Wire {
public:
    struct Packet {
        char type = 0;
        BytesView body = {};  // valid until the next receive()
    };

    explicit Wire(Channel& channel) : channel_(channel) {}

    // Flushes before it waits. A startup packet has no type.
    Result<Packet> receive(std::size_t bytesMax, bool hasType = true);
    // The type of the packet that receive() returns next. Waits like it, and ends the last body.
    Result<char> nextType();
    // Answers a request for encryption.
    Status negotiate(bool usesTls);
    void send(char type, BytesView body = {});
    // `position` counts characters from 1.
    void sendError(const char* severity, const std::string& state, const Error& error,
                   std::size_t position = 0, const ClientEncoding& encoding = {});
    Status flush(std::size_t fromBytes = 1);

    static constexpr std::size_t kBufferBytes = 64U << 10U;

private:
    Status fill(std::size_t bytes);

    Channel& channel_;
    Bytes in_;
    std::size_t used_ = 0;  // of in_
    Bytes out_;
};

}  // namespace foreshard::pg
