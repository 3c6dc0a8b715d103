#include "engine/dataflow/delivery/send_window.h"

#include "engine/common/base/check.h"

#include <algorithm>

namespace foreshard {

SendWindow::SendWindow(std::uint64_t bytesMax, Patience patience, Number confirmed)
    : bytesMax_(bytesMax),
      patience_(patience),
      confirmed_(confirmed),
      sentUpTo_(confirmed),
      wait_(patience.least)
{
}

void SendWindow::sent(Number n, std::uint64_t bytes, Instant now)
{
    FS_CHECK(n > sentUpTo_);
    // Silence begins when there is something to confirm.
    if (inFlight_.empty()) lastProgress_ = now;
    inFlight_.push_back({n, bytes});
    bytes_ += bytes;
    sentUpTo_ = n;
    newestEverSent_ = std::max(newestEverSent_, n);
}

bool SendWindow::confirm(Number upTo, Instant now)
{
    if (upTo <= confirmed_) return false;
    while (!inFlight_.empty() && inFlight_.front().n <= upTo) {
        bytes_ -= inFlight_.front().bytes;
        inFlight_.pop_front();
    }
    confirmed_ = upTo;
    // After going back, a late confirmation may cover items that were to be sent again.
    sentUpTo_ = std::max(sentUpTo_, upTo);
    lastProgress_ = now;
    wait_ = patience_.least;
    return true;
}

bool SendWindow::goBackIfSilent(Instant now)
{
    if (inFlight_.empty() || now - lastProgress_ < wait_) return false;
    const Nanos longer = std::min(wait_ * 2, patience_.most);
    goBack();
    lastProgress_ = now;
    wait_ = longer;
    return true;
}

void SendWindow::goBack()
{
    inFlight_.clear();
    bytes_ = 0;
    sentUpTo_ = confirmed_;
    wait_ = patience_.least;
}

}  // namespace foreshard
