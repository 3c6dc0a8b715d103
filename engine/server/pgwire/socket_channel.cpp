#include "engine/server/pgwire/socket_channel.h"

#include <array>
#include <cerrno>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

namespace foreshard::pg {
namespace {

constexpr int kSilentPeerSeconds = 60;

class SocketChannel final : public Channel {
public:
    SocketChannel(int socket, TlsContext tls) : socket_(socket), context_(std::move(tls))
    {
        const int on = 1;
        const timeval patience{kSilentPeerSeconds, 0};
        ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
        ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &kSilentPeerSeconds, sizeof(int));
        ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    }

    Status read(Bytes& to) override
    {
        const ssize_t got = tls_ ? SSL_read(tls_.get(), buffer_.data(), kReadBytes)
                                 : ::recv(socket_, buffer_.data(), buffer_.size(), 0);
        if (got <= 0) return close();
        to.append(buffer_.data(), static_cast<std::size_t>(got));
        return {};
    }

    Status write(BytesView bytes) override
    {
        while (!bytes.empty()) {
            const BytesView some = bytes.substr(0, 2 * Wire::kBufferBytes);
            errno = 0;
            const ssize_t put =
                tls_ ? SSL_write(tls_.get(), some.data(), static_cast<int>(some.size()))
                     : ::send(socket_, some.data(), some.size(), MSG_NOSIGNAL);
            // NOLINTNEXTLINE(clang-analyzer-unix.Errno): send() returns 0 only for no bytes
            if (put <= 0 && errno != EINTR) return close();
            if (put > 0) bytes.remove_prefix(static_cast<std::size_t>(put));
        }
        return {};
    }

    Status checkOpen() override
    {
        pollfd item{socket_, POLLRDHUP, 0};
        return ::poll(&item, 1, 0) > 0 ? close() : Status{};
    }

    Status startTls() override
    {
        ERR_clear_error();
        tls_.reset(SSL_new(context_.get()), SSL_free);
        if (tls_ && SSL_set_fd(tls_.get(), socket_) == 1 && SSL_accept(tls_.get()) == 1) return {};
        return close();
    }

private:
    static constexpr int kReadBytes = 16 << 10;

    Status close() const
    {
        ::shutdown(socket_, SHUT_RDWR);
        return Error{Errc::kIo, "the connection is closed"};
    }

    int socket_;
    TlsContext context_;
    std::shared_ptr<SSL> tls_;
    std::array<char, kReadBytes> buffer_{};
};

}  // namespace

Result<TlsContext> loadTls(const std::string& certificate, const std::string& key)
{
    TlsContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    if (!context || SSL_CTX_use_certificate_chain_file(context.get(), certificate.c_str()) != 1)
        return Error{Errc::kInvalid,
                     "--pg-cert " + certificate + ": cannot read a certificate: pass a PEM file"};
    // OpenSSL would otherwise ask the terminal for a passphrase.
    SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void*) { return 0; });
    const bool isLoaded =
        SSL_CTX_use_PrivateKey_file(context.get(), key.c_str(), SSL_FILETYPE_PEM) == 1;
    if (!isLoaded && ERR_GET_LIB(ERR_peek_last_error()) != ERR_LIB_X509)
        return Error{Errc::kInvalid,
                     "--pg-key " + key
                         + ": cannot read the certificate's key: pass an unencrypted PEM file"};
    if (!isLoaded || SSL_CTX_check_private_key(context.get()) != 1)
        return Error{Errc::kInvalid, "--pg-key " + key + " does not belong to " + certificate}
            .withAdvice("pass the key with which the certificate was requested");
    SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
    SSL_CTX_set_num_tickets(context.get(), 0);
    return context;
}

std::unique_ptr<Channel> socketChannel(int socket, TlsContext tls)
{
    return std::make_unique<SocketChannel>(socket, std::move(tls));
}

}  // namespace foreshard::pg
