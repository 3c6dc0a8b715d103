#include "engine/server/alerts/alert_sender.h"

#include "engine/common/http/http_client.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/server/provision/child_process.h"
#include "engine/server/report/diagnosis_report.h"

#include <nlohmann/json.hpp>
#include <span>

namespace foreshard {
namespace {

constexpr Nanos kDeliveryTimeout = 10s;
constexpr Nanos kCancelledWithin = 50ms;

// The text can quote input, and Slack reads these characters as markup, such as <!channel>.
std::string escapedForChat(const std::string& text)
{
    std::string escaped;
    for (const char c : text) {
        if (c == '&')
            escaped += "&amp;";
        else if (c == '<')
            escaped += "&lt;";
        else if (c == '>')
            escaped += "&gt;";
        else
            escaped += c;
    }
    return escaped;
}

Notification notificationWith(const std::string& job, const char* state, const std::string& text,
                              nlohmann::ordered_json incident)
{
    const std::string line = job + ": " + text;
    const nlohmann::ordered_json json{{"text", escapedForChat(line)},
                                      {"job", job},
                                      {"state", state},
                                      {"incident", std::move(incident)}};
    return {line, json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace)};
}

Status postToWebhook(const std::string& url, const std::string& json,
                     const std::atomic<bool>& cancelled)
{
    const Result<HttpResponse> reply =
        HttpClient().send({.method = "POST",
                           .url = url,
                           .headers = {"Content-Type: application/json"},
                           .body = {json},
                           .limits = {.total = kDeliveryTimeout},
                           .usesProxy = true,
                           .isCancelled = [&cancelled](std::uint64_t) { return cancelled.load(); },
                           .onPiece = [](BytesView) { return true; }});
    if (!reply.ok())
        return reply.error()
            .withCode(Errc::kUnavailable)
            .withAdvice(
                reply.error().code == Errc::kInvalid
                    ? "check the address, and that the system's trust store has the server's CA"
                    : "check the address and the server");
    const long status = reply->status;
    if (status / 100 == 2) return {};
    return Error{Errc::kUnavailable, "it answers with HTTP " + std::to_string(status)}.withAdvice(
        "check the address and the server's log");
}

Status runCommand(const std::string& command, const Notification& notification,
                  const std::atomic<bool>& cancelled)
{
    FS_TRY(const auto shell, ChildProcess::startWithInput({"/bin/sh", "-c", command},
                                                          {"FORESHARD_ALERT=" + notification.text},
                                                          notification.json + '\n'));
    for (Nanos left = kDeliveryTimeout; !shell->wait(kCancelledWithin); left -= kCancelledWithin)
        if (left <= Nanos{0} || cancelled)
            return Error{Errc::kTimeout, "it took more than 10 s, and was killed"};
    if (shell->succeeded()) return {};
    return Error{Errc::kUnavailable, "it " + shell->exitText()};
}

}  // namespace

Notification notificationOf(const std::string& job, const Incident& incident)
{
    const IncidentCause& cause = incident.causes.front();
    std::string text = cause.text;
    if (incident.isOver)
        text = "resolved after " + spokenSpan(incident.seenMs - incident.beganMs) + ": " + text;
    for (const IncidentCause& other : std::span(incident.causes).subspan(1))
        text += "; also " + other.text;
    text += "; " + incident.effect;
    return notificationWith(job, incident.isOver ? "resolved" : "firing", text,
                            incidentJson(incident));
}

Notification testNotificationOf(const std::string& job)
{
    return notificationWith(job, "test", "this is a test of Foreshard's alerts", nullptr);
}

Status sendNotification(const AlertSettings& settings, const Notification& notification,
                        const std::atomic<bool>& cancelled)
{
    const Status sent = settings.url.empty()
                            ? runCommand(settings.command, notification, cancelled)
                            : postToWebhook(settings.url, notification.json, cancelled);
    return sent.during("notify " + settings.targetName());
}

}  // namespace foreshard
