#pragma once
// Decides whether recovery may rely on reading a message again from its broker. Pure.
#include "engine/common/base/time.h"

#include <algorithm>

namespace foreshard {

// For how long after its timestamp a broker certainly keeps a message.
using MessageRetention = std::chrono::milliseconds;
inline constexpr MessageRetention kRetainedForever = MessageRetention::max();
inline constexpr MessageRetention kNotRetained{0};  // for example with a size limit

constexpr bool isReliable(MessageRetention retention) { return retention >= 1h; }

// The message must have a day left, or half of its retention.
constexpr bool staysReadable(MessageRetention retention, WallMillis writtenMs, WallMillis nowMs)
{
    if (retention == kRetainedForever) return true;
    const MessageRetention margin = std::min<MessageRetention>(24h, retention / 2);
    return isReliable(retention) && writtenMs >= nowMs - (retention - margin).count();
}

}  // namespace foreshard
