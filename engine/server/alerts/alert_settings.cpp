#include "engine/server/alerts/alert_settings.h"

#include "engine/common/model/job/event_time.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::string_view kCommandPrefix = "exec:";
constexpr std::size_t kAlertNameBytesMax = 100;

std::string hostOfUrl(const std::string& url)
{
    const std::size_t start = url.find("://") + 3;
    const std::string authority = url.substr(start, url.find_first_of("/?#", start) - start);
    return authority.substr(authority.rfind('@') + 1);
}

bool isWebhook(const std::string& text)
{
    return (text.starts_with("https://") || text.starts_with("http://")) && !hostOfUrl(text).empty()
           && std::ranges::none_of(text, [](unsigned char c) { return c <= ' '; });
}

}  // namespace

std::string AlertSettings::targetName() const
{
    if (!command.empty()) return "a command";
    return url.empty() ? "" : "the webhook at " + printable(hostOfUrl(url));
}

Result<AlertSettings> alertSettingsOf(const AlertWords& words)
{
    AlertSettings settings;
    if (words.target.starts_with(kCommandPrefix))
        settings.command = words.target.substr(kCommandPrefix.size());
    else if (isWebhook(words.target))
        settings.url = words.target;
    if (!words.target.empty() && !settings.notifies())
        return Error{Errc::kInvalid, "--alert-to: invalid value"}.withAdvice(
            "use https://HOST/PATH, http://HOST/PATH or exec:COMMAND");
    if (!words.lag.empty()) settings.lagMs = parseSpanMs(words.lag).value_or(0);
    if (settings.lagMs < 1000 || settings.lagMs > 7 * kDayMs)
        return Error{Errc::kInvalid, "--alert-lag '" + printable(words.lag) + "' is invalid"}
            .withAdvice("use 1s to 7d, such as 2m");
    if (words.name.size() > kAlertNameBytesMax)
        return Error{Errc::kInvalid, "--alert-name is too long"}.withAdvice("use up to 100 bytes");
    settings.jobName = printable(words.name);
    return settings;
}

}  // namespace foreshard
