#pragma once
// A Source that is filled by another thread may also be an ArrivalNotifier. Its reader can then
// poll rarely, and still reads new input at once.
#include <functional>

namespace foreshard {

class ArrivalNotifier {
public:
    virtual ~ArrivalNotifier() = default;
    // The first input after a read that has emptied the source causes a notice.
    // `notice` runs on any thread until the source is destroyed, and must not block or use the
    // source. False: this source sends no notices.
    virtual bool announceArrivals(std::function<void()> notice) = 0;
};

}  // namespace foreshard
