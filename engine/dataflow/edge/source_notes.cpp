#include "engine/dataflow/edge/source_notes.h"

#include "engine/connectors/format/readable.h"
#include "engine/connectors/format/row_scan.h"
#include "engine/common/model/rows/more_values.h"
#include "engine/connectors/source/shares/share.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr Nanos kOpenRowNamed = 2s;
constexpr std::uint64_t kMebi = 1U << 20U;
constexpr std::uint64_t kRecordsWithoutField = 10'000;  // then it will not come

// The second one of a reason gives way to a newer one.
void addSample(std::vector<RejectSample>& samples, const ParsedBatch& parsed, std::size_t i)
{
    constexpr std::size_t kSampleBytes = 240;
    const RecordView record = parsed.records[i];
    const auto same = [&record](const RejectSample& one) { return one.reason == record.reason; };
    const auto first = std::find_if(samples.begin(), samples.end(), same);
    if (first != samples.end())
        samples.erase(std::remove_if(first + 1, samples.end(), same), samples.end());
    const auto detail = parsed.rejects.details.find(i);
    const bool hasDetail = detail != parsed.rejects.details.end();
    samples.push_back({record.offset, parsed.lines[i], record.reason, parsed.originOf(i),
                       readable(hasDetail ? detail->second : lineOf(record), kSampleBytes)});
}

}  // namespace

void SourceNotes::begin(const std::string& uri, Offset nextOffset)
{
    report_.uri = uri;
    report_.instructionSet = rowScanners().front().instructionSet;
    report_.nextOffset = report_.startOffset = nextOffset;
}

void SourceNotes::continues(const std::string& note)
{
    if (report_.note.empty()) report_.note = note;
}

void SourceNotes::ended(bool end)
{
    report_.end = end;
    sayAbsent();
}

// A word that is misspelt would otherwise only give empty results.
void SourceNotes::sayAbsent()
{
    const bool enough = report_.end ? records_ > 0 : records_ >= kRecordsWithoutField;
    if (absentField_.empty() || !enough) return;
    continues("no record so far has the field '" + absentField_
              + "': its aggregates stay empty: check its spelling in the job");
}

void SourceNotes::saw(SourceSight sight)
{
    const auto lag = [](const SourcePart& part) {
        return part.end - std::min(part.end, part.position);
    };
    sight.partCount = sight.parts.size();
    sight.lag = 0;
    for (const SourcePart& part : sight.parts)
        sight.lag += lag(part);
    if (sight.parts.size() > SourceSight::kPartsMax) {
        std::stable_sort(sight.parts.begin(), sight.parts.end(),
                         [&](const auto& a, const auto& b) { return lag(a) > lag(b); });
        sight.parts.resize(SourceSight::kPartsMax);
    }
    report_.sight = std::move(sight);
}

void SourceNotes::taken(const ParsedBatch& parsed)
{
    records_ += parsed.records.size();
    absentField_ = parsed.absentField;
    sayAbsent();
    if (parsed.repeated.seen)
        continues(
            "some local times occur twice because daylight saving time ends: rows after a large "
            "step "
            "back in time count for the second hour: times with a UTC offset avoid "
            "this ambiguity");
    report_.slowRows += parsed.slowRows;
    report_.recordsRejected += parsed.rejected;
    report_.rejectedLines += parsed.rejectedLines;
    report_.recordsFiltered += parsed.filtered;
    report_.blankLines += parsed.blankLines;
    report_.timesUnreadable += parsed.timesUnreadable;
    report_.bytesInvalidUtf8 += parsed.invalidUtf8;
    if (parsed.rejected == 0) return;
    report_.rejectsByReason.resize(kRejectReasonCount);
    for (std::size_t reason = 0; reason < parsed.byReason.size(); ++reason)
        report_.rejectsByReason[reason] += parsed.byReason[reason];
    std::array<std::uint64_t, kRejectReasonCount> seen{};
    std::size_t newest = 0;
    for (std::size_t i = 0; i < parsed.records.size(); ++i) {
        const RejectReason reason = parsed.records.reasons[i];
        if (!isFault(reason)) continue;
        const auto r = static_cast<std::size_t>(reason);
        if (++seen[r] == 1 || seen[r] == parsed.byReason[r])
            addSample(report_.rejectSamples, parsed, i);
        newest = i;
        report_.newestReject = {parsed.lines[i], reason};
        if (report_.firstReject.line == 0) report_.firstReject = report_.newestReject;
    }
    const std::string& origin = parsed.originOf(newest);
    report_.lastReject = "line " + std::to_string(report_.newestReject.line)
                         + (origin.empty() ? "" : " of " + readable(origin, 256)) + ": "
                         + rejectReasonText(report_.newestReject.reason);
}

void SourceNotes::durable(std::uint64_t records, const SourcePosition& after)
{
    report_.recordsIn += records;
    report_.nextOffset = after.nextOffset;
    report_.bytesIn = after.byte;
    report_.streamTimeMs = after.streamTimeMs;
}

void SourceNotes::fullDisk(const std::string& directory)
{
    report_.problemCode = ProblemCode::kDiskFull;
    report_.problem = "reading has stopped: the disk of " + directory
                      + " is full: free some space, and reading resumes automatically";
}

void SourceNotes::lowSpace(const std::string& directory, std::uint64_t freeBytes,
                           std::uint64_t lowBytes)
{
    report_.problemCode = ProblemCode::kDiskLow;
    report_.problem = "reading has stopped: the disk of " + directory + " has "
                      + std::to_string(freeBytes / kMebi) + " MiB left, and "
                      + std::to_string(lowBytes / kMebi)
                      + " MiB are reserved for checkpoints: free some space, and reading "
                        "resumes automatically; --retain-bytes limits the retained records";
}

void SourceNotes::openRow(std::uint64_t line, Instant now)
{
    if (report_.problem.empty()) problem(ProblemCode::kSourceWaiting, report_.sight.waitingFor);
    for (const SourcePart& part : report_.sight.parts) {
        if (!report_.problem.empty() || part.state != std::string_view(kEndsInsideRow)) continue;
        problem(ProblemCode::kRowUnterminated,
                "the last row of " + readable(part.name, 256)
                    + " is not read: the file ends without a line break: append one");
    }
    if (line != openRowLine_) {
        openRowLine_ = line;
        openRowSince_ = now;
    }
    if (line == 0 || now - openRowSince_ < kOpenRowNamed || !report_.problem.empty()) return;
    report_.problemCode = ProblemCode::kRowUnterminated;
    report_.problem = "the row at line " + std::to_string(line) + " of " + report_.uri
                      + " has been open for "
                      + std::to_string((now - openRowSince_).count() / 1'000'000'000)
                      + " s: an unclosed quote blocks the following lines: close the quote in "
                        "the source; otherwise the row is rejected at the end of the source or "
                        "after --record-max";
}

}  // namespace foreshard
