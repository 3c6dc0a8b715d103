#pragma once
// PushedTable is a machine's access to one table without a connector; table_commit.h writes to it.
// The rows are copied into memory only for reading, and to check a key. Every call checks that the
// broker still has the last commit that this machine has seen. Any thread; calls block, and
// meanwhile ask `mayWait` whether to give up. kGap: the broker has lost rows of the table.
#include "engine/server/tables/commit_log.h"
#include "engine/server/tables/table_copy.h"

namespace foreshard {

struct TableWrite {
    RowEdits edits = {};
    std::uint64_t id = 0;   // not 0; a repetition of the write has the same
    std::uint64_t key = 0;  // of idempotency; 0: none
};

class PushedTable {
public:
    // `bytesMax` limits the rows in memory.
    PushedTable(std::uint64_t id, sql::Output shape, std::unique_ptr<TableStream> stream,
                std::shared_ptr<CommitLog> log, std::uint64_t bytesMax);

    std::uint64_t id() const { return id_; }
    const RowCodec& codec() const { return codec_; }
    Status create(const MayWait& mayWait);
    // The number of edits in all committed writes, which is what a job counts as its records.
    Result<std::uint64_t> total(const MayWait& mayWait);
    // As of a moment of the table's log. kNoSpace.
    Result<sql::RowPages> read(const Moment& moment, const sql::WantedKeys& keys,
                               const MayWait& mayWait);
    Result<ViewSnapshot> snapshot(const Moment& moment, const MayWait& mayWait);
    // The number of edits that are committed under the write's idempotency key; 0: none. kInvalid:
    // the key belongs to another write.
    Result<std::uint64_t> storedEdits(const TableWrite& write, const MayWait& mayWait);
    // The committed edits that are left after a loss, in order. They have no `before`, except for
    // deletions.
    Result<RowEdits> remainingEdits(const MayWait& mayWait);

    // The rest is for a writer, which holds this lock. kUnavailable is worth another try.
    Result<TableLock> acquire(const MayWait& mayWait);
    TableStream& stream() const { return *stream_; }
    // The table in the log's latest record.
    Result<TableState> follow(const MayWait& mayWait);
    void noteCommit(const TableState& state) { seen_ = state; }
    // kStale: a row differs from its edit's `before`, or the idempotency key was used meanwhile.
    Status check(const TableWrite& write, const TableState& state, const MayWait& mayWait);
    // The stream contradicts the state. kUnavailable at first, and kGap if that lasts.
    Error doubt(const TableState& state, const MayWait& mayWait);
    // Whether an undecided write has left the stream's end here for too long.
    bool isStalledAt(std::uint64_t end);

private:
    // Runs use(state) under the lock, with retries. Unless `isFresh`, it first asks the log.
    template <class Use>
    std::invoke_result_t<Use, const TableState&> withState(bool isFresh, const MayWait& mayWait,
                                                           Use use);
    Status checkLength(const TableState& state, const MayWait& mayWait);
    Error declareLoss(const MayWait& mayWait);
    Status catchUp(const TableState& state, const MayWait& mayWait);
    Result<std::uint64_t> editsUnderKey(const TableWrite& write, const TableState& state);

    const std::uint64_t id_;
    const RowCodec codec_;
    const std::shared_ptr<CommitLog> log_;
    const std::uint64_t bytesMax_;
    std::timed_mutex mutex_;  // guards the rest
    std::unique_ptr<TableStream> stream_;
    TableState seen_;
    TableCopy copy_{codec_};
    SameAnswer doubted_;
    SameAnswer stalled_;
};

Error stillWriting();

}  // namespace foreshard
