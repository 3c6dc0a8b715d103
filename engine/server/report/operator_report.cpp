#include "engine/server/report/operator_report.h"

#include "engine/server/report/stage_report.h"
#include "engine/job/archive/archive.h"
#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/job/job.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/table/describe_job.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace foreshard {
namespace {

// Rounded up, in a unit that suits it.
std::string spanText(std::int64_t ms)
{
    static constexpr std::pair<const char*, std::int64_t> kUnits[] = {
        {"d", kDayMs}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1000}};
    for (const auto& [name, unit] : kUnits)
        if (ms >= 3 * unit) return std::to_string((ms + unit - 1) / unit) + name;
    return std::to_string(ms) + "ms";
}

// From how far the newest records in the boxes were out of order.
std::string latenessAdvice(const std::string& data)
{
    constexpr Offset kLookedAt = 1'000'000;
    constexpr std::int64_t kLongDelayMs = 3'600'000;
    RecordView worst;
    worst.streamTimeMs = 0;
    std::int64_t latestMs = kNoTime;
    Offset latestAt = 0;
    Offset closedBy = 0;       // the record that set the stream time of `worst`
    bool closedEarly = false;  // the stream time was ahead of every record
    const auto behind = [](const RecordView& one) { return one.streamTimeMs - one.eventTimeMs; };
    const auto look = [&](const RecordView& record) {
        const bool isData = record.kind == RecordKind::kData;
        if ((isData || record.eventTimeMs != 0) && record.eventTimeMs > latestMs) {
            latestMs = record.eventTimeMs;
            latestAt = record.offset;
        }
        if (!isData || behind(record) <= behind(worst)) return Status{};
        worst = record;
        closedBy = latestAt;
        closedEarly = record.streamTimeMs > latestMs;
        return Status{};
    };
    PosixDisk disk;
    const Result<Archive> archive = Archive::open(disk, data);
    const Offset end = archive.ok() ? archive->end() : 0;
    const bool read =
        archive.ok()
        && archive->rebuild(std::max(archive->begin(), end - std::min(end, kLookedAt)), end, look)
               .ok();
    const std::string next =
        ", and run with --reprocess (replaces the sinks' rows); `foreshard rejects --late --data "
        + data + "` lists them";
    if (!read || behind(worst) == 0) return "they are out of order: increase &lateness=" + next;
    if (closedEarly)
        return "the end of an earlier run, or &idle=, had closed their windows: use --keep-open "
               "for a source that grows between runs, or a longer &idle="
               + next;
    if (behind(worst) > kSpanMaxMs)
        return "the times " + isoMoment(worst.eventTimeMs) + " and " + isoMoment(worst.streamTimeMs)
               + " are too far apart: exclude the wrong one with --where or --max-future" + next;
    const std::string ofLongDelay = "; if a file arrived late, or the time at offset "
                                    + std::to_string(closedBy)
                                    + " is wrong, try --reprocess alone first";
    return "the worst had event time " + isoMoment(worst.eventTimeMs) + " at stream time "
           + isoMoment(worst.streamTimeMs) + ": add &lateness=" + spanText(behind(worst))
           + " to --operator" + next + (behind(worst) > kLongDelayMs ? ofLongDelay : "");
}

}  // namespace

nlohmann::ordered_json operatorsJson(const ClusterSnapshot& snapshot)
{
    using Json = nlohmann::ordered_json;
    Json all = Json::array();
    for (const OperatorSnapshot& one : snapshot.operators) {
        all.push_back(
            {{"name", one.name},
             {"operator", one.text},
             {"watermark_ms", one.watermarkMs == kNoTime ? Json() : Json(one.watermarkMs)},
             {"lag_ms", one.lagMs},
             {"open", one.figures.open},
             {"closed", one.figures.closed},
             {"late", one.figures.late},
             {"dropped", one.figures.dropped},
             {"state_bytes", one.figures.bytes}});
    }
    return all;
}

std::string operatorLines(const ClusterSnapshot& snapshot)
{
    using std::to_string;
    std::string text = stageTable(snapshot) + multiplicationLines(snapshot);
    for (const OperatorSnapshot& one : snapshot.operators) {
        const OperatorFigures& figures = one.figures;
        text += "operator "
                + printable(one.name == one.text ? one.name : one.name + " (" + one.text + ")")
                + ": " + to_string(figures.open);
        if (one.timed) {
            text += " open, " + to_string(figures.closed) + " closed, " + to_string(figures.late)
                    + " late, " + to_string(figures.dropped) + " dropped, ";
            text += one.watermarkMs == kNoTime ? "no watermark yet"
                                               : "watermark " + isoMoment(one.watermarkMs) + " ("
                                                     + to_string(one.lagMs) + " ms of lag)";
        }
        text += (one.timed ? ", " : " rows, ") + to_string(figures.bytes) + " bytes of state\n";
    }
    return text;
}

std::vector<std::string> notesOnJob(const StreamSchema& schema, bool ends)
{
    constexpr std::int64_t kLongDays = 30;
    std::vector<std::string> notes;
    const Result<JobDescription> described = describeJob(schema);
    if (!described.ok()) return notes;
    const JobDescription& job = *described;
    for (const OperatorPlan& plan : job.operators) {
        const std::int64_t days = (plan.spanMs + plan.latenessMs) / kDayMs;
        if (plan.kind == OperatorKind::kSession && plan.spanMs >= kLongDays * kDayMs)
            notes.push_back("operator " + plan.name + ": a session closes " + std::to_string(days)
                            + " days of event time after its last record (gap plus lateness), "
                              "or when the source ends: until then its key stays in memory and "
                              "the sink receives nothing, "
                              "unless you add &early=1h; `results` also shows open sessions");
        if (plan.timed() && plan.keepMs == kNeverMs && !ends)
            notes.push_back("operator " + plan.name
                            + ": its final rows stay on disk indefinitely for `results`: "
                              "limit this with &keep=7d, or use &keep=0 to write them only to the "
                              "sink");
    }
    const auto aggregates = [](const OperatorPlan& plan) { return !plan.aggregates.calls.empty(); };
    if (!schema.aggregates.empty()
        && std::none_of(job.operators.begin(), job.operators.end(), aggregates))
        notes.emplace_back("--agg is unused: none of the operators computes aggregates");
    return notes;
}

std::string lateText(const OperatorSnapshot& one)
{
    return "operator " + one.name + ": " + std::to_string(one.figures.late)
           + (one.figures.late == 1 ? " record was late, and is" : " records were late, and are")
           + " missing from results that had already closed";
}

std::vector<std::string> operatorWarnings(const ClusterSnapshot& snapshot)
{
    std::vector<std::string> warnings = stageWarnings(snapshot);
    const SourceSnapshot& source = snapshot.source;
    if (source.recordsFiltered > 0 && source.recordsIn == 0 && snapshot.stages.empty())
        warnings.push_back("--where filtered out all " + std::to_string(source.recordsFiltered)
                           + " rows: check the condition; text values need single quotes");
    std::string advice;
    for (const OperatorSnapshot& one : snapshot.operators) {
        if (one.figures.late == 0) continue;
        if (advice.empty()) advice = latenessAdvice(snapshot.dataDirectory);
        warnings.push_back(lateText(one) + ": " + advice);
    }
    return warnings;
}

}  // namespace foreshard
