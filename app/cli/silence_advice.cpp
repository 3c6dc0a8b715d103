#include "app/cli/silence_advice.h"

#include "engine/env/zmq/endpoint_probe.h"
#include "engine/model/endpoint_list.h"

#include <future>

namespace foreshard {
namespace {

const char* wordsOf(Listener listener)
{
    switch (listener) {
        case Listener::kSilent:
            return " is frozen or busy";
        case Listener::kPeer:
            return " listens and says nothing";
        case Listener::kOther:
            return " ends the connection";
        case Listener::kNobody:
            break;
    }
    return " is not reached";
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
            "ask the cluster: no member answers (" + seen
                + "): most members are down or cut off, so that none leads, or a key is not "
                  "allowed on one side: start them again, and look at what they print"};
}

}  // namespace

// A stopped program still has its socket: the system accepts connections for it.
Error silenceAt(const std::string& endpoint)
{
    if (const auto endpoints = endpointsOf(endpoint); endpoints.size() > 1)
        return silenceOfAll(endpoints);
    const std::string asked = "ask " + endpoint + ": ";
    switch (listenerAt(endpoint)) {
        case Listener::kSilent:
            return {Errc::kUnavailable,
                    asked + "the engine at " + endpoint
                        + " does not answer: it is frozen or busy: look whether its process "
                          "is stopped (`ps`, state T: `kill -CONT PID`), and try again"};
        case Listener::kPeer:
            if (endpoint.starts_with("tcp:"))
                return {Errc::kUnavailable,
                        asked + "what listens there does not answer: a key is not allowed on "
                                "one side, or the engine is busy: look at what the engine "
                                "prints, and at `foreshard keys list` on both sides"};
            return {Errc::kUnavailable,
                    asked + "what listens there does not answer: it is an engine that is "
                            "busy or lacks most members of its control log, or a sink or "
                            "predictor: start the members again, or look which program it is"};
        case Listener::kOther:
            return {Errc::kUnavailable,
                    asked + "what listens there ends the connection: another program than "
                            "foreshard, or an engine with as many peers as it takes: give "
                            "what `run --listen` was given, or close a console and try "
                            "again"};
        case Listener::kNobody:
            break;
    }
    return {Errc::kUnavailable,
            asked + "no answer within 5 s: no engine listens there: start one with "
                    "`foreshard run --listen "
                + endpoint + "`"};
}

}  // namespace foreshard
