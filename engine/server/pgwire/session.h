#pragma once
// The simple and extended query protocols of one connection, after its login.
#include "engine/server/pgwire/change_session.h"
#include "engine/server/pgwire/cursor.h"
#include "engine/server/pgwire/settings.h"
#include "engine/server/pgwire/wire.h"

namespace foreshard::pg {

struct SessionContext {
    Channel& channel;
    Wire& wire;
    ViewStore& store;
    QueryMemory& memory;
    std::atomic<bool>& isCancelled;    // another thread sets it
    Nanos timeout;                     // of a statement
    ChangeSession* changes = nullptr;  // the same object as `store`; null without a catalog
    bool isOperator = false;
    bool isScript = false;  // as in psql, each statement outside BEGIN commits alone
};

// Blocks until the client leaves. An error ends the connection.
Status runSession(const SessionContext& context, const Settings& settings);

const char* sqlStateOf(const Error& error);

}  // namespace foreshard::pg
