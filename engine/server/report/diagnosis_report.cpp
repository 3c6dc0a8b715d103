#include "engine/server/report/diagnosis_report.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/spoken_numbers.h"
#include "engine/common/model/status/time_shares.h"
#include "engine/server/report/machine_report.h"
#include "engine/server/report/text_line.h"

#include <array>
#include <ctime>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

double threadsOf(const TimeShare& one) { return static_cast<double>(one.load) / kOneNode; }

Json unlessZero(auto number) { return number == 0 ? Json(nullptr) : Json(number); }

Json findingJson(const Finding& one)
{
    return {{"code", one.code},
            {"severity", nameOf(one.severity)},
            {"text", one.text},
            {"advice", one.advice},
            {"since_ms", one.sinceMs},
            {"stage", unlessZero(one.stage)},
            {"line", unlessZero(one.line)},
            {"shard", one.shard == kNoShard ? Json(nullptr) : Json(one.shard.value)},
            {"machine", one.machine}};
}

Json outlookJson(const Outlook& one)
{
    const auto known = [](float value) { return value < 0 ? Json(nullptr) : Json(value); };
    Json curve = Json::array();
    for (const OutlookPoint& point : one.curve)
        curve.push_back({{"wall_ms", point.wallMs},
                         {"measured", known(point.measured)},
                         {"low", known(point.low)},
                         {"expected", known(point.expected)},
                         {"high", known(point.high)}});
    return {{"code", one.code},
            {"text", one.text},
            {"accuracy", one.accuracy},
            {"warns", one.warns},
            {"at_ms", unlessZero(one.atMs)},
            {"unit", one.unit},
            {"limit", known(one.limit)},
            {"curve", curve}};
}

Json timeJson(const TimeShare& one)
{
    return {{"work", nameOf(one.kind)}, {"stage", unlessZero(one.stage)},
            {"name", one.name},         {"line", unlessZero(one.line)},
            {"machine", one.machine},   {"threads", threadsOf(one)}};
}

Json causeJson(const IncidentCause& one)
{
    return {{"code", one.code},     {"severity", nameOf(one.severity)}, {"text", one.text},
            {"advice", one.advice}, {"began_ms", one.beganMs},          {"seen_ms", one.seenMs}};
}

template <class Item>
Json listJson(const std::vector<Item>& items, Json (*jsonOfItem)(const Item&))
{
    Json list = Json::array();
    for (const Item& item : items)
        list.push_back(jsonOfItem(item));
    return list;
}

std::string localTime(WallMillis wallMs)
{
    const auto seconds = static_cast<std::time_t>(wallMs / 1000);
    std::tm parts{};
    localtime_r(&seconds, &parts);
    std::array<char, 48> text{};
    return {text.data(), std::strftime(text.data(), text.size(), "%F %T %Z", &parts)};
}

std::string timeTable(const ClusterSnapshot& status)
{
    const double all = workingLoadOf(status.time);
    if (all <= 0) return {};
    std::vector<std::vector<std::string>> rows = {{"work", "stage", "line", "threads", "share"}};
    const auto number = [](std::uint32_t value) { return value == 0 ? "" : std::to_string(value); };
    for (const TimeShare& one : summedTime(status.time, true))
        if (one.load >= kOneNode / 2000)
            rows.push_back(
                {nameOf(one.kind) + (one.name.empty() ? "" : ": " + one.name), number(one.stage),
                 number(one.line), line("%.3f", threadsOf(one)),
                 one.kind == WorkKind::kProcessor ? "" : spokenPercent(threadsOf(one) / all)});
    return '\n' + alignedTable(std::move(rows));
}

std::string outlookLines(const Diagnosis& diagnosis)
{
    std::string text = diagnosis.outlooks.empty() ? "" : "\n";
    for (const Outlook& one : diagnosis.outlooks) {
        text += "forecast: " + printable(one.text);
        if (one.atMs != 0) text += " (" + localTime(one.atMs) + ")";
        text += one.accuracy.empty() ? "\n" : "\n  " + printable(one.accuracy) + '\n';
    }
    return text;
}

}  // namespace

Json diagnosisJson(const ClusterSnapshot& status)
{
    const Diagnosis& diagnosis = status.diagnosis;
    if (!diagnosis.isKnown()) return nullptr;
    const auto measured = [&diagnosis](std::int64_t ms) {
        return diagnosis.survivor.empty() ? Json(ms) : Json(nullptr);
    };
    return {{"summary", diagnosis.summary},
            {"lag_ms", measured(status.flow.lagMs)},
            {"input_lag_ms", measured(status.flow.inputLagMs)},
            {"sink_lag_ms", measured(status.flow.sinkLagMs)},
            {"findings", listJson(diagnosis.findings, findingJson)},
            {"time", listJson(status.time, timeJson)},
            {"outlooks", listJson(diagnosis.outlooks, outlookJson)},
            {"alert_target", diagnosis.alertTarget},
            {"alert_problem", diagnosis.alertProblem},
            {"survivor", diagnosis.survivor}};
}

Json incidentJson(const Incident& incident)
{
    return {{"id", incident.id},
            {"revision", incident.revision},
            {"began_ms", incident.beganMs},
            {"ended_ms", incident.isOver ? Json(incident.seenMs) : Json(nullptr)},
            {"duration_ms", incident.seenMs - incident.beganMs},
            {"causes", listJson(incident.causes, causeJson)},
            {"effect", incident.effect},
            {"lag_max_ms", incident.lagMaxMs},
            {"rows_missing", incident.rowsMissing}};
}

Json incidentsJson(const ClusterSnapshot& status)
{
    return listJson(status.diagnosis.incidents, incidentJson);
}

std::string diagnosisLines(const ClusterSnapshot& status)
{
    const Diagnosis& diagnosis = status.diagnosis;
    if (!diagnosis.isKnown()) return {};
    std::string text = '\n' + printable(diagnosis.summary);
    for (const Finding& one : diagnosis.findings) {
        if (&one != &diagnosis.findings.front()) text += "\nAlso: " + printable(one.text);
        if (!one.advice.empty()) text += "\n  " + printable(one.advice);
    }
    if (!diagnosis.alertProblem.empty())
        text += "\nNotifications fail: " + printable(diagnosis.alertProblem);
    return text;
}

std::string diagnosisText(const ClusterSnapshot& status)
{
    const Diagnosis& diagnosis = status.diagnosis;
    if (!diagnosis.isKnown()) return {};
    return diagnosisLines(status).substr(1) + '\n' + timeTable(status) + outlookLines(diagnosis)
           + (diagnosis.alertTarget.empty()
                  ? "\nNobody is notified of alerts: see --alert-to\n"
                  : "\nAlerts go to " + printable(diagnosis.alertTarget) + '\n');
}

std::string incidentLines(const ClusterSnapshot& status)
{
    std::string text;
    for (const Incident& one : status.diagnosis.incidents) {
        text += localTime(one.beganMs) + (one.isOver ? ", lasted " : ", open for ")
                + spokenSpan(one.seenMs - one.beganMs) + ": " + printable(one.effect) + '\n';
        for (const IncidentCause& cause : one.causes)
            text += "  " + printable(cause.code + ": " + cause.text) + '\n';
    }
    return text.empty() ? "no incidents\n" : text;
}

}  // namespace foreshard
