#pragma once
// Backoff gives the pauses between retries. Their limit doubles, and each is random in the upper
// half of its limit, so that clients which failed together do not retry together. Pure.
#include "engine/common/base/time.h"
#include "engine/common/env/env.h"

#include <algorithm>

namespace foreshard {

class Backoff {
public:
    explicit Backoff(Random& random) : random_(random) {}

    Nanos next(Nanos longest)
    {
        limit_ = std::min(2 * limit_, longest);
        return limit_ / 2 + limit_ / 2 * static_cast<int>(random_.next() % 1000) / 1000;
    }

private:
    Random& random_;
    Nanos limit_ = 25ms;
};

}  // namespace foreshard
