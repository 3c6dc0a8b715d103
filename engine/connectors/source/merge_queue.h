#pragma once
// MergeQueue holds the rows of one input that were read and not merged yet, and checks their times.
// One thread at a time uses it, but a worker may parse a chunk that was read ahead.
#include "engine/connectors/source/time_check.h"

#include <atomic>
#include <memory>
#include <vector>

namespace foreshard {

// Consecutive rows of one input. Merged batches share it, because their records point into it.
struct MergeChunk {
    MergeChunk(ParsedBatch rows, std::uint64_t byte)
        : parsed(std::move(rows)), firstByte(byte), large(!parsed.deferred.empty())
    {
    }
    // The first caller does the work. False: another thread has not finished it.
    bool readFields()
    {
        if (begun.exchange(true)) return done;
        parsed.readFields();
        return done = true;
    }

    ParsedBatch parsed;
    const std::uint64_t firstByte;  // in the input
    const bool large;               // its fields were left to a worker
    std::atomic<bool> begun{false};
    std::atomic<bool> done{false};
};

class MergeQueue {
public:
    enum class State : std::uint8_t {
        kReady,
        kNeedsRows,  // it is empty, or a time cannot be checked yet
        kParsing
    };

    // `check` has the latest time that was merged from this input.
    explicit MergeQueue(const TimeCheck& check) : check_(check), latestMs_(check.latestMs()) {}

    // REQUIRES: the chunk has rows.
    void push(std::shared_ptr<MergeChunk> chunk) { chunks_.push_back(std::move(chunk)); }
    std::size_t chunks() const { return chunks_.size(); }
    // `complete`: the input has no more rows for now.
    State prepare(bool complete, WallMillis nowMs);
    // Forgets all rows. REQUIRES: row() == 0.
    void clear();
    // True if the input's first time is implausible after `streamMs`; its rows are then checked
    // again by the next prepare(). REQUIRES: kReady.
    bool rejectsStart(std::int64_t streamMs, WallMillis nowMs);

    // The next row. REQUIRES: chunks() > 0.
    const std::shared_ptr<MergeChunk>& chunk() const { return chunks_.front(); }
    std::size_t row() const { return row_; }
    std::uint64_t byte() const { return chunk()->firstByte + bytes_; }
    // Of the rows that were taken.
    std::int64_t latestMs() const { return latestMs_; }
    bool insideLongLine() const { return insideLongLine_; }
    void setInsideLongLine(bool inside) { insideLongLine_ = inside; }

    // The time at which the next row is due. REQUIRES: kReady.
    std::int64_t turn() const { return std::max(latestMs_, chunk()->parsed.records.timeOf(row_)); }
    // The same, but a header is due with the first row after it.
    std::int64_t firstTurn() const;

    struct Limits {
        std::int64_t turnMs = kNeverMs;
        std::size_t rows = 0;
        std::uint64_t bytes = 0;
    };
    // Appends the raw bytes and lines of rows of chunk() to `out`, at least one, and returns their
    // size. The queue stays kReady unless row() is 0 afterwards. REQUIRES: kReady.
    std::uint64_t take(const Limits& limits, ParsedBatch& out);

private:
    void countUnapplied(std::size_t row, ParsedBatch& out);

    TimeCheck check_;
    std::vector<std::shared_ptr<MergeChunk>> chunks_;
    std::size_t checked_ = 0;  // these three count in the first chunk
    std::size_t row_ = 0;
    std::uint64_t bytes_ = 0;
    std::int64_t latestMs_;
    bool insideLongLine_ = false;
};

}  // namespace foreshard
