#pragma once
// The server of --http-listen, which stores the rows of POST /tables/NAME. It has the logins and
// limits of --pg-listen.
#include "engine/server/pgwire/change_session.h"
#include "engine/server/pgwire/login.h"
#include "engine/server/pgwire/server.h"
#include "engine/server/pgwire/socket_channel.h"

namespace foreshard::pg {

class HttpInput {
public:
    // The references outlive the server.
    struct Options {
        std::string address;  // numeric
        TlsContext tls;       // null: plain HTTP
        const ServerOptions& limits;
        const Users& users;
        QueryMemory& memory;
        std::function<void(const std::string& origin, const std::string& user, const char* cause)>
            logFailedLogin;
    };

    // Requests are refused until start(). kBusy: the port is taken.
    static Result<std::unique_ptr<HttpInput>> listen(Options options);
    virtual ~HttpInput() = default;

    // Both outlive the server.
    virtual void start(CatalogAccess& catalog, ViewStore& deployed) = 0;
};

}  // namespace foreshard::pg
