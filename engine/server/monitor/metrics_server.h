#pragma once
// MetricsServer answers GET /metrics with the page that it was given last; it knows no engine, so
// no client can make work for one. One thread serves all clients and waits for none, and the oldest
// connection makes room for a new one, so silent clients cannot keep a scrape out.
#include "engine/common/base/result.h"
#include "engine/server/http/http_daemon.h"

#include <atomic>
#include <chrono>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace foreshard {

class MetricsServer {
public:
    // `address`: "127.0.0.1:9464", "[::1]:9464", "localhost:9464"; empty: no server, null.
    // kInvalid: it is none of this machine; kBusy: the port is taken.
    static Result<std::unique_ptr<MetricsServer>> listen(const std::string& address);

    // Any thread. Until the first page the answer is 503.
    void publish(const std::string& page);
    // Any thread. /readyz succeeds for a few seconds after each call; /healthz always does.
    void leaderHeard() { leaderHeard_ = std::chrono::steady_clock::now(); }
    // Any thread. True in those seconds.
    bool knowsLeader() const;
    // Any thread. /readyz fails with this sentence unless it is empty.
    void setNotReady(std::string why);

private:
    struct Answer {
        unsigned status = MHD_HTTP_OK;
        std::string body;
    };

    Status open(const UniqueFd& listener);
    void trackConnection(int socket, bool isNew);
    Answer answerTo(std::string_view method, std::string_view path);

    std::deque<int> sockets_;  // of the daemon's thread; oldest first
    std::mutex mutex_;         // guards the next two
    std::string notReady_;
    Answer page_{MHD_HTTP_SERVICE_UNAVAILABLE, "The engine is starting.\n"};
    std::atomic<std::chrono::steady_clock::time_point> leaderHeard_{};
    HttpDaemonHandle daemon_{nullptr, MHD_stop_daemon};  // last, so that it stops first
};

}  // namespace foreshard
