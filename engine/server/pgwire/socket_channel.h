#pragma once
// A Channel on a blocking socket, with TLS by OpenSSL.
#include "engine/server/pgwire/wire.h"

#include <memory>

struct ssl_ctx_st;  // NOLINT(readability-identifier-naming)

namespace foreshard::pg {

using TlsContext = std::shared_ptr<ssl_ctx_st>;

// Both are PEM files. kInvalid.
Result<TlsContext> loadTls(const std::string& certificate, const std::string& key);
// Borrows the socket. The calling thread must block SIGPIPE.
std::unique_ptr<Channel> socketChannel(int socket, TlsContext tls);

}  // namespace foreshard::pg
