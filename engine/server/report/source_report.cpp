#include "engine/server/report/source_report.h"

#include "engine/server/report/reject_keys.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

using Json = nlohmann::ordered_json;

std::uint64_t lagOf(const SourcePart& part) { return part.end - std::min(part.end, part.position); }

Json rejectJson(const RejectNote& note)
{
    if (note.line == 0) return nullptr;
    return {{"line", note.line},
            {"reason", rejectReasonKey(note.reason)},
            {"reason_code", rejectReasonName(note.reason)}};
}

Json rejectsJson(const SourceSnapshot& source)
{
    Json byReason = Json::object();
    for (std::size_t i = 0; i < source.rejectsByReason.size(); ++i) {
        if (source.rejectsByReason[i] == 0) continue;
        byReason[rejectReasonKey(static_cast<RejectReason>(i))] = source.rejectsByReason[i];
    }
    Json samples = Json::array();
    for (const RejectSample& one : source.rejectSamples)
        samples.push_back({{"offset", one.offset},
                           {"origin", one.part},
                           {"line", one.line},
                           {"reason", rejectReasonName(one.reason)},
                           {"text", one.text}});
    return {{"by_reason", byReason},
            {"lines", source.rejectedLines},
            {"first", rejectJson(source.firstReject)},
            {"last", rejectJson(source.newestReject)},
            {"samples", samples}};
}

Json shuffleJson(const ShuffleSight& shuffle)
{
    return {{"rows_sent", shuffle.rowsSent},
            {"rows_received", shuffle.rowsReceived},
            {"bytes_sent", shuffle.bytesSent},
            {"busy", shuffle.busy},
            {"slowest_partition", shuffle.slowest == 0 ? Json() : Json(shuffle.slowest - 1)}};
}

std::string shuffleLine(const ShuffleSight& shuffle)
{
    if (shuffle == ShuffleSight{}) return {};
    std::string text = "\n  shuffle: " + std::to_string(shuffle.rowsSent) + " rows sent, "
                       + std::to_string(shuffle.rowsReceived) + " received";
    if (shuffle.slowest == 0) return text;
    return text + "; partition " + std::to_string(shuffle.slowest - 1)
           + " has the lowest watermark";
}

Json eventTimeJson(const std::vector<TableTime>& times)
{
    const auto moment = [](std::int64_t ms) { return ms == kNoTime ? Json() : Json(ms); };
    Json tables = Json::array();
    for (const TableTime& time : times)
        tables.push_back({{"table", time.table},
                          {"stream_time_ms", moment(time.streamMs)},
                          {"held_by", time.isHeldBack() ? Json(time.input) : Json()},
                          {"quiet_ms", time.isHeldBack() ? Json(time.inputQuietMs) : Json()}});
    return tables;
}

}  // namespace

std::string watermarkLines(const SourceSnapshot& source)
{
    std::string text;
    for (const TableTime& time : source.sight.times) {
        if (!time.isHeldBack()) continue;
        text += "watermark" + (time.table.empty() ? "" : " of " + printable(time.table))
                + ": held back by " + printable(time.input);
        if (isEventTime(time.streamMs)) text += " at event time " + isoMoment(time.streamMs);
        if (const std::int64_t seconds = time.inputQuietMs / 1000; seconds > 0)
            text += ", quiet for " + std::to_string(seconds) + " s";
        text += time.active ? "\n" : "; the option idle limits this wait\n";
    }
    return text;
}

Json sourceJson(const SourceSnapshot& source)
{
    Json parts = Json::array();
    for (const SourcePart& part : source.sight.parts)
        parts.push_back({{"name", part.name},
                         {"position", part.position},
                         {"end", part.end},
                         {"lag", lagOf(part)},
                         {"state", part.state}});
    return {{"uri", source.uri},
            {"records_rejected", source.recordsRejected},
            {"records_invalid_utf8", source.bytesInvalidUtf8},
            {"filtered", source.recordsFiltered},
            {"blank", source.blankLines},
            {"times_unreadable", source.timesUnreadable},
            {"instruction_set", source.instructionSet},
            {"slow_path_rows", source.slowRows},
            {"next_offset", source.nextOffset},
            {"end", source.end},
            {"last_reject", source.lastReject},
            {"rejects", rejectsJson(source)},
            {"problem", source.problem},
            {"problem_code", problemCodeOf(source)},
            {"note", source.note},
            {"acknowledgement", source.acknowledgement},
            {"waiting_for", source.sight.waitingFor},
            {"unit", source.sight.unit},
            {"lag", source.sight.lag},
            {"retained_wal_bytes", source.sight.retainedBytes},
            {"shuffle", shuffleJson(source.sight.shuffle)},
            {"watermarks", eventTimeJson(source.sight.times)},
            {"part_count", source.sight.partCount},
            {"parts", parts}};
}

std::string sourceLines(const SourceSnapshot& source)
{
    constexpr std::size_t kPartsShown = 12;
    const SourceSight& sight = source.sight;
    std::string text = "\nsource: " + printable(source.uri);
    if (sight.partCount > 0)
        text += ", " + std::to_string(sight.lag) + ' ' + printable(sight.unit) + " of lag";
    if (sight.retainedBytes > 0)
        text += "\n  PostgreSQL retains " + std::to_string(sight.retainedBytes) + " bytes of WAL";
    text += shuffleLine(sight.shuffle);
    if (!source.acknowledgement.empty()) text += "\n  " + printable(source.acknowledgement);
    if (!source.instructionSet.empty())
        text += "\n  vector scan: " + printable(source.instructionSet) + "; "
                + std::to_string(source.slowRows) + " rows took the slow path";
    std::vector<SourcePart> parts = sight.parts;
    std::stable_sort(parts.begin(), parts.end(),
                     [](const auto& a, const auto& b) { return lagOf(a) > lagOf(b); });
    parts.resize(std::min(parts.size(), kPartsShown));
    for (const SourcePart& part : parts)
        text += "\n  " + printable(part.name) + ": at " + std::to_string(part.position) + " of "
                + std::to_string(part.end) + (part.state.empty() ? "" : ", ")
                + printable(part.state);
    if (sight.partCount > parts.size())
        text += "\n  and " + std::to_string(sight.partCount - parts.size()) + " more: see --json";
    for (std::size_t i = 0; i < source.rejectsByReason.size(); ++i)
        if (source.rejectsByReason[i] > 0)
            text += "\n  " + std::to_string(source.rejectsByReason[i])
                    + " rejected: " + rejectReasonText(static_cast<RejectReason>(i));
    return text;
}

}  // namespace foreshard
