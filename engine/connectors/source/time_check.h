#pragma once
// TimeCheck decides the event times that depend on the neighbouring rows of one input: a file, a
// partition or a pipe. It rejects a time far in the future, and places a local time of the repeated
// daylight-saving hour. docs/appendix/flag-jobs/event_time.md states the rules. Pure.
#include "engine/common/base/result.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/source/shares/input_trace.h"

#include <optional>
#include <span>

namespace foreshard {

class TimeCheck {
public:
    static constexpr std::size_t kLookaheadRows = 32;

    // What is known beyond the rows that are checked.
    struct Outlook {
        std::span<const RecordColumns* const> following;
        bool complete = true;  // no further rows can be waited for
        WallMillis nowMs = 0;
    };

    TimeCheck() = default;  // changes nothing
    // `source`: which of several. Errors as dialectOf().
    static Result<TimeCheck> of(const StreamSchema& schema, std::size_t source = 0);

    // The latest accepted time of the input.
    std::int64_t latestMs() const { return latestMs_; }
    void setLatest(std::int64_t ms) { latestMs_ = ms; }
    // How many rows it has rejected or given another time.
    std::uint64_t changes() const { return changes_; }

    // Only a row that advances the time by such a step can be rejected.
    bool isJump(std::int64_t stepMs) const { return stepMs > boundMs_; }
    // No following rows can confirm such a time.
    bool isImplausible(std::int64_t ms, std::int64_t afterMs, WallMillis nowMs) const;

    // Checks the rows [first, end). Returns `end`, or the first row that needs more following rows.
    std::size_t check(ParsedBatch& batch, std::size_t first, std::size_t end,
                      const Outlook& outlook);
    // Repeats what a check has recorded in ParsedBatch::trace.
    static void apply(TimeDecision decision, ParsedBatch& batch);

private:
    // Nothing: undecided.
    std::optional<bool> isOutlier(const RecordColumns& records, std::size_t row, std::size_t end,
                                  const Outlook& outlook) const;
    void placeRepeated(ParsedBatch& batch, std::size_t row);
    void decide(ParsedBatch& batch, std::size_t row, std::int64_t ms);

    std::int64_t boundMs_ = kNeverMs;
    bool placesRepeated_ = false;
    std::int64_t clockStepMs_ = 0;  // in the repeated hour, a smaller step back is disorder
    std::int64_t latestMs_ = kNoTime;
    std::uint64_t changes_ = 0;
};

}  // namespace foreshard
