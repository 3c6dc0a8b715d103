#include "app/cli/ctl/silence_advice.h"

#include "engine/common/env/zmq/endpoint_probe.h"
#include "engine/common/model/endpoint_list.h"

#include <future>

namespace foreshard {
namespace {

const char* wordsOf(Listener listener)
{
    switch (listener) {
        case Listener::kSilent:
            return " is frozen or busy";
        case Listener::kPeer:
            return " accepts connections but does not respond";
        case Listener::kOther:
            return " closes the connection";
        case Listener::kNobody:
            break;
    }
    return " is unreachable";
}

Error silenceOfAll(const std::vector<std::string>& endpoints)
{
    std::vector<std::future<Listener>> listeners;
    listeners.reserve(endpoints.size());
    for (const std::string& endpoint : endpoints)
        listeners.push_back(std::async(listenerAt, endpoint));
    std::string seen;
    for (std::size_t i = 0; i < endpoints.size(); ++i)
        seen.append(i == 0 ? "" : ", ").append(endpoints[i]).append(wordsOf(listeners[i].get()));
    return {Errc::kUnavailable,
            "connect to the cluster: no member responds (" + seen
                + "): there is no quorum, or a key is not allowed on one side: restart the "
                  "members and check their logs"};
}

}  // namespace

// A stopped program still has its socket: the system accepts connections for it.
Error silenceAt(const std::string& endpoint)
{
    if (const auto endpoints = endpointsOf(endpoint); endpoints.size() > 1)
        return silenceOfAll(endpoints);
    const std::string asked = "connect to " + endpoint + ": ";
    switch (listenerAt(endpoint)) {
        case Listener::kSilent:
            return {Errc::kUnavailable,
                    asked + "the engine at " + endpoint
                        + " is not responding: it is frozen or busy: check whether its process "
                          "is stopped (state T in `ps`; resume it with `kill -CONT PID`), and try "
                          "again"};
        case Listener::kPeer:
            if (endpoint.starts_with("tcp:"))
                return {Errc::kUnavailable,
                        asked + "the listener does not respond: a key is not allowed on one "
                                "side, or the engine is busy: check the engine's log, and "
                                "`foreshard keys list` on both sides"};
            return {Errc::kUnavailable,
                    asked + "the listener does not respond: it is a sink, a predictor, or an "
                            "engine that is busy or has no quorum: check which program it is, or "
                            "restart the control log's "
                            "members"};
        case Listener::kOther:
            return {Errc::kUnavailable,
                    asked + "the listener closed the connection: it is not foreshard, or the "
                            "engine is at its connection limit: use the endpoint of `run "
                            "--listen`, or close a console and "
                            "try again"};
        case Listener::kNobody:
            break;
    }
    return {Errc::kUnavailable,
            asked + "no reply within 5 s: no engine is listening there: start one with "
                    "`foreshard run --listen "
                + endpoint + "`"};
}

}  // namespace foreshard
