#include "app/cli/ctl/reply_output.h"

#include "app/cli/commands.h"
#include "engine/common/base/error_catalog.h"
#include "engine/server/report/plan_report.h"
#include "engine/common/model/plain_text.h"

#include <cstdio>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

namespace foreshard {

using Json = nlohmann::ordered_json;

namespace {

Json tailJson(const std::vector<TailRow>& rows)
{
    Json json = Json::array();
    for (const TailRow& row : rows) {
        json.push_back({{"offset", row.offset},
                        {"shard", row.shard.value},
                        {"key", row.key},
                        {"text", row.text},
                        {"rejected", row.rejected}});
    }
    return json;
}

void addErrorKeys(Json& json, const Error& error)
{
    json["error"] = errcName(error.code);
    json["reason"] = definitionOf(error.reason).name;
    json["values"] = Json::object();
    if (const ErrorDefinition* const wording = wordingOf(error)) {
        std::size_t i = 0;
        for (const std::string& name : wording->valueNames())
            json["values"][name] = error.values[i++];
    }
    json["advice"] = error.advice();
}

}  // namespace

std::string tailLines(const Tail& tail)
{
    std::string lines;
    for (const TailRow& row : tail.input) {
        lines += (row.rejected ? "rejected\t" : "input\t") + std::to_string(row.offset) + '\t'
                 + printable(row.text) + '\n';
    }
    for (const TailRow& row : tail.output) {
        lines += "output\t" + std::to_string(row.offset) + '\t' + printable(row.key) + '\t'
                 + printable(row.text, LineEnds::kKeep) + '\n';
    }
    return lines;
}

std::string replyJson(const CommandReply& reply, const DrillSnapshot* drill)
{
    Json json = {{"ok", reply.ok}, {"message", reply.message}, {"version", reply.version}};
    if (!reply.ok) addErrorKeys(json, reply.error());
    json["segments_asked"] = reply.segments.asked;
    json["segments_maybe"] = reply.segments.maybe;
    json["forecast"] = forecastJson(reply.forecast);
    if (drill != nullptr) json["drill"] = drillJson(*drill);
    if (!reply.joinToken.empty()) json["join_token"] = reply.joinToken;
    if (!reply.tail.input.empty() || !reply.tail.output.empty()) {
        json["input"] = tailJson(reply.tail.input);
        json["output"] = tailJson(reply.tail.output);
    }
    json["hits"] = Json::array();
    for (const LocateHit& hit : reply.hits) {
        json["hits"].push_back({{"verified", hit.verified},
                                {"shard", hit.shard.value},
                                {"box", hit.box.value},
                                {"file", hit.file},
                                {"position", hit.position},
                                {"n", hit.n},
                                {"first_offset", hit.firstOffset},
                                {"last_offset", hit.lastOffset},
                                {"records", hit.records},
                                {"checkpoint", hit.checkpoint.value},
                                {"line", hit.line}});
        if (hit.stage == 0) continue;
        json["hits"].back()["stage"] = hit.stage;
        json["hits"].back()["stage_name"] = hit.stageName;
    }
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string hitLines(const CommandReply& reply)
{
    constexpr std::size_t kLinesMax = 20;
    std::uint32_t stage = 0;
    std::string lines;
    for (const LocateHit& hit : reply.hits) {
        if (&hit == reply.hits.data() + kLinesMax) {
            return lines + "and " + std::to_string(reply.hits.size() - kLinesMax)
                   + " more frames: see --json\n";
        }
        if (hit.stage != std::exchange(stage, hit.stage))
            lines += "stage " + std::to_string(stage) + ", " + printable(hit.stageName) + ":\n";
        char text[256];
        std::snprintf(text, sizeof text,
                      "%-8s shard %u, box %u, frame %llu, offsets %llu..%llu (%llu %s), "
                      "checkpoint %llu, at byte %llu of ",
                      hit.verified ? "verified" : "maybe", hit.shard.value, hit.box.value,
                      static_cast<unsigned long long>(hit.n),
                      static_cast<unsigned long long>(hit.firstOffset),
                      static_cast<unsigned long long>(hit.lastOffset),
                      static_cast<unsigned long long>(hit.records), stage > 0 ? "rows" : "records",
                      static_cast<unsigned long long>(hit.checkpoint.value),
                      static_cast<unsigned long long>(hit.position));
        lines += text + shown(hit.file) + "\n";
        std::istringstream records(hit.line);
        for (std::string record; std::getline(records, record);)
            lines += "         " + printable(record) + "\n";
    }
    return lines;
}

}  // namespace foreshard
