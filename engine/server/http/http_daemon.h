#pragma once
// Runs libmicrohttpd on a listening socket, and queues its responses. Knows no path and no login.
#include "engine/common/base/result.h"
#include "engine/common/env/real/unique_fd.h"

#include <memory>
#include <microhttpd.h>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {

struct HttpDaemonOptions {
    unsigned flags = 0;  // such as MHD_USE_TLS. By default, one thread serves all connections
    unsigned connectionsMax = 0;
    void* context = nullptr;  // the first argument of each callback
    MHD_AccessHandlerCallback onRequest = nullptr;
    MHD_RequestCompletedCallback onRequestEnd = nullptr;
    MHD_NotifyConnectionCallback onConnection = nullptr;
    std::vector<MHD_OptionItem> items = {};
};

// Destroying it closes the connections, and waits for the callbacks that are running.
using HttpDaemonHandle = std::unique_ptr<MHD_Daemon, void (*)(MHD_Daemon*)>;

// Listens on a duplicate of `socket`, and closes connections that are silent for ten seconds.
// Null if the library refuses the options or lacks resources.
HttpDaemonHandle startHttpDaemon(const UniqueFd& socket, HttpDaemonOptions options);

using HttpHeaders = std::vector<std::pair<const char*, const char*>>;

MHD_Result queueHttpResponse(MHD_Connection* connection, unsigned status, std::string body,
                             const HttpHeaders& headers);

}  // namespace foreshard
