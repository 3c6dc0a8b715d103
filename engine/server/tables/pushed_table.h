#pragma once
// PushedTable reads and writes one table without a connector. The table's stream orders the writes
// of all machines. The rows are copied into memory only for reading, and to check a key. Any
// thread; calls block, and meanwhile ask `mayWait` whether to give up.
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
        // A write that stands still for this long has lost its writer.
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
    // The number of messages in the stream.
    Result<std::uint64_t> end(const MayWait& mayWait);
    // With every write that was acknowledged before the call. kNoSpace.
    Result<sql::RowPages> read(const sql::WantedKeys& keys, const MayWait& mayWait);
    Result<ViewSnapshot> snapshot(const MayWait& mayWait);

    // The number of the last stored edit of a write with an idempotency key; 0: none is stored.
    // kInvalid: the key belongs to another write.
    Result<std::uint64_t> progressOf(const TableWrite& write, const MayWait& mayWait);
    // Stores each edit once, and returns end(). kStale: a row differs from its edit's `before`, and
    // this call has stored nothing. After another error, some edits may be stored.
    Result<std::uint64_t> write(const TableWrite& write, const MayWait& mayWait);

private:
    using Lock = std::unique_lock<std::timed_mutex>;
    using Clock = std::chrono::steady_clock;

    Result<Lock> acquire(const MayWait& mayWait);
    // Repeats `attempt` while it fails with kUnavailable.
    template <class Attempt>
    auto withRetries(const MayWait& mayWait, Attempt attempt) const -> decltype(attempt());
    Status catchUp(std::uint64_t ownWrite);
    Status apply(const std::vector<LogMessage>& messages);
    Bytes rowOf(const Bytes& key) const;
    bool matches(std::span<const RowEdit> edits) const;
    Result<std::uint64_t> storedNumber(const TableWrite& write, std::uint64_t from);

    const RowCodec codec_;
    std::timed_mutex mutex_;  // guards the rest
    std::unique_ptr<TableStream> stream_;
    Options options_;
    sql::RowIndex rows_;
    std::uint64_t applied_ = 0;  // the messages that rows_ has
    WriteMark newest_;           // of those
    Clock::time_point appliedAt_;
    std::uint64_t end_ = 0;  // as last seen
};

}  // namespace foreshard
