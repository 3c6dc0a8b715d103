#include "engine/server/host/load_transfer.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/control/memory/capacity_clock.h"
#include "engine/control/memory/load_history.h"
#include "engine/forecast/capacity/load_trace.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

constexpr const char* kExportHeader = "timestamp,load\n";
// The engine accepts commands of up to 1 MiB.
constexpr Minute kMinutesPerCommand = 21 * kMinutesPerDay;

template <class Answer>
Result<Answer> answerTo(const EngineRequest& request, CommandBody body)
{
    FS_TRY(Message message, request(std::move(body)));
    const auto* reply = std::get_if<CommandReply>(&message);
    if (reply != nullptr && !reply->ok) return reply->error();
    return std::get<Answer>(std::move(message));
}

Result<ClusterSnapshot> statusWithHistory(const EngineRequest& request)
{
    FS_TRY(ClusterSnapshot status, answerTo<ClusterSnapshot>(request, StatusCommand{}));
    if (status.capacity.nowMs != 0) return status;
    return Error{Errc::kBusy,
                 "the engine has no load history: it is still starting or is an older version: try "
                 "again, or upgrade it"};
}

std::string minuteStamp(Minute minute)
{
    const std::string time = isoMoment(startOfMinute(minute));
    return time.substr(0, time.find('.')) + "Z";
}

double loadInNodes(const MinuteLoad& minute) { return static_cast<double>(minute.load) / kOneNode; }

Result<TraceOptions> importOptions(const LoadImport& flags)
{
    if (!std::isfinite(flags.scale) || flags.scale <= 0)
        return Error{Errc::kInvalid, "--scale: invalid value: use a number above 0"};
    const std::int64_t stepMs = parseSpanMs(flags.step).value_or(0);
    if (!flags.step.empty() && stepMs <= 0)
        return Error{Errc::kInvalid,
                     "--step " + flags.step + ": invalid duration: use 1m or 30m, for example"};
    return TraceOptions{flags.column, static_cast<double>(stepMs) / 60'000};
}

// The part of the trace that lies in the history at `now`. Each value holds for its whole step.
Result<LoadSeries> placedTrace(const LoadTrace& trace, double nodesPerValue, double ratePerValue,
                               Minute now)
{
    const Minute length = std::ssize(trace.values) * trace.stepMinutes;
    const Minute first = trace.hasTimes
                             ? trace.first + seasonalShift(trace.first, trace.first + length, now)
                             : now - length;
    LoadSeries series{std::max(first, now - kLoadHistoryMinutes), {}};
    Ppm peak = 0;
    while (series.end() < std::min(now, first + length)) {
        const auto step = static_cast<std::size_t>((series.end() - first) / trace.stepMinutes);
        const double load = trace.values[step] * nodesPerValue * kOneNode;
        series.minutes.push_back({std::isnan(load) ? MinuteLoad::kMissing : clampPpm(load)});
        if (load > 0)
            series.minutes.back().recordsPerSecond =
                static_cast<float>(trace.values[step] * ratePerValue);
        peak = std::max(peak, series.minutes.back().load);
    }
    if (peak > 0 && peak < kLoadMax) return series;
    return Error{Errc::kInvalid,
                 std::string("its peak is ")
                     + (peak > 0 ? "1000 nodes or more" : "below a millionth of a node")
                     + ": check --column, --unit and --scale"};
}

}  // namespace

Result<double> loadOfOneRecord(const ClusterSnapshot& status)
{
    double records = 0;
    double nanos = 0;
    for (const ShardSnapshot& shard : status.shards) {
        if (shard.stage == 0) records += static_cast<double>(shard.recordsIn);
        nanos += static_cast<double>(shard.recordsIn) * shard.nanosPerRecord;
    }
    if (nanos > 0 && records > 0) return nanos / records * status.capacity.clockSpeed / 60e9;
    return Error{Errc::kBusy,
                 "cannot convert records to load: the engine has not measured the cost of a record "
                 "yet: wait for input, or use --unit nodes with --scale"};
}

Result<std::string> exportLoadHistory(const EngineRequest& request, bool json)
{
    if (const auto status = statusWithHistory(request); !status.ok()) return status.error();
    FS_TRY(const CommandReply reply,
           answerTo<CommandReply>(request, LoadHistoryCommand{0, kLoadHistoryMinutes}));
    std::string csv = kExportHeader;
    nlohmann::json rows = nlohmann::json::array();
    Minute minute = reply.series.first;
    for (const MinuteLoad& one : reply.series.minutes) {
        const std::string time = minuteStamp(minute++);
        if (one.load == MinuteLoad::kMissing) continue;
        if (json) rows.push_back({{"timestamp", time}, {"load", loadInNodes(one)}});
        csv += time + "," + std::to_string(loadInNodes(one)) + "\n";
    }
    return json ? nlohmann::json{{"minutes", rows}}.dump(2) + "\n" : csv;
}

Result<CommandReply> importLoadHistory(const EngineRequest& request, const LoadImport& flags)
{
    FS_TRY(const TraceOptions options, importOptions(flags));
    FS_TRY(const Bytes text, PosixDisk().readWhole(flags.file));
    FS_TRY(const LoadTrace trace, parseLoadTrace(flags.file, text, options));
    FS_TRY(const ClusterSnapshot status, statusWithHistory(request));
    double nodesPerValue = flags.scale;
    double ratePerValue = 0;
    if (flags.unit.empty() ? !text.starts_with(kExportHeader) : flags.unit == "records") {
        FS_TRY(const double load, loadOfOneRecord(status));
        nodesPerValue *= load / trace.stepMinutes;
        ratePerValue = flags.scale * status.capacity.clockSpeed / 60 / trace.stepMinutes;
    }
    FS_TRY(const LoadSeries series,
           placedTrace(trace, nodesPerValue, ratePerValue, minuteOfTime(status.capacity.nowMs))
               .during("import " + flags.file));
    CommandReply reply;
    for (Minute first = series.first; first < series.end(); first += kMinutesPerCommand) {
        const auto begin = series.minutes.begin() + (first - series.first);
        const auto end = begin + std::min(kMinutesPerCommand, series.end() - first);
        FS_TRY(reply, answerTo<CommandReply>(request, SeedLoadCommand{{first, {begin, end}}}));
    }
    const double peak = loadInNodes(std::ranges::max(series.minutes, {}, &MinuteLoad::load));
    reply.message = (flags.dryRun ? "dry run: would import " : "imported ")
                    + minuteStamp(series.first) + " to " + minuteStamp(series.end())
                    + " with a peak of " + nlohmann::json(peak).dump()
                    + " nodes; measured minutes are unchanged";
    return reply;
}

}  // namespace foreshard
