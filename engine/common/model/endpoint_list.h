#pragma once
// Several ways to one engine, as the members of a cluster are:
// "tcp://a@10.0.0.1:7400,tcp://b@10.0.0.2:7400". One endpoint is a list, too. Pure.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace foreshard {

inline constexpr std::size_t kEndpointsMax = 16;

// A comma parts two endpoints only where one begins behind it: a path may have commas.
std::vector<std::string> endpointsOf(const std::string& list);
// As checkEndpoint() for each; kInvalid also for too many, and for one that is there twice.
Status checkEndpointList(const std::string& what, const std::string& list);

// Which endpoint of a list is in use: it stays the same while it answers.
class EndpointChoice {
public:
    // Just under a second: who asks twice a second goes on with his third question.
    static constexpr Nanos kPatience = 900ms;

    // REQUIRES: count > 0.
    explicit EndpointChoice(std::size_t count) : count_(count) {}

    // Offers a message to one endpoint after the other, until `send(place)` says that it was
    // taken. So at most one gets it.
    template <class Send>
    void offer(Instant now, Send send)
    {
        if (unansweredSince_ && now - *unansweredSince_ >= kPatience) moveOn();
        for (std::size_t tried = 0; tried < count_; ++tried, moveOn()) {
            if (!send(inUse_)) continue;
            if (!unansweredSince_) unansweredSince_ = now;
            return;
        }
    }
    void heard(std::size_t place)
    {
        if (place == inUse_) unansweredSince_.reset();
    }

private:
    void moveOn()
    {
        inUse_ = (inUse_ + 1) % count_;
        unansweredSince_.reset();
    }

    std::size_t count_;
    std::size_t inUse_ = 0;
    std::optional<Instant> unansweredSince_;
};

}  // namespace foreshard
