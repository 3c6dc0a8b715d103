#pragma once
// TimeMerge interleaves several inputs by event time: the next record is from the input whose next
// time is the earliest, or whose rank is the lowest. Each input keeps its own order. The inputs
// share one memory budget. One thread at a time uses it.
#include "engine/common/model/rows/record_gather.h"
#include "engine/connectors/source/merge_queue.h"
#include "engine/connectors/source/row_origins.h"

#include <map>
#include <optional>

namespace foreshard {

class MergeInputs {
public:
    enum class Next : std::uint8_t {
        kMore,
        kCaughtUp,  // the merge continues without this input until wake()
        kBlocked    // the merge waits for it, and asks again with the next batch
    };
    struct Rows {
        ParsedBatch parsed;  // may be empty
        std::uint64_t firstByte = 0;
        Next next = Next::kMore;
    };

    virtual ~MergeInputs() = default;
    virtual Result<Rows> readInput(std::uint64_t input, std::size_t bytesMax) = 0;
    // Makes the input deliver its unmerged rows again. False: it cannot.
    virtual bool rewindInput(std::uint64_t input) = 0;
};

// Where the rows of one merged batch are from.
struct MergedRows {
    struct Part {
        std::uint64_t input = 0;
        std::shared_ptr<const MergeChunk> chunk;
        std::size_t first = 0;  // rows of the chunk
        std::size_t end = 0;
        // The input's latest time before the batch. If set, its rows' stream times continue from
        // it.
        std::optional<std::int64_t> floorMs = {};
        std::int64_t heldBackAtMs = kNeverMs;  // wins over the floor
    };

    RowOrigins origins() const;
    // Keeps the stream times of all rows at or below `ms`.
    void holdBackAt(std::int64_t ms);
    // Gives the batch its fields, now or in a deferred step.
    void finish(ParsedBatch& out, std::size_t deferBytesMin) &&;

    std::vector<Part> parts;
    std::vector<PickedRow> picks;  // one for each record
    std::uint64_t bytes = 0;
    bool ofSources = false;  // the input's number is RecordView::source
};

class TimeMerge {
public:
    enum class Kind : std::uint8_t {
        kSources,  // a few, and their headers come first
        kFiles     // any number, and a header comes with its first row
    };
    struct Limits {
        std::size_t bytes = 0;
        std::size_t records = 0;
        WallMillis nowMs = 0;
    };

    // `inputs` outlives it. `latestMs`: of the stream so far.
    TimeMerge(MergeInputs& inputs, Kind kind, std::int64_t latestMs)
        : inputs_(inputs), kind_(kind), latestMs_(latestMs)
    {
    }

    bool has(std::uint64_t input) const { return lanes_.contains(input); }
    // The input counts as caught up. Ranks are unique; the default is the input's number.
    MergeQueue& add(std::uint64_t input, const TimeCheck& check,
                    std::optional<std::uint64_t> rank = {});
    // REQUIRES: isDrained(input).
    void remove(std::uint64_t input) { lanes_.erase(input); }
    // The input may have more rows.
    void wake(std::uint64_t input);
    const MergeQueue& queue(std::uint64_t input) const { return lanes_.at(input).queue; }
    // It has caught up, and all its rows are merged.
    bool isDrained(std::uint64_t input) const { return !lanes_.at(input).active; }
    bool isDrained() const { return due_.empty() && unprepared_.empty(); }
    // The input's latest time, or as far towards its next row as the merge has come.
    std::int64_t reachedMs(std::uint64_t input) const;

    // Appends the next rows to `out`, which needs MergedRows::finish(). An input's error is
    // returned after the rows that were read before it. REQUIRES: `out` is empty.
    Result<MergedRows> merge(const Limits& limits, ParsedBatch& out);

private:
    struct Lane {
        std::uint64_t input = 0;
        std::uint64_t rank = 0;
        MergeQueue queue;
        std::size_t readBytes = 0;  // grows with every read
        bool caughtUp = true;
        bool active = false;     // it is in due_ or unprepared_
        bool reached = false;    // its turn has come since it became active
        std::uint32_t part = 0;  // in the batch under way
        std::optional<Error> failure = {};
    };
    struct Due {
        std::int64_t turnMs = 0;
        std::uint64_t rank = 0;
        Lane* lane = nullptr;

        bool operator<(const Due& other) const
        {
            return turnMs != other.turnMs ? turnMs > other.turnMs : rank > other.rank;
        }
    };

    // These two return false if the merge has to wait.
    bool read(Lane& lane, const Limits& limits, ParsedBatch* parseAfter);
    bool prepare(Lane& lane, const Limits& limits, ParsedBatch& out);
    void schedule(Lane& lane);
    void takeTurn(const Limits& limits, MergedRows& rows, ParsedBatch& out);

    MergeInputs& inputs_;
    Kind kind_;
    std::int64_t latestMs_;
    std::map<std::uint64_t, Lane> lanes_;
    std::vector<Due> due_;  // a heap
    std::vector<Lane*> unprepared_;
    std::size_t reached_ = 0;    // lanes, which share the budget
    std::size_t readsLeft_ = 0;  // for the batch under way
};

}  // namespace foreshard
