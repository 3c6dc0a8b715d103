#pragma once
// The hottest key of a shard, as the status shows it and as `isolate` takes it.
#include "engine/common/base/result.h"
#include "engine/common/model/plain_text.h"

#include <set>

namespace foreshard {

// A key of this length may be the beginning of a longer key.
inline constexpr std::size_t kHottestKeyBytesMax = 64;

inline bool namesHottestKey(BytesView given, BytesView hottest)
{
    return !hottest.empty()
           && (given.substr(0, kHottestKeyBytesMax) == hottest || given == printable(hottest));
}

// `stages`: those in which the key is the hottest of a shard.
inline Status checkOneStage(BytesView key, const std::set<std::uint32_t>& stages)
{
    if (stages.size() == 1) return {};
    const std::string task = "isolate '" + printable(key.substr(0, kHottestKeyBytesMax)) + "': ";
    if (stages.empty())
        return Error{Errc::kNotFound, task + "this is not the hottest key of a shard: "
                                             "use the key and the stage that `shards` shows"};
    std::string list;
    for (const std::uint32_t stage : stages)
        list += (list.empty() ? "" : ", ") + std::to_string(stage);
    return Error{Errc::kInvalid, task + "the key is hot in the stages " + list + ": add --stage N"};
}

}  // namespace foreshard
