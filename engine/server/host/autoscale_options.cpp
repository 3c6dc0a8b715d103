#include "engine/server/host/autoscale_options.h"

#include "engine/common/model/job/event_time.h"
#include "engine/connectors/format/field_values.h"

#include <charconv>

namespace foreshard {
namespace {

Error badArgument(const std::string& name, const std::string& value, const std::string& wanted)
{
    return {Errc::kInvalid, name + " " + value + ": invalid value: use " + wanted};
}

template <class Number>
bool readWhole(std::string_view text, Number& number)
{
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc{} && end == text.data() + text.size();
}

Result<AutoscaleCommand> limitsAndTarget(const AutoscaleWords& words, const std::string& nodesFlag)
{
    AutoscaleCommand command;
    if (const std::string_view range = words.nodes; !range.empty()) {
        const std::size_t dots = range.find("..");
        if (dots == std::string_view::npos || !readWhole(range.substr(0, dots), command.minNodes)
            || !readWhole(range.substr(dots + 2), command.maxNodes) || command.minNodes < 1
            || command.minNodes > command.maxNodes || command.maxNodes > 256)
            return badArgument(nodesFlag, words.nodes, "MIN..MAX within 1..256, such as 2..8");
    }
    if (!words.maxWait.empty()) {
        command.lateAfterMs = parseSpanMs(words.maxWait).value_or(0);
        if (command.lateAfterMs < 1 || command.lateAfterMs > kDayMs)
            return badArgument("--max-wait", words.maxWait, "1ms to 1d, such as 10s");
    }
    if (const std::string_view share = words.lateShare; !share.empty()) {
        double percent = 0;
        if (!share.ends_with('%') || !readWhole(share.substr(0, share.size() - 1), percent)
            || !(percent >= 0.001 && percent <= 50))
            return badArgument("--late-share", words.lateShare, "0.001% to 50%, such as 1%");
        command.lateShare = percent / 100;
    }
    return command;
}

// Inserts the seconds where "YYYY-MM-DD HH:MM" has none.
std::optional<std::int64_t> parseDateAndTime(std::string text)
{
    constexpr std::size_t kToMinutes = 16;
    if (text.size() < kToMinutes) return std::nullopt;
    if (text[kToMinutes] != ':') text.insert(kToMinutes, ":00");
    return parseEventTime(text);
}

std::optional<std::int64_t> parseStart(const std::string& text, std::int64_t nowMs)
{
    if (text.size() < 5 || text[2] != ':') return parseDateAndTime(text);
    const std::optional<std::int64_t> ofDay = parseDateAndTime("2000-01-01 " + text);
    if (!ofDay) return std::nullopt;
    // The current minute still counts as today.
    return *ofDay - floorTo(*ofDay - floorTo(nowMs, 60'000), kDayMs);
}

}  // namespace

Result<AutoscaleSettings> autoscaleSettings(const AutoscaleWords& words)
{
    FS_TRY(const AutoscaleCommand given, limitsAndTarget(words, "--autoscale"));
    const std::optional<AutoscaleMode> mode =
        !words.mode.empty() ? named<AutoscaleMode>(words.mode)
                            : (words.nodes.empty() ? AutoscaleMode::kOff : AutoscaleMode::kAuto);
    if (!mode) return badArgument("--autoscale-mode", words.mode, "off, propose or auto");
    if (*mode != AutoscaleMode::kOff && words.nodes.empty()) {
        return Error{Errc::kInvalid, "--autoscale-mode " + words.mode
                                         + ": no limits are set: add --autoscale MIN..MAX"};
    }
    AutoscaleSettings settings{*mode, given.minNodes, given.maxNodes};
    if (given.lateAfterMs != 0) settings.lateAfterMs = given.lateAfterMs;
    if (given.lateShare != 0) settings.lateShare = given.lateShare;
    return settings;
}

Result<AutoscaleCommand> autoscaleCommand(const AutoscaleWords& words)
{
    FS_TRY(AutoscaleCommand command, limitsAndTarget(words, "--nodes"));
    command.accept = words.mode == "accept";
    command.pausesClock = words.mode == "pause-clock";
    command.resumesClock = words.mode == "resume-clock";
    const bool isAction = command.accept || command.pausesClock || command.resumesClock;
    if (isAction && !(words.nodes + words.maxWait + words.lateShare).empty())
        return Error{Errc::kInvalid,
                     "autoscale " + words.mode + " takes no settings: change them separately"};
    if (isAction || words.mode.empty()) return command;
    const std::optional<AutoscaleMode> mode = named<AutoscaleMode>(words.mode);
    if (!mode) return badArgument("autoscale", words.mode, "off, propose, auto or accept");
    command.setsMode = true;
    command.mode = *mode;
    return command;
}

Result<ExpectCommand> expectCommand(const ExpectWords& words, std::int64_t nowMs)
{
    ExpectCommand command{.cancel = words.cancel};
    if (words.cancel != 0) {
        if ((words.factor + words.at + words.in + words.duration).empty()) return command;
        return Error{Errc::kInvalid, "expect --cancel takes no other arguments: remove them"};
    }
    if (words.factor.empty() || words.duration.empty() || words.at.empty() == words.in.empty()) {
        return Error{Errc::kInvalid,
                     "expect needs a factor, --for, and either --at or --in: for example, "
                     "`expect 3x --at 20:00 --for 1h`"};
    }
    std::string_view factor = words.factor;
    if (factor.ends_with('x')) factor.remove_suffix(1);
    if (!readWhole(factor, command.factor))
        return badArgument("expect", words.factor, "a factor, such as 3x or 1.5x");
    command.forMs = parseSpanMs(words.duration).value_or(0);
    if (command.forMs == 0) return badArgument("--for", words.duration, "a duration, such as 90m");
    if (words.at.empty()) {
        command.inMs = parseSpanMs(words.in).value_or(-1);
        if (command.inMs < 0) return badArgument("--in", words.in, "a duration, such as 30m");
        return command;
    }
    command.atMs = parseStart(words.at, nowMs).value_or(0);
    if (command.atMs != 0) return command;
    return badArgument("--at", words.at, "20:00 (UTC), 20:00+01:00 or 2026-11-27T20:00");
}

}  // namespace foreshard
