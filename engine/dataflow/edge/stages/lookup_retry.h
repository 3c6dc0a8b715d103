#pragma once
// LookupRetry paces the attempts at rows whose lookup table is unavailable. Pure.
#include "engine/common/base/result.h"
#include "engine/common/base/time.h"

namespace foreshard {

class LookupRetry {
public:
    static constexpr Nanos kPause = 500ms;

    // True: try again now. The first failure may be from before the table came back, so it is
    // retried at once and not reported.
    bool failed(const Error& error, Instant now)
    {
        if (retryAt_) problem_ = error.message;
        if (retryAt_ && now < *retryAt_) return false;
        retryAt_ = now + kPause;
        return true;
    }
    void succeeded() { *this = {}; }
    // Empty: there is none.
    const std::string& problem() const { return problem_; }

private:
    std::optional<Instant> retryAt_;
    std::string problem_;
};

}  // namespace foreshard
