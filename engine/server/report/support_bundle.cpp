#include "engine/server/report/support_bundle.h"

#include "engine/common/model/status/job_findings.h"
#include "engine/server/report/report_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

constexpr char kOmitted[] = "(omitted)";
// A key that is in neither list loses its text, so that a new key of the status reveals nothing.
constexpr std::string_view kKeptKeys[] = {
    "action",   "address", "cause",        "class", "code",      "effect",   "gate_code",
    "host",     "kind",    "machine",      "mode",  "moving_to", "phase",    "interval_reason_code",
    "planner",  "policy",  "problem_code", "role",  "roles",     "severity", "state",
    "survivor", "unit",    "version",      "work",  "zone"};
constexpr std::string_view kMessageKeys[] = {"accuracy", "advice",  "detail",          "failure",
                                             "gate",     "problem", "interval_reason", "text"};

bool isOpeningQuote(std::string_view text, std::size_t at)
{
    return std::string_view("'\"`").find(text[at]) != std::string_view::npos
           && (at == 0 || std::isalnum(static_cast<unsigned char>(text[at - 1])) == 0);
}

// As in "sqlite:out.db" and "postgres://host".
bool endsScheme(std::string_view text, std::size_t at)
{
    return text[at] == ':' && at > 0 && std::isalpha(static_cast<unsigned char>(text[at - 1])) != 0
           && at + 1 < text.size() && text[at + 1] != ' ';
}

// A message reads "what failed: cause: next step". Its cause can repeat a row or a server's answer,
// and what failed can have a quoted value or an address.
std::string withoutValues(std::string_view message, int clauses)
{
    std::string kept = withJobName(jobNamedIn(message), {});
    for (std::size_t at = kept.size(); at < message.size(); ++at) {
        const std::string_view rest = message.substr(at);
        if (rest.starts_with(": ") && --clauses == 0) return kept + ": " + kOmitted;
        if (isOpeningQuote(message, at) || rest.starts_with("://") || endsScheme(message, at))
            return kept + kOmitted;
        kept += message[at];
    }
    return kept;
}

void omitValues(Json& json, const std::string& key, const std::string& parent)
{
    if (json.is_object())
        for (auto entry = json.begin(); entry != json.end(); ++entry)
            omitValues(entry.value(), entry.key(), key);
    if (json.is_array())
        for (Json& item : json)
            omitValues(item, key, parent);
    if (!json.is_string() || json.get_ref<const std::string&>().empty()) return;
    const bool isKnownName = key == "name" && (parent == "machines" || parent == "time");
    if (isKnownName || std::ranges::count(kKeptKeys, key) > 0) return;
    json = std::ranges::count(kMessageKeys, key) > 0 ? withoutValues(json.get<std::string>(), 1)
                                                     : kOmitted;
}

// A line reads "time level topic: message". One without a time continues a message.
Json logJson(const std::string& log)
{
    Json lines = Json::array();
    std::istringstream stream(log);
    for (std::string line; std::getline(stream, line);)
        if (line.starts_with("20") && line.find('-') == 4) lines.push_back(withoutValues(line, 2));
    return lines;
}

}  // namespace

std::string supportBundleOf(const ClusterSnapshot& status,
                            const std::map<std::string, std::string>& logs)
{
    Json bundle = {{"bundle_format", 1},
                   {"wall_ms", status.wallMs},
                   {"status", Json::parse(statusJson(status))},
                   {"logs", Json::object()}};
    omitValues(bundle["status"], {}, {});
    for (const auto& [machine, log] : logs)
        bundle["logs"][machine] = logJson(log);
    return bundle.dump(2, ' ', false, Json::error_handler_t::replace) + '\n';
}

}  // namespace foreshard
