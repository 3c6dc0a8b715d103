#include "app/cli/progress_line.h"

#include "engine/server/report/text_line.h"

#include <cmath>
#include <utility>

namespace foreshard {
namespace {

constexpr double kLateSeconds = 5;
constexpr const char* kBytes = "bytes";

struct Scale {
    double factor = 1;
    const char* prefix = "";
};

// Counts of things stay whole as long as they are easy to read.
Scale scaleOf(double amount, const std::string& unit)
{
    const double easy = unit == kBytes ? 1e3 : 1e5;
    if (amount < easy) return {};
    if (amount < 1e6) return {1e3, "k"};
    if (amount < 1e9) return {1e6, "M"};
    return amount < 1e12 ? Scale{1e9, "G"} : Scale{1e12, "T"};
}

std::string number(double amount, const Scale& scale)
{
    const double scaled = amount / scale.factor;
    const bool whole = scaled >= 100 || (scale.factor == 1 && scaled == std::floor(scaled));
    return line(whole ? "%.0f" : "%.1f", scaled);
}

// " MB", " records", " k records".
std::string unitText(const Scale& scale, const std::string& unit)
{
    if (unit == kBytes) return std::string(" ") + scale.prefix + "B";
    return (*scale.prefix == '\0' ? "" : std::string(" ") + scale.prefix) + " " + unit;
}

std::string timeText(double seconds)
{
    const auto whole = static_cast<std::uint64_t>(std::ceil(seconds));
    if (whole < 60) return std::to_string(whole) + " s";
    if (whole < 3600) return line("%d min %d s", int(whole / 60), int(whole % 60));
    return line("%.0f h %d min", std::floor(seconds / 3600), int(whole / 60 % 60));
}

}  // namespace

ProgressLine::ProgressLine(std::string what, std::string unit, Screen screen)
    : what_(std::move(what)),
      unit_(std::move(unit)),
      screen_(std::move(screen)),
      began_(screen_.write ? screen_.now() : Instant{})
{
}

WorkWatch ProgressLine::watch()
{
    if (!watched()) return {};
    return [this](std::uint64_t done, std::uint64_t total) { at(done, total); };
}

void ProgressLine::at(std::uint64_t done, std::uint64_t total)
{
    if (!watched()) return;
    const Instant now = screen_.now();
    const std::lock_guard lock(mutex_);
    if (measured_ && (now - began_ < kFirst || now - drawnAt_ < kThenEach)) return;
    measure(now, done);
    if (now - began_ < kFirst) return;
    drawnAt_ = now;
    drawn_ = true;
    // Without line wrap, a window that is too narrow shows the beginning instead of many lines.
    screen_.write("\r\x1b[?7l" + textOf(now, done, total) + "\x1b[K\x1b[?7h");
}

void ProgressLine::measure(Instant now, std::uint64_t done)
{
    // What was there at the first look is not this work's.
    if (std::exchange(measured_, true) && done >= measuredDone_) {
        const double seconds = toSeconds(now - measuredAt_);
        const double kept = std::exp(-seconds / kLateSeconds);
        lateWork_ = lateWork_ * kept + static_cast<double>(done - measuredDone_);
        lateSeconds_ = lateSeconds_ * kept + seconds;
    }
    measuredAt_ = now;
    measuredDone_ = done;
}

std::string ProgressLine::textOf(Instant now, std::uint64_t done, std::uint64_t total) const
{
    const auto was = static_cast<double>(done);
    const auto all = static_cast<double>(total);
    const bool endKnown = done < total;
    const double speed = lateSeconds_ > 0 ? lateWork_ / lateSeconds_ : 0;
    std::string text = what_ + ":";
    if (endKnown) text += line(" %.0f %%,", std::floor(100 * was / all));
    if (!unit_.empty()) {
        const Scale scale = scaleOf(endKnown ? all : was, unit_);
        text += " " + number(was, scale) + (endKnown ? " of " + number(all, scale) : "")
                + unitText(scale, unit_) + ",";
        const Scale ofSpeed = scaleOf(speed, unit_);
        if (speed >= 1) text += " " + number(speed, ofSpeed) + unitText(ofSpeed, unit_) + "/s,";
    }
    if (endKnown && speed > 0) return text + " " + timeText((all - was) / speed) + " left";
    return text + " " + timeText(toSeconds(now - began_)) + " so far";
}

void ProgressLine::takeAway()
{
    if (std::exchange(drawn_, false)) screen_.write("\r\x1b[K");
}

void ProgressLine::clear()
{
    const std::lock_guard lock(mutex_);
    takeAway();
}

void ProgressLine::aside(const std::function<void()>& print)
{
    const std::lock_guard lock(mutex_);
    takeAway();
    print();
}

}  // namespace foreshard
