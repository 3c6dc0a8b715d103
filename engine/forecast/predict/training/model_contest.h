#pragma once
// ModelContest lets two models forecast the same loads, and says which of them is to be heard. The
// challenger wins when it is clearly better over a long time and in most parts of it, and not worse
// in the worst of them. Pure.
#include "engine/common/model/load.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>

namespace foreshard {

class ModelContest {
public:
    enum class Verdict : std::uint8_t {
        kOpen,
        kChallenger,
        kChampion
    };
    struct Rules {
        std::size_t ticks = 3000;  // scored, before there is a verdict
        std::size_t blocks = 20;
        std::size_t won = 14;  // of them, at least
        double better = 0.98;  // loss beside the champion's, at most
    };

    ModelContest() = default;
    explicit ModelContest(const Rules& rules) : rules_(rules) {}

    // Of the next second, made at the newest tick of the shard.
    void said(const LoadForecast& champion, const LoadForecast& challenger);
    // The load of the shard's next tick.
    void came(ShardId shard, Ppm load);
    // Ends a tick of all shards.
    Verdict tick();
    // Loss of the challenger beside the champion's; 1 before any was scored.
    double ratio() const;

private:
    static constexpr std::size_t kSecond = 10;  // ticks
    struct Said {
        LoadForecast champion;
        LoadForecast challenger;
        std::int64_t sum = 0;  // of the loads since
        std::size_t ticks = 0;
    };
    struct Losses {
        double champion = 0;
        double challenger = 0;
    };

    Rules rules_;
    std::map<ShardId, std::deque<Said>> waiting_;
    std::deque<Losses> blocks_;
    std::size_t ticks_ = 0;
};

}  // namespace foreshard
