#pragma once
// The simple and extended query protocols of one connection, after its login.
#include "app/pgwire/cursor.h"
#include "app/pgwire/settings.h"
#include "app/pgwire/wire.h"

namespace foreshard::pg {

struct SessionContext {
    Channel& channel;
    Wire& wire;
    ViewStore& store;
    QueryMemory& memory;
    std::atomic<bool>& isCancelled;  // another thread sets it
    Nanos timeout;                   // of a statement
};

// Blocks until the client leaves. An error ends the connection.
Status runSession(const SessionContext& context, const Settings& settings);

const char* sqlStateOf(const Error& error);

}  // namespace foreshard::pg
