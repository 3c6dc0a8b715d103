#include "engine/common/model/policy_text.h"

#include "engine/common/model/byte_size.h"
#include "engine/common/model/job/event_time.h"
#include "engine/common/model/scaling/recovery_target.h"

#include <charconv>
#include <cmath>
#include <cstdio>
#include <optional>
#include <string_view>
#include <utility>

namespace foreshard {
namespace {

constexpr std::string_view kFixed = "fixed:";
constexpr std::string_view kPromise = "promise:";
constexpr std::string_view kTarget = "target:";
constexpr double kBackWithinMsMin = 50;
constexpr double kBackWithinMsMax = 600'000;

std::optional<double> parseOnePercent(std::string_view text)
{
    return text == "1%" ? std::optional(10'000.0) : std::nullopt;
}

// A number, also with a fraction, and its unit. `parseWhole` reads whole numbers, and so tells what
// one unit is worth.
template <class ParseWhole>
std::optional<double> parse(std::string_view text, ParseWhole parseWhole)
{
    double number = 0;
    const char* const last = text.data() + text.size();
    const auto [end, error] = std::from_chars(text.data(), last, number);
    if (error != std::errc{} || !std::isfinite(number) || number <= 0) return std::nullopt;
    const auto one = parseWhole("1" + std::string(end, last));
    return one ? std::optional(number * static_cast<double>(*one)) : std::nullopt;
}

// One limit of a promise; false: it is none.
bool take(std::string_view part, IntervalPolicySetting& policy)
{
    if (const auto ms = parse(part, parseSpanMs);
        ms && *ms >= kBackWithinMsMin && *ms <= kBackWithinMsMax) {
        policy.backWithinMs = static_cast<std::uint32_t>(*ms);
    } else if (const auto ppm = parse(part, parseOnePercent);
               ppm && *ppm >= 1000 && *ppm <= 900'000) {
        policy.overheadMaxPpm = static_cast<std::uint32_t>(*ppm);
    } else if (const auto bytes = parse(part, parseByteSize); bytes && *bytes <= 1e15) {
        policy.bufferedBytesMax = static_cast<std::uint64_t>(*bytes);
    } else {
        return false;
    }
    return true;
}

bool takeAll(std::string_view parts, IntervalPolicySetting& policy)
{
    while (true) {
        const std::size_t comma = parts.find(',');
        if (!take(parts.substr(0, comma), policy)) return false;
        if (comma == std::string_view::npos) return true;
        parts.remove_prefix(comma + 1);
    }
}

std::string number(double value)
{
    char text[32];
    std::snprintf(text, sizeof text, "%.12g", value);
    return text;
}

}  // namespace

Result<IntervalPolicySetting> parsePolicy(const std::string& text, const std::string& what)
{
    IntervalPolicySetting policy;
    if (text == "classes") return policy;
    policy.kind = PolicyKind::kPromise;
    if (text == "promise") return policy;
    if (text.starts_with(kPromise)
        && takeAll(std::string_view(text).substr(kPromise.size()), policy))
        return policy;
    policy = targetPolicy(0);
    if (text.starts_with(kTarget) && takeAll(std::string_view(text).substr(kTarget.size()), policy)
        && policy.backWithinMs > 0)
        return policy;
    if (text.starts_with(kFixed)) {
        policy = {};
        policy.kind = PolicyKind::kFixed;
        const char* const last = text.data() + text.size();
        const auto [end, error] =
            std::from_chars(text.data() + kFixed.size(), last, policy.fixedMs);
        if (error == std::errc{} && end == last && isInterval(policy.fixedMs)) return policy;
    }
    return Error{Errc::kInvalid,
                 what + " " + text
                     + ": invalid value: use target:TIME, classes, promise or fixed:MS with 10 to "
                       "600000 ms; target and promise take limits, as in promise:1s,10%,64MB "
                       "(recovery target of 50 ms to 600 s, 0.1 to 90 "
                       "% of the time on checkpoints, bytes to replay)"};
}

std::string textOf(const IntervalPolicySetting& policy)
{
    if (policy.kind == PolicyKind::kClasses) return "classes";
    if (policy.kind == PolicyKind::kFixed)
        return std::string(kFixed) + std::to_string(policy.fixedMs);
    const std::uint32_t ms = policy.backWithinMs;
    std::string text =
        std::string(isTargetPolicy(policy) ? kTarget : kPromise)
        + (ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms");
    if (policy.overheadMaxPpm != IntervalPolicySetting{}.overheadMaxPpm)
        text += "," + number(policy.overheadMaxPpm / 1e4) + "%";
    if (policy.bufferedBytesMax > 0)
        text += "," + number(static_cast<double>(policy.bufferedBytesMax) / 1e6) + "MB";
    return text;
}

}  // namespace foreshard
