#include "app/cli/run/source_verdict.h"

#include "app/cli/commands.h"
#include "engine/server/host/run_options.h"

#include <algorithm>

namespace foreshard {
namespace {

constexpr std::uint64_t kFew = 10;

std::uint64_t rejectsFor(const SourceSnapshot& source, RejectReason reason)
{
    const auto i = static_cast<std::size_t>(reason);
    return i < source.rejectsByReason.size() ? source.rejectsByReason[i] : 0;
}

// Lines that go on with a log entry do not count, unless nothing else was found. Where an earlier
// start took rows, a few bad ones that come alone say nothing of the flags.
bool mostRejected(const SourceSnapshot& source)
{
    const std::uint64_t rejected = source.recordsRejected
                                   - rejectsFor(source, RejectReason::kGrownLine)
                                   - rejectsFor(source, RejectReason::kLostInput);
    if (rejected == 0 || (source.startOffset > 0 && rejected <= kFew)) return false;
    const std::uint64_t rows = rejected - rejectsFor(source, RejectReason::kContinuation);
    const std::uint64_t fine = source.recordsIn + source.recordsFiltered;
    return fine == 0 || rows > fine;
}

Error mostRejectedError(const SourceSnapshot& source)
{
    const std::uint64_t rows = source.recordsRejected + source.recordsIn + source.recordsFiltered;
    return {Errc::kIo, "most rows were rejected, "
                           + std::to_string(source.recordsRejected) + " of "
                           + std::to_string(rows)
                           + ": the job's fields or the format do not match the source: correct "
                             "them, and run with --reprocess "
                             "(replaces the sinks' rows) or a new data directory"};
}

// Only where the comma cannot be the row's delimiter.
bool hasCommaInNumber(BytesView row)
{
    const auto isDigit = [](char c) { return c >= '0' && c <= '9'; };
    if (row.starts_with('{') || row.find_first_of(";\"|\\") == BytesView::npos) return false;
    for (std::size_t at = 1; at + 1 < row.size(); ++at)
        if (row[at] == ',' && isDigit(row[at - 1]) && isDigit(row[at + 1])) return true;
    return false;
}

std::string settingName(std::string flag, bool sql)
{
    if (sql) std::ranges::replace(flag, '-', '_');
    return (sql ? "table option " : "--") + flag;
}

}  // namespace

Result<RejectLimit> RejectLimit::parse(const std::string& text)
{
    RejectLimit limit;
    FS_TRY(limit.limit_, parseRowLimit("--max-rejects", text));
    return limit;
}

Status RejectLimit::check(const SourceSnapshot& source, bool end)
{
    if (!limit_.given()) return end && mostRejected(source) ? mostRejectedError(source) : Status{};
    // Rejected rows are counted when they are read, the others once they are durable.
    const Offset read =
        std::max(source.nextOffset,
                 source.rejectSamples.empty() ? 0 : source.rejectSamples.back().offset + 1);
    const std::uint64_t rows =
        end ? source.recordsRejected + source.recordsIn + source.recordsFiltered
            : read - source.startOffset;
    if (verdict_.ok() && (end ? limit_.isPassed(source.recordsRejected, rows)
                              : limit_.isPassedSoFar(source.recordsRejected, rows)))
        verdict_ =
            Error{Errc::kIo,
                  std::to_string(source.recordsRejected) + " of " + std::to_string(rows)
                      + " rows were rejected, more than --max-rejects " + limit_.text
                      + ": see the reasons with `foreshard rejects`; a restart resumes after them"};
    return verdict_;
}

Status checkOperators(const ClusterSnapshot& last, const RowLimit& late)
{
    using std::to_string;
    if (last.deadLetters > std::max(kFew, last.recordsApplied))
        return Error{
            Errc::kIo,
            "the operator failed on most records, " + to_string(last.deadLetters) + " of "
                + to_string(last.deadLetters + last.recordsApplied)
                + ": it does not match the stream: correct it, and use a new data directory"};
    for (const StageSnapshot& stage : last.stages) {
        if (!late.isPassed(stage.figures.late, stage.figures.rowsIn)) continue;
        return Error{Errc::kIo,
                     "stage " + to_string(stage.number) + ": " + to_string(stage.figures.late)
                         + " of " + to_string(stage.figures.rowsIn)
                         + " rows were late, more than --max-late " + late.text
                         + ": increase the interval of WATERMARK FOR, and run with --reprocess "
                           "(replaces the sinks' rows)"};
    }
    for (const OperatorSnapshot& one : last.operators) {
        if (!late.isPassed(one.figures.late, last.recordsApplied)) continue;
        return Error{Errc::kIo, "operator " + one.name + ": " + to_string(one.figures.late) + " of "
                                    + to_string(last.recordsApplied)
                                    + " records were late, more than --max-late " + late.text
                                    + ": increase its &lateness=, and run with --reprocess "
                                      "(replaces the sinks' rows)"};
    }
    return {};
}

void sayOfSource(const SourceSnapshot& source, const std::string& data, bool sql)
{
    const auto leftOut = [](const SourcePart& part) { return part.skipped; };
    const std::vector<SourcePart>& parts = source.sight.parts;
    if (const auto first = std::find_if(parts.begin(), parts.end(), leftOut);
        first != parts.end()) {
        const auto more = std::count_if(first + 1, parts.end(), leftOut);
        say(first->name + " was " + first->state
            + (more > 0 ? "; so were " + std::to_string(more) + " other files" : ""));
    }
    if (!source.note.empty()) say(source.note, Tone::kWarning);
    if (source.recordsRejected > 0) {
        const std::string file = source.rejectSamples.empty() ? "" : source.rejectSamples[0].part;
        std::string reasons;
        for (int i = 0; i < kRejectReasonCount; ++i) {
            const auto reason = static_cast<RejectReason>(i);
            const std::uint64_t count = rejectsFor(source, reason);
            if (count == 0) continue;
            reasons += (reasons.empty() ? "" : ", ") + std::to_string(count) + " \""
                       + rejectReasonText(reason) + '"';
        }
        const auto counted = [](std::uint64_t count, const char* noun) {
            return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
        };
        const bool one = source.recordsRejected == 1;
        say(counted(source.recordsRejected, "row") + " (" + counted(source.rejectedLines, "line")
                + (one ? ") was" : ") were") + " rejected in this run"
                + (one ? ", at line " : " (" + reasons + "), the first one at line ")
                + std::to_string(source.firstReject.line) + (file.empty() ? "" : " of " + file)
                + ": " + rejectReasonText(source.firstReject.reason)
                + (one ? "" : ", the last one at " + source.lastReject)
                + ": list rejects with `foreshard rejects --data " + data
                + (sql ? "`, then apply them with `foreshard retry`, or correct the table and "
                         "run with --reprocess (replaces the sinks' rows)"
                       : "`, or reprocess them with `foreshard retry --rejects --data " + data
                             + '`'),
            Tone::kWarning);
    }
    if (rejectsFor(source, RejectReason::kKeyNotUtf8) > 0)
        say("if the text is not UTF-8, specify its " + settingName("encoding", sql)
            + ", such as latin1");
    if (rejectsFor(source, RejectReason::kContinuation) > 0)
        say("for multi-line records, specify how each begins with "
            + settingName("record-start", sql));
    if (source.recordsFiltered > 0 && source.recordsIn > 0)
        say((sql ? "heartbeats and other events without a change in this run: "
                 : "rows filtered out by --where in this run: ")
                + std::to_string(source.recordsFiltered),
            Tone::kNote);
    if (source.timesUnreadable > 0) {
        say(std::to_string(source.timesUnreadable)
                + " records have an unreadable time: they were applied with an unknown time: "
                  "check --time, or specify --time-format",
            Tone::kWarning);
    }
}

void sayOfValues(const SourceSnapshot& source, const std::vector<std::string>& dialect, bool sql)
{
    const auto isGiven = [&dialect](const char* option) {
        return std::ranges::any_of(dialect,
                                   [option](auto& word) { return word.starts_with(option); });
    };
    const auto sampleOf = [&source](RejectReason reason) {
        const auto found = std::ranges::find(source.rejectSamples, reason, &RejectSample::reason);
        return found == source.rejectSamples.end() ? std::string() : found->text;
    };
    if (const std::string value = sampleOf(RejectReason::kColumnType); !value.empty()) say(value);
    if (sql && !sampleOf(RejectReason::kTooLong).empty())
        say("a row is too long: raise --record-max to read such rows");
    if (const std::string row = sampleOf(RejectReason::kTimeNotATime); !row.empty())
        say("the time cannot be read in " + row + ": specify its " + settingName("time-format", sql)
            + ", and " + settingName("time-year", sql) + " if it has no year");
    if (const std::string row = sampleOf(RejectReason::kFutureTime); !row.empty())
        say("this row would make the following rows late: " + row
            + ": if its time is correct, raise " + settingName("max-future", sql)
            + " or set it to off" + (sql ? "" : "; otherwise correct it with --let")
            + "; then run with --reprocess "
              "(replaces the sinks' rows)");
    if (const std::string row = sampleOf(RejectReason::kValueNotANumber);
        hasCommaInNumber(row) && !isGiven("decimal=") && !isGiven("thousands="))
        say("a number may contain a comma in " + row + ": specify "
            + (sql ? "decimal = ',' or thousands = ','" : "--decimal , or --thousands ,"));
    if (source.streamTimeMs >= 0 && source.streamTimeMs < 365 * kDayMs && !isGiven("time-format="))
        say("the event times are in 1970: they were read as seconds: for spreadsheet serials or "
            "day counts, use "
                + settingName("time-format", sql) + " excel or days; "
                + settingName("time-format", sql) + " s hides this message",
            Tone::kWarning);
}

}  // namespace foreshard
