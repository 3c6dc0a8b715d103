#pragma once
// MetricsServer answers GET /metrics with the page that it was given last; it knows no engine, so
// no client can make work for one. One thread of its own serves all clients and waits for none:
// each has ten seconds for one request, and the oldest makes room for a new one. (The server of
// prometheus-cpp gives every connection a thread, so a few silent ones keep all scrapes out.)
#include "engine/common/base/result.h"
#include "engine/common/base/shared_bytes.h"
#include "engine/common/env/real/unique_fd.h"

#include <atomic>
#include <chrono>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

namespace foreshard {

class MetricsServer {
public:
    // `address`: "127.0.0.1:9464", "[::1]:9464", "localhost:9464"; empty: no server, null.
    // kInvalid: it is none of this machine; kBusy: the port is taken.
    static Result<std::unique_ptr<MetricsServer>> listen(const std::string& address);
    MetricsServer(UniqueFd listener, UniqueFd wake);
    ~MetricsServer();
    MetricsServer(const MetricsServer&) = delete;
    MetricsServer& operator=(const MetricsServer&) = delete;

    // Any thread. Until the first page the answer is 503.
    void publish(const std::string& page);
    // Any thread. The answer is 503 again.
    void withdraw();
    // Any thread. /readyz succeeds for a few seconds after each call; /healthz always does.
    void leaderHeard() { leaderHeard_ = std::chrono::steady_clock::now(); }
    // Any thread. /readyz fails with this sentence unless it is empty.
    void setNotReady(std::string why);

private:
    struct Client {
        UniqueFd socket;
        std::chrono::steady_clock::time_point deadline;
        Bytes request = {};
        SharedBytes answer = {};  // empty until the request is whole
        BytesView unsent = {};    // of the answer
    };

    void run();
    // False: no descriptor is free.
    bool accept();
    // Goes on as far as it can without waiting. False: the connection is over.
    bool serve(Client& client);
    SharedBytes answerTo(BytesView request);

    UniqueFd listener_;
    UniqueFd wake_;               // ends the thread
    std::deque<Client> clients_;  // of the thread; oldest first
    std::mutex mutex_;            // guards the next two
    std::string notReady_;
    SharedBytes page_;            // as a whole answer
    std::atomic<std::chrono::steady_clock::time_point> leaderHeard_{};
    std::thread thread_;
};

}  // namespace foreshard
