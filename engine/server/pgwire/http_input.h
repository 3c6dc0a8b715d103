#pragma once
// The server of --http-listen, which stores the rows of POST /tables/NAME. It has the logins and
// limits of --pg-listen.
#include "engine/common/env/real/unique_fd.h"
#include "engine/server/pgwire/change_session.h"
#include "engine/server/pgwire/login.h"
#include "engine/server/pgwire/server.h"

namespace foreshard::pg {

class HttpInput {
public:
    // The references outlive the server.
    struct Options {
        const ServerOptions& limits;  // with a certificate, the server uses HTTPS
        const Users& users;
        QueryMemory& memory;
        std::function<void(const std::string& origin, const std::string& user, const char* cause)>
            logFailedLogin;
    };

    // Requests are refused until start().
    static Result<std::unique_ptr<HttpInput>> listen(UniqueFd socket, Options options);
    virtual ~HttpInput() = default;

    // Both outlive the server.
    virtual void start(CatalogAccess& catalog, ViewStore& deployed) = 0;
};

}  // namespace foreshard::pg
