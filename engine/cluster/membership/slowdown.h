#pragma once
// How much longer than usual the messages of a machine take, and so by how much the timeouts for
// that machine are stretched (docs/internals/coordinator.md). Pure.
#include "engine/common/base/time.h"

#include <deque>
#include <map>
#include <string>

namespace foreshard {

struct Slowdown {
    static constexpr double kMax = 10;

    double factor = 1;

    Nanos stretch(Nanos usual) const { return std::chrono::duration_cast<Nanos>(usual * factor); }
    friend bool operator<(Slowdown a, Slowdown b) { return a.factor < b.factor; }
};

// As one machine observes them.
struct Slowdowns {
    std::map<std::string, Slowdown> byMachine;  // by name
    Slowdown ofControl;                         // the slowest machine with that role
    Slowdown ofAll;

    Slowdown of(const std::string& machine) const
    {
        const auto found = byMachine.find(machine);
        return found == byMachine.end() ? Slowdown{} : found->second;
    }
};

class SlowdownMeter {
public:
    // The usual timeouts allow for ten times this delay.
    static constexpr Nanos kUsualDelay = 60ms;
    static constexpr Nanos kWindow = 30s;

    // A heartbeat has arrived `delay` later than it was due.
    void add(Instant now, Nanos delay);
    Slowdown at(Instant now) const;

private:
    struct Sample {
        Instant time;
        Nanos delay;
    };

    std::deque<Sample> late_;
};

}  // namespace foreshard
