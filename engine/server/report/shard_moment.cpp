#include "engine/server/report/shard_moment.h"

#include "engine/server/report/report_json.h"
#include "engine/server/report/text_line.h"

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kDecisionsSearched = 64;
constexpr std::int64_t kSampleEveryMs = 1000;
constexpr std::int64_t kAroundMs = 60'000;  // events of the cluster that may have to do with it

Result<std::optional<HistoryRow>> lastOf(const ReadRows& read, const std::string& kind,
                                         ShardId shard, WallMillis until, WallMillis since = 0)
{
    HistoryQuery query;
    query.kind = kind;
    query.shard = shard;
    query.since = since;
    query.until = until;
    query.limit = 1;
    FS_TRY(std::vector<HistoryRow> rows, read(query));
    if (rows.empty()) return std::optional<HistoryRow>();
    return std::optional(std::move(rows.back()));
}

Json detailOf(const HistoryRow& row)
{
    const Json detail = Json::parse(row.event.detail, nullptr, false);
    return detail.is_object() ? detail : Json::object();
}

Json jsonOf(const std::optional<HistoryRow>& row)
{
    if (!row) return nullptr;
    return {{"wall_ms", row->event.wallMs},
            {"kind", row->kind},
            {"text", row->event.text},
            {"detail", detailOf(*row)}};
}

Json jsonOf(const std::vector<HistoryRow>& rows)
{
    Json all = Json::array();
    for (const HistoryRow& row : rows)
        all.push_back(jsonOf(std::optional(row)));
    return all;
}

// Per mille in the history, per cent for people.
double percentOf(const Json& detail, const char* key)
{
    const auto found = detail.find(key);
    return found != detail.end() && found->is_number() ? found->get<double>() / 10 : 0;
}

std::string ago(WallMillis then, WallMillis at)
{
    const std::int64_t seconds = (at - then) / 1000;
    return seconds < 120 ? std::to_string(seconds) + " s earlier"
                         : std::to_string(seconds / 60) + " min earlier";
}

long long numberOf(const Json& detail, const char* key)
{
    const auto found = detail.find(key);
    return found != detail.end() && found->is_number() ? found->get<long long>() : 0;
}

bool keepsTheInterval(const HistoryRow& decision)
{
    const Json detail = detailOf(decision);
    const long long wasMs = numberOf(detail, "was_ms");
    return wasMs != 0 && wasMs == numberOf(detail, "interval_ms");
}

// The newest and the one before it; of one that changed nothing, the last that did.
std::vector<HistoryRow> tellingOf(const std::vector<HistoryRow>& decisions)
{
    if (decisions.size() <= 2) return decisions;
    const auto change = std::find_if_not(decisions.rbegin(), decisions.rend(), keepsTheInterval);
    const bool earlier = change != decisions.rbegin() && change != decisions.rend();
    return {earlier ? *change : decisions[decisions.size() - 2], decisions.back()};
}

std::string groundsOf(const HistoryRow& decision)
{
    const Json from = detailOf(decision);
    return line("    based on: forecast %.3g %% (%.3g to %.3g), actual %.3g %%, backlog %.3f s\n",
                percentOf(from, "p50"), percentOf(from, "p10"), percentOf(from, "p90"),
                percentOf(from, "actual"), percentOf(from, "backlog") / 100);
}

std::string lastChangeOf(const ShardMoment& moment)
{
    const auto change =
        std::find_if_not(moment.decisions.rbegin(), moment.decisions.rend(), keepsTheInterval);
    if (change == moment.decisions.rend()) return {};
    const Json detail = detailOf(*change);
    if (numberOf(detail, "was_ms") == 0) return {};
    return line("  interval changed: from %lld to %lld ms (", numberOf(detail, "was_ms"),
                numberOf(detail, "interval_ms"))
           + ago(change->event.wallMs, moment.at) + ")\n";
}

// The history keeps fewer samples the older they are.
Result<std::optional<HistoryRow>> thinnedSample(const ReadRows& read, ShardId shard, WallMillis at)
{
    FS_TRY(const auto newest, lastOf(read, "sample", shard, HistoryQuery{}.until));
    if (!newest || newest->event.wallMs <= at) return {std::nullopt};
    return lastOf(read, "sample", shard, at, at - (newest->event.wallMs - at) / 2);
}

Result<std::optional<HistoryRow>> lastComparison(const ReadRows& read, WallMillis until)
{
    HistoryQuery query;
    query.kind = "interval";
    query.until = until;
    query.limit = kDecisionsSearched;
    FS_TRY(const std::vector<HistoryRow> rows, read(query));
    std::optional<HistoryRow> last;
    for (const HistoryRow& row : rows) {
        if (row.event.code == EventCode::kIntervalsCompared) last = row;
        const bool setsPolicy = row.event.code == EventCode::kIntervalSet && !row.event.shard;
        if (setsPolicy) last.reset();
    }
    return last;
}

}  // namespace

Result<ShardMoment> lookAt(const ReadRows& read, ShardId shard, std::optional<WallMillis> at)
{
    ShardMoment answer;
    answer.shard = shard;
    if (!at) {
        FS_TRY(const auto newest,
               lastOf(read, "sample", shard, std::numeric_limits<WallMillis>::max()));
        if (newest) at = newest->event.wallMs;
    }
    if (!at) {
        return Error{Errc::kNotFound, "no data for " + nameOf(shard)
                                          + ": the shard did not exist, or the run was too "
                                            "short for a sample: see `history --kind sample`"};
    }
    answer.at = *at;
    FS_TRY(answer.sample, lastOf(read, "sample", shard, answer.at, answer.at - 3 * kSampleEveryMs));
    if (!answer.sample) {
        FS_TRY(answer.sample, thinnedSample(read, shard, answer.at));
        if (answer.sample) answer.at = answer.sample->event.wallMs;
    }
    if (!answer.sample) {
        return Error{Errc::kNotFound, "no data for " + nameOf(shard) + " at "
                                          + timeText(answer.at)
                                          + ": no engine was running, the shard did not exist, "
                                            "or the history has expired: omit the time to get the "
                                            "latest sample"};
    }
    const WallMillis then = answer.sample->event.wallMs;
    FS_TRY(answer.next, lastOf(read, "sample", shard, then + 3 * kSampleEveryMs / 2, then + 1));
    HistoryQuery query;
    query.kind = "decision";
    query.shard = shard;
    query.until = answer.at;
    query.limit = kDecisionsSearched;
    FS_TRY(const std::vector<HistoryRow> decisions, read(query));
    answer.decisions = tellingOf(decisions);
    FS_TRY(answer.gain, lastComparison(read, answer.at));
    FS_TRY(answer.move, lastOf(read, "move", shard, answer.at));
    FS_TRY(answer.checkpoint, lastOf(read, "checkpoint", shard, answer.at));
    FS_TRY(answer.recovery, lastOf(read, "recovery", shard, answer.at));
    for (const char* kind : {"move", "drill", "recovery", "command"}) {
        HistoryQuery all;
        all.kind = kind;
        all.since = answer.at - kAroundMs;
        all.until = answer.at;
        all.limit = 8;
        FS_TRY(const std::vector<HistoryRow> rows, read(all));
        // Only old history files contain dry runs.
        for (const HistoryRow& row : rows)
            if (!row.event.shard && row.event.text.find("(dry run)") == std::string::npos)
                answer.around.push_back(row);
    }
    std::sort(answer.around.begin(), answer.around.end(),
              [](const auto& a, const auto& b) { return a.event.wallMs < b.event.wallMs; });
    return answer;
}

std::string textOf(const ShardMoment& answer,
                   const std::function<std::string(const std::string&)>& shown)
{
    const Json now = detailOf(*answer.sample);
    std::string out = nameOf(answer.shard) + " at " + timeText(answer.at) + " UTC, on "
                      + nameOf(answer.sample->event.node.value_or(NodeId{})) + "\n";
    out += line("  load: %.3g %% of a node, forecast for the next second %.3g %%",
                percentOf(now, "actual"), percentOf(now, "predicted"));
    if (answer.next) out += line("; actual %.3g %%", percentOf(detailOf(*answer.next), "actual"));
    out += "\n";
    out += line("  lag: %lld records; %lld to replay if its node had failed\n",
                numberOf(now, "lag"), numberOf(now, "buffered_records"));
    out += lastChangeOf(answer);
    if (!answer.decisions.empty()) {
        const HistoryRow& decision = answer.decisions.back();
        out += "  interval: " + shown(decision.event.text) + " ("
               + ago(decision.event.wallMs, answer.at) + ")\n";
        out += groundsOf(decision);
    }
    if (answer.decisions.size() > 1 && !keepsTheInterval(answer.decisions.back())) {
        const HistoryEvent& before = answer.decisions.front().event;
        // Its reason is mostly that of the line above, with other figures.
        const std::string what =
            nameOf(answer.shard) + ": checkpoint every "
            + std::to_string(numberOf(detailOf(answer.decisions.front()), "interval_ms")) + " ms";
        out += "    previously: " + shown(what) + " (" + ago(before.wallMs, answer.at) + ")\n";
        out += groundsOf(answer.decisions.front());
    }
    if (answer.gain) {
        out += "  all shards: " + shown(answer.gain->event.text) + " ("
               + ago(answer.gain->event.wallMs, answer.at) + ")\n";
    }
    const std::pair<const char*, const std::optional<HistoryRow>*> last[] = {
        {"moved", &answer.move}, {"saved", &answer.checkpoint}, {"restored", &answer.recovery}};
    for (const auto& [what, row] : last) {
        if (!*row) continue;
        out += std::string("  last ") + what + ": " + shown((*row)->event.text) + " ("
               + ago((*row)->event.wallMs, answer.at) + ")\n";
    }
    if (!answer.around.empty()) out += "  in the preceding minute:\n";
    for (const HistoryRow& row : answer.around)
        out += "    " + timeText(row.event.wallMs) + " " + shown(row.kind) + ": "
               + shown(row.event.text) + "\n";
    return out;
}

std::string jsonOf(const ShardMoment& moment)
{
    const Json json = {
        {"shard", moment.shard.value},           {"at_ms", moment.at},
        {"sample", jsonOf(moment.sample)},       {"next_second", jsonOf(moment.next)},
        {"decisions", jsonOf(moment.decisions)}, {"moved", jsonOf(moment.move)},
        {"saved", jsonOf(moment.checkpoint)},    {"restored", jsonOf(moment.recovery)},
        {"around", jsonOf(moment.around)},       {"gain", jsonOf(moment.gain)}};
    return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace foreshard
