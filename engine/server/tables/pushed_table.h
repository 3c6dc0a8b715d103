#pragma once
// PushedTable reads and writes one table without a connector. The table's stream orders the writes
// of all machines, and each counts whole or not at all. The rows are copied into memory only for
// reading, and to check a key. Any thread; calls block, and meanwhile ask `mayWait` whether to give
// up.
#include "engine/connectors/broker/whole_writes.h"
#include "engine/query/adhoc/row_index.h"
#include "engine/server/tables/row_codec.h"
#include "engine/server/tables/table_stream.h"
#include "engine/server/views/view_store.h"

#include <chrono>
#include <mutex>

namespace foreshard {

struct TableWrite {
    RowEdits edits = {};
    std::uint64_t id = 0;   // not 0; a repetition of the write has the same
    std::uint64_t key = 0;  // of idempotency; 0: none
};

class PushedTable {
public:
    struct Options {
        std::uint64_t bytesMax = 0;  // of the rows in memory
        // A writer waits this long for an unfinished write that makes no progress.
        Nanos abandonedAfter = 3s;
        Nanos retryAfter = 10ms;
        // How long after its last progress a begun write still ignores `mayWait`.
        Nanos persistsFor = 20s;
    };

    PushedTable(sql::Output shape, std::unique_ptr<TableStream> stream, Options options)
        : codec_(std::move(shape)), stream_(std::move(stream)), options_(options)
    {
    }

    const RowCodec& codec() const { return codec_; }
    Status create(const MayWait& mayWait);
    // The number of edits in all whole writes, which is what a job counts as its records.
    Result<std::uint64_t> total(const MayWait& mayWait);
    // With every write that was acknowledged before the call. kNoSpace.
    Result<sql::RowPages> read(const sql::WantedKeys& keys, const MayWait& mayWait);
    Result<ViewSnapshot> snapshot(const MayWait& mayWait);

    // The number of edits that are stored under the write's idempotency key; 0: none. kInvalid: the
    // key belongs to another write.
    Result<std::uint64_t> storedEdits(const TableWrite& write, const MayWait& mayWait);
    // Returns total(). kStale: a row differs from its edit's `before`, and nothing is stored. After
    // kTimeout or kIo, the write may be stored.
    Result<std::uint64_t> write(const TableWrite& write, const MayWait& mayWait);

private:
    using Lock = std::unique_lock<std::timed_mutex>;
    using Clock = std::chrono::steady_clock;

    // The end of the stream, as last seen.
    struct Tail {
        std::uint64_t end = 0;
        WriteMark mark = {};  // of the last message
        Clock::time_point since = Clock::now();

        bool isWhole() const { return end >= mark.end; }
        std::uint64_t total() const { return mark.total - (isWhole() ? 0 : mark.end - mark.begin); }
    };
    struct Writing;

    Result<Lock> acquire(const MayWait& mayWait);
    // Repeats `attempt` while it fails with kUnavailable.
    template <class Attempt>
    auto withRetries(const MayWait& mayWait, Attempt attempt) const -> decltype(attempt());
    Status findTail();
    Status catchUp();
    Status apply(const std::vector<LogMessage>& messages);
    Bytes rowOf(const Bytes& key) const;
    bool matches(std::span<const RowEdit> edits) const;
    Result<std::uint64_t> editsUnderKey(const TableWrite& write);
    Result<bool> place(Writing& writing);
    Status append(Writing& writing, const MayWait& mayWait);

    const RowCodec codec_;
    std::timed_mutex mutex_;  // guards the rest
    std::unique_ptr<TableStream> stream_;
    Options options_;
    sql::RowIndex rows_;
    std::uint64_t read_ = 0;  // the position after the messages in rows_ and unfinished_
    WholeWrites<RowEdit> unfinished_;
    Tail tail_;
};

}  // namespace foreshard
