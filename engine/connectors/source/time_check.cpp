#include "engine/connectors/source/time_check.h"

#include "engine/common/model/job/job.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/connectors/format/csv/dialect.h"
#include "engine/connectors/format/row_reader.h"
#include "engine/connectors/format/table_fields.h"

namespace foreshard {
namespace {

constexpr int kDecidingVotes = 5;
constexpr std::int64_t kImplausibleMs = 366 * kDayMs;
constexpr std::int64_t kClockStepMinMs = 600'000;
constexpr std::int64_t kClockStepMaxMs = 1'800'000;

// The rows after a jump in time vote on whether the jump is real.
struct JumpVote {
    std::int64_t jumpMs = 0;
    std::int64_t beforeMs = kNoTime;
    std::int64_t boundMs = 0;
    int returned = 0;  // to the time before the jump
    int others = 0;
    std::size_t rows = 0;

    bool isOver() const
    {
        return std::max(returned, others) >= kDecidingVotes || rows >= TimeCheck::kLookaheadRows;
    }
    void count(const RecordColumns& records, std::size_t row, std::size_t end)
    {
        for (; row < end && !isOver(); ++row, ++rows) {
            const std::int64_t ms = records.timeOf(row);
            if (ms == kNoTime) continue;
            const bool isEarlier = jumpMs - ms > boundMs;
            if (isEarlier && beforeMs == kNoTime) beforeMs = ms;
            // A row that would be late anyway shows an unsorted input, not a wrong time.
            ++(isEarlier && beforeMs - ms <= boundMs ? returned : others);
        }
    }
};

}  // namespace

Result<TimeCheck> TimeCheck::of(const StreamSchema& schema, std::size_t source)
{
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    TimeCheck made;
    if (job.reachMs() == 0 || !mayHaveEventTime(schema, source)) return made;
    made.placesRepeated_ = hasCurrentRules(schema);
    for (const OperatorPlan& plan : job.operators)
        made.clockStepMs_ = std::max(made.clockStepMs_, plan.latenessMs);
    made.clockStepMs_ = std::clamp(made.clockStepMs_, kClockStepMinMs, kClockStepMaxMs);
    made.boundMs_ =
        dialect.futureMaxMs.value_or(hasCurrentRules(schema) ? kDayMs + job.reachMs() : kNeverMs);
    return made;
}

bool TimeCheck::isImplausible(std::int64_t ms, std::int64_t afterMs, WallMillis nowMs) const
{
    return afterMs != kNoTime && ms - std::max(afterMs, nowMs) > std::max(boundMs_, kImplausibleMs);
}

std::size_t TimeCheck::check(ParsedBatch& batch, std::size_t first, std::size_t end,
                             const Outlook& outlook)
{
    const bool hasRepeated = placesRepeated_ && !batch.repeated.times.empty();
    for (std::size_t row = first; row < end; ++row) {
        if (hasRepeated) placeRepeated(batch, row);
        const std::int64_t ms = batch.records.timeOf(row);
        if (isJump(ms - latestMs_)) [[unlikely]] {
            const std::optional<bool> outlier = isOutlier(batch.records, row, end, outlook);
            if (!outlier) return row;
            if (*outlier) {
                decide(batch, row, kNoTime);
                continue;
            }
        }
        latestMs_ = std::max(latestMs_, ms);
    }
    return end;
}

std::optional<bool> TimeCheck::isOutlier(const RecordColumns& records, std::size_t row,
                                         std::size_t end, const Outlook& outlook) const
{
    const std::int64_t ms = records.timeOf(row);
    if (isImplausible(ms, latestMs_, outlook.nowMs)) return true;
    JumpVote vote{ms, latestMs_, boundMs_};
    vote.count(records, row + 1, end);
    for (const RecordColumns* later : outlook.following)
        vote.count(*later, 0, later->size());
    if (!vote.isOver() && !outlook.complete) return std::nullopt;
    // Of the only two rows of an input, either may be the wrong one.
    const bool isPair = latestMs_ == kNoTime && vote.returned == 1 && vote.others == 0;
    if (!isPair && vote.returned != vote.others) return vote.returned > vote.others;
    // The clock says nothing about a stream that is already ahead of it.
    return isJump(ms - outlook.nowMs) && !isJump(latestMs_ - outlook.nowMs);
}

void TimeCheck::placeRepeated(ParsedBatch& batch, std::size_t row)
{
    const auto repeated = batch.repeated.times.extract(row);
    if (repeated.empty()) return;
    batch.repeated.seen = true;
    RecordColumns& records = batch.records;
    if (latestMs_ - records.eventTimes[row] < clockStepMs_) return;
    decide(batch, row, records.eventTimes[row] + repeated.mapped());
}

void TimeCheck::decide(ParsedBatch& batch, std::size_t row, std::int64_t ms)
{
    const TimeDecision decision{static_cast<std::uint32_t>(row), ms};
    apply(decision, batch);
    if (batch.trace) batch.trace->decisions.push_back(decision);
    ++changes_;
}

void TimeCheck::apply(TimeDecision decision, ParsedBatch& batch)
{
    const auto [row, ms] = decision;
    if (ms != kNoTime) {
        batch.records.eventTimes.set(row, ms);
        return batch.records.streamTimes.set(row, ms);
    }
    // A filtered row only loses its time.
    const bool isData = batch.records.isData(row);
    RecordView record;
    record.raw = batch.records.raw[row];
    reject(record, isData ? RejectReason::kFutureTime : RejectReason::kFiltered);
    if (isData) countRejected(record, true, batch);
    record.source = batch.records.sources[row];
    batch.records.setParsed(row, record);
}

}  // namespace foreshard
