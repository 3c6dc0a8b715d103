#pragma once
// A Source that is filled by another thread may also be an ArrivalNotifier. Its reader can then
// poll rarely while idle, and still reads new input at once.
#include "engine/common/base/time.h"

#include <functional>

namespace foreshard {

class ArrivalNotifier {
public:
    // Input that arrives within this time after a notice is not announced.
    static constexpr Nanos kNoticeEvery = 1s;

    virtual ~ArrivalNotifier() = default;
    // `notice` runs on any thread until the source is destroyed, and must not block or use the
    // source. False: this source sends no notices.
    virtual bool announceArrivals(std::function<void()> notice) = 0;
};

}  // namespace foreshard
