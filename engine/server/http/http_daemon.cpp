#include "engine/server/http/http_daemon.h"

#include "engine/common/env/real/helper_thread.h"

#include <fcntl.h>

namespace foreshard {

HttpDaemonHandle startHttpDaemon(const UniqueFd& socket, HttpDaemonOptions options)
{
    FS_CHECK(socket.valid() && options.onRequest != nullptr && options.connectionsMax > 0);
    constexpr unsigned kSilenceSeconds = 10;
    HttpDaemonHandle daemon(nullptr, MHD_stop_daemon);
    // The daemon closes this descriptor. Without one, it would listen on all interfaces.
    const int listener = ::fcntl(socket.get(), F_DUPFD_CLOEXEC, 0);
    if (listener < 0) return daemon;
    options.items.insert(options.items.end(),
                         {{MHD_OPTION_LISTEN_SOCKET, listener, nullptr},
                          {MHD_OPTION_CONNECTION_LIMIT, options.connectionsMax, nullptr},
                          {MHD_OPTION_CONNECTION_TIMEOUT, kSilenceSeconds, nullptr},
                          {MHD_OPTION_END, 0, nullptr}});
    // The daemon's threads inherit this thread's signal mask, so they take no signals.
    startHelperThread("fs-http", [&] {
        daemon.reset(MHD_start_daemon(
            options.flags | MHD_USE_POLL_INTERNAL_THREAD | MHD_USE_ITC, 0, nullptr, nullptr,
            options.onRequest, options.context, MHD_OPTION_NOTIFY_COMPLETED, options.onRequestEnd,
            options.context, MHD_OPTION_NOTIFY_CONNECTION, options.onConnection, options.context,
            MHD_OPTION_ARRAY, options.items.data(), MHD_OPTION_END));
    }).join();
    return daemon;
}

MHD_Result queueHttpResponse(MHD_Connection* connection, unsigned status, std::string body,
                             const HttpHeaders& headers)
{
    const std::unique_ptr<MHD_Response, void (*)(MHD_Response*)> response(
        MHD_create_response_from_buffer(body.size(), body.data(), MHD_RESPMEM_MUST_COPY),
        MHD_destroy_response);
    if (!response) return MHD_NO;
    for (const auto& [name, value] : headers)
        MHD_add_response_header(response.get(), name, value);
    return MHD_queue_response(connection, status, response.get());
}

}  // namespace foreshard
