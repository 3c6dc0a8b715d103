#pragma once
// ProgressLine is one line that says how far long work has come: written over itself a few times a
// second, and gone when the work is done. Any thread.
#include "engine/common/base/time.h"
#include "engine/common/base/work_count.h"

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>

namespace foreshard {

class ProgressLine {
public:
    // Where the line stands; without `write` nobody sees it, and nothing is done for it.
    struct Screen {
        std::function<void(std::string_view)> write;
        std::function<Instant()> now;
    };
    static constexpr Nanos kFirst = 500ms;  // what is done by then needs no line
    static constexpr Nanos kThenEach = 200ms;

    // `unit` is what is counted: "bytes", "records"; empty: steps that mean nothing to people.
    ProgressLine(std::string what, std::string unit, Screen screen);
    ~ProgressLine() { clear(); }
    ProgressLine(const ProgressLine&) = delete;
    ProgressLine& operator=(const ProgressLine&) = delete;

    bool watched() const { return screen_.write != nullptr; }
    // `total` as of WorkWatch: where no end is known, or it was passed, no share is made up.
    void at(std::uint64_t done, std::uint64_t total);
    // For work that tells by itself; empty when nobody sees the line. This must outlive it.
    WorkWatch watch();
    // Takes the line away, until the next at().
    void clear();
    // Other lines come to the same screen: `print` writes them, with this one out of their way.
    void aside(const std::function<void()>& print);

private:
    void measure(Instant now, std::uint64_t done);
    std::string textOf(Instant now, std::uint64_t done, std::uint64_t total) const;
    void takeAway();

    const std::string what_;
    const std::string unit_;
    const Screen screen_;
    std::mutex mutex_;  // guards the rest
    const Instant began_;
    Instant drawnAt_;
    bool drawn_ = false;
    bool measured_ = false;
    Instant measuredAt_;
    std::uint64_t measuredDone_ = 0;
    // Work and the time it took: of late, because parts of the work may differ in speed.
    double lateWork_ = 0;
    double lateSeconds_ = 0;
};

}  // namespace foreshard
