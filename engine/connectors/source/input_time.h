#pragma once
// What sources and the edge tell each other about event time. An input is a partition, a stream or
// a file of one source. docs/appendix/flag-jobs/event_time.md states the rules. Pure.
#include "engine/common/model/job/event_time.h"

#include <bitset>
#include <vector>

namespace foreshard {

using SourceSet = std::bitset<UINT8_MAX + 1>;  // by RecordView::source

struct TimeRules {
    static constexpr std::int64_t kDefaultHoldMs = 10'000;

    std::vector<std::int64_t> idleMs = {};           // by source; 0 or missing: not set
    std::vector<SourceSet> groups = {~SourceSet()};  // the sources that feed each result
    bool keepOpen = false;  // a source that ends may continue in a later run
    // Rows keep their table's stream time, and the edge applies Source::Batch::limitsMs.
    bool limitsByStage = false;
    SourceSet readFirst = {};  // among files whose next rows have equal times, or none

    // Whether some result depends on both sources.
    bool areCombined(std::size_t one, std::size_t other) const;
    // The source's own `idle`, or else the longest of the sources that it is combined with.
    std::int64_t idleOf(std::size_t source) const;
    // For how long a quiet input holds the watermark.
    std::int64_t holdMs(std::size_t source) const;
};

// One source's event time after a batch.
struct InputTime {
    enum class Inputs : std::uint8_t {
        kPresent,
        kQuiet,  // all are known to have been quiet for TimeRules::holdMs()
        kAbsent  // other partitions of the cluster read them all
    };

    std::int64_t streamMs = kNoTime;  // no input holds the time below this
    std::int64_t latestMs = kNoTime;
    Inputs inputs = Inputs::kPresent;
    bool hasRows = false;   // the batch has a row of the source with an event time
    bool caughtUp = false;  // the source is reachable and had nothing to read
    bool behind = false;    // an input has unread rows, or the source does not know its end
    bool ended = false;
    std::string slowest = {};  // the input that holds the time, if the source has several
    std::int64_t slowestQuietMs = 0;
    // Only for one of several sources: the rows that it had when it was opened have been read.
    bool isLoaded = false;
};

}  // namespace foreshard
